#include <fmt/format.h>

#include <CLI/App.hpp>
#include <filesystem>
#include <memory>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "cli/confirm.h"
#include "cli/etcd/seal_source.h"
#include "cli/etcd/snapshot.h"
#include "cli/flag_rules.h"
#include "cli/local_runner.h"
#include "cli/machines/commands.h"
#include "cli/machines/driver.h"
#include "cli/output.h"
#include "cli/terminal.h"
#include "config/duration.h"
#include "host/rfc3339.h"
#include "kube/kubeconfig.h"
#include "kubernetes/paths.h"
#include "node/reach.h"
#include "phases/backup/control_plane_backups.h"
#include "phases/backup/drill_backup.h"
#include "phases/backup/remote_backup.h"
#include "phases/etcd/objects/listing.h"
#include "phases/etcd/undelete/undelete.h"
#include "report/tokens.h"

namespace kcluster {
namespace {

struct ObjectsOptions {
  DrillOptions copy;
  ObjectSelection selection;
  std::shared_ptr<SealOptions> seal;
  std::shared_ptr<MachinesOptions> machines;
  std::string saved_as;  ///< for a command with a file, which downloads them from there
  bool only_changed = false, shows_secrets = false, yes = false;
  UndeleteChoices choices;
  std::string timeout = "5m";
};

struct SelectedObjects {
  std::vector<SavedObject> objects;
  std::string backup;
  std::optional<Time> taken;
};

/// Gets a way to read the backup, and a way to the running cluster.
using UseBackup =
    std::function<void(const std::function<SelectedObjects()>& select,
                       const std::function<std::shared_ptr<Http>()>& connect, LocalRunner& runner)>;

std::vector<SavedObject> objects_here(const BackupFile& backup, const ObjectsOptions& options,
                                      LocalRunner& runner) {
  std::vector<SavedObject> objects;
  const auto tell = runner.observed().tell;
  with_copy_of(
      backup, options.copy, runner.ports_for_tools(), runner.stop(),
      [&](const Client& copy) { objects = select_objects(options.selection, copy, tell); });
  return objects;
}

std::vector<SavedObject> objects_on(Remote& remote, const BackupFile& backup,
                                    const ObjectsOptions& options, LocalRunner& runner) {
  const auto spool = remote.spool();
  remote.upload(backup.bytes(), spool / "backup");
  const auto& selection = options.selection;
  NodeCommand command{{"etcd", "objects", "--save=" + (spool / "objects").string()}};
  auto& words = command.words;
  if (!selection.space.empty()) words.push_back("--namespace=" + selection.space);
  if (selection.all_namespaces) words.emplace_back("--all-namespaces");
  for (const auto& each : selection.excluded) words.push_back("--exclude=" + each);
  if (selection.with_related) words.emplace_back("--with-related");
  if (selection.only_rows) words.emplace_back("--only-rows");
  if (options.copy.backup.skip_hash_check) words.emplace_back("--skip-hash-check");
  words.insert(words.end(), {"--", spool / "backup"});
  words.insert(words.end(), selection.words.begin(), selection.words.end());
  remote.run(command, runner.observed().tell);
  std::string text;
  remote.download(spool / "objects", [&](std::string_view piece) { text += piece; });
  remote.remove({spool / "backup", spool / "objects"});
  std::vector<SavedObject> objects;
  for (auto& each : require_json(text, "the backup's objects"))
    objects.push_back(saved_object_from(std::move(each)));
  return objects;
}

BackupFile open_named(const ObjectsOptions& options, LocalRunner& runner) {
  return {options.copy.backup, runner,
          told_advance("backup", runner.observed().tell, runner.stop())};
}

void with_backup(const Globals& globals, ObjectsOptions options, const UseBackup& use) {
  if (globals.rootfs != "/")
    throw Error("a backup cannot be opened with --rootfs", "remove --rootfs", Exit::usage);
  if (options.machines->file.empty()) {
    LocalRunner runner(globals);
    const auto select = [&] {
      use_own_backups(runner.observed().files, options.copy.backup.file);
      const auto backup = open_named(options, runner);
      return SelectedObjects{objects_here(backup, options, runner), backup.name(), backup.taken()};
    };
    const auto connect = [&] {
      const auto& ports = runner.dry_run() ? runner.observed() : runner.ports();
      return ports.http(endpoint(read_kubeconfig(paths::admin_conf, ports.files)));
    };
    return use(select, connect, runner);
  }
  Driver driver(globals, *options.machines);
  use_backup_settings(driver.file, options.copy.backup, options.seal->key_file);
  options.copy.backup.control_planes =
      std::make_shared<ControlPlaneBackups>(driver.file, driver.fleet);
  auto& remote = driver.fleet.at(first_control_plane(driver));
  const auto select = [&] {
    const auto backup = open_named(options, driver.runner);
    auto objects = objects_on(remote, backup, options, driver.runner);
    driver.board.close();
    return SelectedObjects{std::move(objects), backup.name(), backup.taken()};
  };
  use(
      select, [&] { return remote.api(); }, driver.runner);
}

/// "TYPE/" would select all objects of that type, and "ns/" the whole cluster.
std::string require_name(const std::string& word) {
  if (word.ends_with('/')) throw empty_value_error("the name in \"" + word + "\"");
  return {};
}

bool looks_like_backup(const std::string& word) {
  std::error_code ignored;
  return word == "-" || is_s3_url(word) || word.find_first_of("/.~") == 0 ||
         has_backup_ending(word) || std::filesystem::exists(word, ignored);
}

/// The backup may be left out, and the first argument is then an object.
void settle_first_argument(ObjectsOptions& options) {
  auto& first = options.copy.backup.file;
  if (first.empty() || looks_like_backup(first)) return;
  require_name(first);
  options.selection.words.insert(options.selection.words.begin(), std::exchange(first, {}));
}

void save_objects(const std::vector<SavedObject>& objects, const Path& path, Files& files) {
  Json all = Json::array();
  for (const auto& each : objects) all.push_back(saved_object_json(each));
  files.write(path, all.dump(), {0600, Secrecy::secret});
}

void show_objects(const Globals& globals, ObjectsOptions options) {
  settle_first_argument(options);
  if (options.saved_as.empty()) options.selection.only_rows = globals.output == "text";
  with_backup(globals, options, [&](const auto& select, const auto& connect, LocalRunner& runner) {
    auto objects = select().objects;
    if (!options.saved_as.empty())
      return save_objects(objects, options.saved_as, runner.ports_for_tools().files);
    std::optional<Client> cluster;
    if (options.only_changed)
      cluster.emplace(connect(), Patience{&runner.observed().clock, api_patience});
    const auto result =
        objects_result(std::move(objects), cluster ? &*cluster : nullptr, options.shows_secrets);
    globals.output == "text" ? print_text(result.words) : print_value(result.value, globals.output);
  });
}

Result origin_result(const SelectedObjects& selected, Time now) {
  if (!selected.taken)
    return {"backup",
            {{"name", selected.backup}},
            "from " + selected.backup + ", a snapshot that does not say when it was taken\n"};
  const auto age = std::max(std::chrono::floor<Seconds>(now - *selected.taken), Seconds(0));
  return {"backup",
          {{"name", selected.backup}, {"time", rfc3339(*selected.taken)}},
          fmt::format("from {}, as of {} ({} ago)\n", selected.backup, rfc3339(*selected.taken),
                      short_span(age))};
}

void undelete_selected(SelectedObjects selected, const ObjectsOptions& options,
                       const std::shared_ptr<Http>& http, const std::string& output,
                       LocalRunner& runner) {
  const auto& clock = runner.observed().clock;
  const auto origin = origin_result(selected, clock.now());
  Report report{{{origin.name, origin.value, ""}}};
  const auto approve = [&](const Result& plan, bool changes) {
    if (output == "text") print_text(origin.words + plan.words);
    std::fflush(stdout);
    report.results.push_back({plan.name, plan.value, ""});
    if (runner.dry_run()) return false;
    if (changes) prompt_unless(options.yes, "--yes", runner)("Bring these objects back?");
    return true;
  };
  for (auto& each : undelete(std::move(selected.objects), options.choices, http, clock, approve))
    report.results.push_back(std::move(each));
  print_results(report, output);
}

void run_undelete(const Globals& globals, ObjectsOptions options) {
  settle_first_argument(options);
  const auto timeout = parse_duration(options.timeout);
  if (!timeout)
    throw Error("invalid --timeout " + options.timeout, "use one such as 5m", Exit::usage);
  options.choices.timeout = std::chrono::ceil<Millis>(*timeout);
  auto& selection = options.selection;
  if (selection.space.empty() && selection.words.empty() && !selection.all_namespaces)
    throw Error("nothing is named", "name a namespace with --namespace, or objects as TYPE/NAME",
                Exit::usage);
  selection.with_related = true;
  with_backup(globals, options, [&](const auto& select, const auto& connect, LocalRunner& runner) {
    if (!runner.dry_run())
      attempt([&] {  // the plan reports an API that cannot be reached, and retains them too
        Client api(connect());
        retain_endangered_volumes(selection, api, runner.observed().tell);
      });
    auto selected = select();
    undelete_selected(std::move(selected), options, connect(), globals.output, runner);
  });
}

CLI::App& add_selecting_command(CLI::App& etcd, const char* name, const char* summary,
                                ObjectsOptions& options) {
  auto& command = *etcd.add_subcommand(name, summary);
  command.fallthrough();
  options.machines = add_machines_file(command);
  command.add_option("backup", options.copy.backup.file,
                     "file, directory or s3:// URL; default: the newest scheduled backup");
  command
      .add_option("objects", options.selection.words,
                  "TYPE, TYPE/NAME or TYPE NAME, as for kubectl; default: all")
      ->check(require_name);
  command.add_option("-n,--namespace", options.selection.space, "only objects in this namespace")
      ->type_name("NAME");
  command
      .add_flag("-A,--all-namespaces", options.selection.all_namespaces,
                "objects in all namespaces")
      ->excludes("--namespace");
  command
      .add_option("--exclude", options.selection.excluded,
                  "leave out these objects, and what they own; may be repeated")
      ->type_name("TYPE[/NAME]")
      ->allow_extra_args(false)
      ->check(require_name);
  command
      .add_option("--work-dir", options.copy.work_dir,
                  "directory with enough space for the data; default: /var/lib/kcluster")
      ->excludes("--file");
  command
      .add_option("--etcd-binary", options.copy.binary,
                  "etcd binary; default: that of the etcd running on this node")
      ->excludes("--file");
  options.seal = add_backup_choice(command, options.copy.backup);
  return command;
}

}  // namespace

void add_etcd_objects(CLI::App& etcd, Session& session) {
  const auto options = std::make_shared<ObjectsOptions>();
  auto& command = add_selecting_command(
      etcd, "objects", "list or print the objects in a backup, without restoring anything",
      *options);
  command.add_flag("--changed", options->only_changed,
                   "only those that have been deleted or changed since");
  command.add_flag("--show-secrets", options->shows_secrets, "print the values of Secrets too");
  command.add_option("--save", options->saved_as)->group("");
  command.add_flag("--with-related", options->selection.with_related)->group("");
  command.add_flag("--only-rows", options->selection.only_rows)->group("");
  add_output(command, session.globals);
  runs(command, session, [&session, options] { show_objects(session.globals, *options); });
}

void add_etcd_undelete(CLI::App& etcd, Session& session) {
  const auto options = std::make_shared<ObjectsOptions>();
  auto& command = add_selecting_command(
      etcd, "undelete", "bring a namespace or objects back from a backup, and change nothing else",
      *options);
  command.add_flag(
      "--replace", options->choices.replaces,
      "also put back objects that exist and differ, and give claims their old volumes");
  command.add_flag("--rerun", options->choices.reruns,
                   "also start Jobs and the like, which may have run since the backup");
  command.add_option("--timeout", options->timeout, "for the workloads to get ready (default 5m)");
  command.add_flag("-y,--yes", options->yes, "do not prompt");
  add_dry_run(command, "show the plan; change nothing");
  add_output(command, session.globals);
  runs(command, session, [&session, options] { run_undelete(session.globals, *options); });
}

}  // namespace kcluster
