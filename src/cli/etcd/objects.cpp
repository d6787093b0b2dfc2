#include <fmt/format.h>

#include <CLI/App.hpp>
#include <filesystem>
#include <memory>

#include "base/attempt.h"
#include "base/error.h"
#include "cli/confirm.h"
#include "cli/etcd/object_readers.h"
#include "cli/etcd/snapshot.h"
#include "cli/flag_rules.h"
#include "cli/output.h"
#include "cli/terminal.h"
#include "config/duration.h"
#include "host/rfc3339.h"
#include "node/reach.h"
#include "phases/etcd/objects/listing.h"
#include "phases/etcd/undelete/undelete.h"
#include "report/tokens.h"

namespace kcluster {
namespace {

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
  with_objects_access(globals, options, [&](const ObjectsAccess& access) {
    if (!options.saved_as.empty()) return save_for_driver(options, access);
    auto selected =
        objects_of_backup(options.copy.backup, options.only_changed, access.readers, access.runner);
    access.end_progress();
    std::optional<Client> cluster;
    if (options.only_changed)
      cluster.emplace(access.cluster(), Patience{&access.runner.observed().clock, api_patience});
    const auto result =
        objects_result(std::move(selected), cluster ? &*cluster : nullptr, options.shows_secrets);
    globals.output == "text" ? print_text(result.words) : print_value(result.value, globals.output);
  });
}

Result origin_result(const SelectedObjects& selected, Time now) {
  Result origin{"backup", {{"name", selected.source}}, "from " + selected.source};
  if (const auto time = selected.time) {
    const auto age = std::max(std::chrono::floor<Seconds>(now - *time), Seconds(0));
    origin.value["time"] = rfc3339(*time);
    origin.words += fmt::format(", as of {} ({} ago)\n", rfc3339(*time), short_span(age));
  } else {
    origin.words += ", a snapshot that does not say when it was taken\n";
  }
  origin.value["notes"] = selected.notes;
  for (const auto& note : selected.notes) origin.words += note + "\n";
  return origin;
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
  with_objects_access(globals, options, [&](const ObjectsAccess& access) {
    auto& runner = access.runner;
    std::vector<StoredKind> kinds;
    attempt([&] {  // The plan reports an API that cannot be reached, and retains those volumes too.
      Client api(access.cluster());
      if (!runner.dry_run()) retain_endangered_volumes(selection, api, runner.observed().tell);
      if (!selection.words.empty()) kinds = stored_kinds(api);
    });
    auto selected = objects_before_deletion(options.copy.backup, KeyFilter(selection, kinds),
                                            access.readers, runner);
    access.end_progress();
    undelete_selected(std::move(selected), options, access.cluster(), globals.output, runner);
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
  command.add_flag("--history", options->saves_history)->group("");
  command.add_option("--etcd-revision", options->etcd_revision)->group("");
  command.add_flag("--only-rows", options->selection.only_rows)->group("");
  add_output(command, session.globals);
  runs(command, session, [&session, options] { show_objects(session.globals, *options); });
}

void add_etcd_undelete(CLI::App& etcd, Session& session) {
  const auto options = std::make_shared<ObjectsOptions>();
  auto& command = add_selecting_command(
      etcd, "undelete", "bring a deleted namespace or objects back, and change nothing else",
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
