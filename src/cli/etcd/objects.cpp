#include <CLI/App.hpp>
#include <filesystem>
#include <memory>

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
#include "kube/kubeconfig.h"
#include "kubernetes/paths.h"
#include "node/reach.h"
#include "phases/backup/control_plane_backups.h"
#include "phases/backup/drill_backup.h"
#include "phases/backup/remote_backup.h"
#include "phases/etcd/backup_objects.h"
#include "phases/etcd/undelete.h"

namespace kcluster {
namespace {

struct ObjectsOptions {
  DrillOptions copy;
  ObjectSelection selection;
  std::shared_ptr<SealOptions> seal;
  std::shared_ptr<MachinesOptions> machines;
  std::string saved_as;  ///< for a command with a file, which downloads them from there
  bool only_changed = false, shows_secrets = false, replaces = false, yes = false;
  std::string timeout = "5m";
};

/// Gets the objects, and a way to the running cluster.
using UseObjects =
    std::function<void(std::vector<Json>, const std::function<Client()>&, LocalRunner&)>;

std::vector<Json> objects_here(const ObjectsOptions& options, LocalRunner& runner) {
  const auto tell = runner.observed().tell;
  const BackupFile backup(options.copy.backup, runner, told_advance("backup", tell, runner.stop()));
  std::vector<Json> objects;
  with_copy_of(backup, options.copy, runner.ports_for_tools(), runner.stop(),
               [&](const Client& copy) { objects = select_objects(options.selection, copy); });
  return objects;
}

std::vector<Json> objects_on(Remote& remote, const ObjectsOptions& options, LocalRunner& runner) {
  const auto tell = runner.observed().tell;
  const BackupFile backup(options.copy.backup, runner, told_advance("backup", tell, runner.stop()));
  const auto spool = remote.spool();
  remote.upload(backup.bytes(), spool / "backup");
  const auto& selection = options.selection;
  NodeCommand command{{"etcd", "objects", "--save=" + (spool / "objects").string()}};
  auto& words = command.words;
  if (!selection.space.empty()) words.push_back("--namespace=" + selection.space);
  if (selection.with_dependencies) words.emplace_back("--with-dependencies");
  if (selection.only_rows) words.emplace_back("--only-rows");
  if (options.copy.backup.skip_hash_check) words.emplace_back("--skip-hash-check");
  words.insert(words.end(), {"--", spool / "backup"});
  words.insert(words.end(), selection.words.begin(), selection.words.end());
  remote.run(command, tell);
  std::string text;
  remote.download(spool / "objects", [&](std::string_view piece) { text += piece; });
  remote.remove({spool / "backup", spool / "objects"});
  return require_json(text, "the backup's objects");
}

void with_objects(const Globals& globals, ObjectsOptions options, const UseObjects& use) {
  if (globals.rootfs != "/")
    throw Error("a backup cannot be opened with --rootfs", "remove --rootfs", Exit::usage);
  if (options.machines->file.empty()) {
    LocalRunner runner(globals);
    use_own_backups(runner.observed().files, options.copy.backup.file);
    const auto cluster = [&] {
      const auto& ports = runner.dry_run() ? runner.observed() : runner.ports();
      return Client(ports.http(endpoint(read_kubeconfig(paths::admin_conf, ports.files))),
                    {&ports.clock, api_patience});
    };
    return use(objects_here(options, runner), cluster, runner);
  }
  Driver driver(globals, *options.machines);
  use_backup_settings(driver.file, options.copy.backup, options.seal->key_file);
  options.copy.backup.control_planes =
      std::make_shared<ControlPlaneBackups>(driver.file, driver.fleet);
  auto& remote = driver.fleet.at(first_control_plane(driver));
  const auto cluster = [&] {
    return Client(remote.api(), {&driver.runner.observed().clock, api_patience});
  };
  auto objects = objects_on(remote, options, driver.runner);
  driver.board.close();
  use(std::move(objects), cluster, driver.runner);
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

void show_objects(const Globals& globals, ObjectsOptions options) {
  settle_first_argument(options);
  if (options.saved_as.empty()) options.selection.only_rows = globals.output == "text";
  with_objects(
      globals, options, [&](std::vector<Json> objects, const auto& connect, LocalRunner& runner) {
        if (!options.saved_as.empty()) {
          runner.ports_for_tools().files.write(options.saved_as, Json(objects).dump(),
                                               {0600, Secrecy::secret});
          return;
        }
        const auto cluster = options.only_changed ? std::optional(connect()) : std::nullopt;
        const auto result = objects_result(std::move(objects), cluster ? &*cluster : nullptr,
                                           options.shows_secrets);
        globals.output == "text" ? print_text(result.words)
                                 : print_value(result.value, globals.output);
      });
}

void run_undelete(const Globals& globals, ObjectsOptions options) {
  settle_first_argument(options);
  const auto timeout = parse_duration(options.timeout);
  if (!timeout)
    throw Error("invalid --timeout " + options.timeout, "use one such as 5m", Exit::usage);
  if (options.selection.space.empty() && options.selection.words.empty())
    throw Error("nothing is named", "name a namespace with --namespace, or objects as TYPE/NAME",
                Exit::usage);
  options.selection.with_dependencies = true;
  auto& space = options.selection.space;
  auto& words = options.selection.words;
  for (const std::string type : {"ns/", "namespace/", "namespaces/"})  // nobody wants it back empty
    if (space.empty() && words.size() == 1 && words[0].starts_with(type))
      space = std::exchange(words, {})[0].substr(type.size());
  with_objects(
      globals, options, [&](std::vector<Json> objects, const auto& connect, LocalRunner& runner) {
        const bool is_text = globals.output == "text";
        Report report;
        auto api = connect();
        const auto approve = [&](const Result& plan, bool changes) {
          if (is_text) print_text(plan.words);
          std::fflush(stdout);
          report.results.push_back({plan.name, plan.value, ""});
          if (runner.dry_run()) return false;
          if (changes) prompt_unless(options.yes, "--yes", runner)("Bring these objects back?");
          report.results.push_back(
              {"ready", true, "the objects are there, and their workloads are ready\n"});
          return true;
        };
        undelete(std::move(objects), {options.replaces, std::chrono::ceil<Millis>(*timeout)}, api,
                 runner.observed().clock, approve);
        print_results(report, globals.output);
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
                  "TYPE or TYPE/NAME, as for kubectl; default: all")
      ->check(require_name);
  command.add_option("-n,--namespace", options.selection.space, "only objects in this namespace")
      ->type_name("NAME");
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
  command.add_flag("--with-dependencies", options->selection.with_dependencies)->group("");
  command.add_flag("--only-rows", options->selection.only_rows)->group("");
  add_output(command, session.globals);
  runs(command, session, [&session, options] { show_objects(session.globals, *options); });
}

void add_etcd_undelete(CLI::App& etcd, Session& session) {
  const auto options = std::make_shared<ObjectsOptions>();
  auto& command = add_selecting_command(
      etcd, "undelete", "bring a namespace or objects back from a backup, and change nothing else",
      *options);
  command.add_flag("--replace", options->replaces, "also put back objects that exist and differ");
  command.add_option("--timeout", options->timeout, "for the workloads to get ready (default 5m)");
  command.add_flag("-y,--yes", options->yes, "do not prompt");
  add_dry_run(command, "show the plan; change nothing");
  add_output(command, session.globals);
  runs(command, session, [&session, options] { run_undelete(session.globals, *options); });
}

}  // namespace kcluster
