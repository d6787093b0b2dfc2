#include "phases/apply/workflow.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/shell.h"
#include "base/text.h"
#include "config/faults.h"
#include "config/validate.h"
#include "kube/client.h"
#include "kubernetes/paths.h"
#include "kubernetes/readiness.h"
#include "machines/access/user_kubeconfig.h"
#include "machines/plan/maintenance.h"
#include "machines/records/machine_records.h"
#include "machines/transport/remote.h"
#include "phases/apply/bundle_needs.h"
#include "phases/apply/describe.h"
#include "phases/apply/ending.h"
#include "phases/apply/plan/network_move.h"
#include "phases/apply/plan/planner.h"
#include "phases/apply/report/apply_changes.h"
#include "phases/apply/survey.h"
#include "phases/apply/users.h"
#include "phases/backup/backup_changes.h"
#include "phases/backup/own_backups.h"
#include "phases/backup/timer_backup.h"
#include "phases/check/fleet.h"
#include "phases/network/read_manifests.h"
#include "phases/reconfigure/report/reconfigure.h"
#include "phases/repair/api_access.h"
#include "phases/restore/loss.h"
#include "phases/setup/bundle_source.h"
#include "phases/setup/inputs.h"
#include "phases/upgrade/package_check.h"
#include "plan/cluster.h"
#include "plan/images.h"
#include "plan/machines/few_names.h"
#include "plan/machines/survey.h"
#include "plan/reconfigure/settings.h"
#include "plan/settle.h"
#include "ports/ports.h"
#include "report/columns.h"
#include "report/impact.h"

#include <algorithm>
#include <set>

namespace kcluster {
namespace {

/// A new pod network may have to pull its images and find its peers.
constexpr Millis kCheckAfterChanges = std::chrono::minutes(2), kCheckUnchanged = Seconds(30);
constexpr Seconds kSlowStep{5};

Result unlisted_result(const char* key, const std::string& what,
                       const std::vector<std::string>& names) {
  return {key, names,
          names.empty()
              ? ""
              : what + ", but not in the file: " + join(names, ", ") + "; --prune removes them\n"};
}

std::vector<Result> plan_results(const ApplyRequest& request, const Survey& survey,
                                 const FleetPlan& plan) {
  Json list = Json::array();
  Rows rows{{"STEP", "MACHINE", "ACTION", "RESTARTS"}};
  for (std::size_t step = 1; const auto& stage : plan.stages) {
    for (const auto& lane : stage.lanes)
      for (const auto& action : lane) {
        list.push_back({{"step", step},
                        {"machine", action.machine},
                        {"action", action.summary},
                        {"restarts", action.restarts}});
        rows.push_back(
            {std::to_string(step), action.machine, action.summary, or_dash(action.restarts)});
      }
    ++step;
  }
  const auto diffs = request.diff ? Diffs::shown : Diffs::left_out;
  auto settings = planned_settings(survey);
  settings.words = fleet_settings_text(settings.value, survey.node_settings);
  std::vector<Result> results{
      settings,
      {"nodeSettings", survey.node_settings, ""},
      file_changes_result(survey, diffs),
      addon_changes_result(survey.addon_plan, diffs),
      {"plan", list, list.empty() ? "no changes\n" : columns(rows)},
      impact_result(plan.impact),
      unlisted_result("unlisted", "in the cluster", plan.unlisted),
      {"unmanaged", plan.unmanaged,
       plan.unmanaged.empty()
           ? ""
           : "unmanaged, so neither upgraded nor pruned: " + few_names(plan.unmanaged) + "\n"},
      unlisted_result("unlistedAddons", "add-ons in the cluster", survey.addon_plan.unlisted)};
  return results;
}

/// Without a pod network no node becomes ready, and there is nothing to try yet.
bool has_pod_network(const MachinesFile& file, Remote& leader) {
  return file.has_pod_network() ||
         std::ranges::any_of(Client(leader.api()).list("/api/v1/nodes"),
                             [](const Json& node) { return readiness(node).ready; });
}

/// What was seen to be done, by action. A slow one has the time of its slowest machine.
std::string changes_text(const FleetPlan& plan, const std::vector<PerformedAction>& performed) {
  std::set<std::pair<std::string, std::string>> seen;
  std::map<std::string, Millis> longest;
  for (const auto& each : performed) {
    if (each.has_changed) seen.emplace(each.machine, each.summary);
    longest[each.summary] = std::max(longest[each.summary], each.took);
  }
  std::vector<std::pair<std::string, std::vector<std::string>>> done;
  for (const auto& action : plan.actions()) {
    if (seen.erase({action.machine, action.summary}) == 0) continue;
    auto entry = std::ranges::find(done, action.summary, &decltype(done)::value_type::first);
    if (entry == done.end()) entry = done.insert(entry, {action.summary, {}});
    entry->second.push_back(action.machine);
  }
  std::string text;
  for (const auto& [summary, machines] : done) {
    const auto took = std::chrono::round<Seconds>(longest[summary]);
    text += fmt::format("changed: {}: {}{}\n", few_names(machines), summary,
                        took < kSlowStep ? "" : fmt::format(" ({} s)", took.count()));
  }
  return text;
}

/// Its text leaves out the warnings of the checks, which were shown before the plan.
Result warnings_result(const Fleet& fleet, const std::set<std::string>& shown) {
  Result result{"warnings", Json::array(), ""};
  for (const auto& [text, machines] : fleet.warnings()) {
    const std::vector<std::string> names(machines.begin(), machines.end());
    result.value.push_back({{"machines", names}, {"warning", text}});
    if (!shown.contains(text))
      result.words += fmt::format("warning: {}: {}\n", few_names(names), text);
  }
  return result;
}

struct Round {
  Survey survey;
  FleetPlan plan = {};
  bool applied = false, complete = false;
  std::set<std::string> warnings_of_checks = {};
  std::vector<Result> review = {};
  std::optional<FileVersion> version = {};  ///< that the cluster is to record
};

bool ends_restore(const Round& round) {
  const auto recovery = last_recovery(round.survey);
  return recovery && recovery->stage == ClusterRecovery::Stage::join;
}

/// After a restore kube-proxy may sit out a back-off of a minute before it watches again.
Millis check_timeout(const Round& round) {
  return round.applied || ends_restore(round) ? kCheckAfterChanges : kCheckUnchanged;
}

/// While a machine is still in a cluster, the checks of identity have more to say.
void require_fit_for_new_cluster(const MachinesFile& file, const Survey& survey) {
  if (std::ranges::any_of(survey.machines, &SeenMachine::is_member)) return;
  require_version_for_new_cluster(file.config.cluster.kubernetes_version);
  if (auto faults = faults_of_new_cluster(file.config.cluster); !faults.empty())
    throw_faults(file.source, std::move(faults));
  if (file.has_bridge()) require_node_ranges(file.config.cluster);
}

/// Completes the machines' facts. If the checks fail because machines were lost, the error names
/// the way back. `before_cluster` runs when their API has not been asked yet.
Survey checked_survey(
    Survey survey, const ApplyRequest& request, MachinesFile& file, Executor& executor,
    const std::function<void(Survey&)>& before_cluster = [](Survey&) {}) {
  auto& fleet = executor.fleet();
  auto& runner = executor.runner();
  survey_systems(fleet, survey);
  try {
    choose_leader(file, fleet, survey);
    before_cluster(survey);
    if (!survey.exists) require_fit_for_new_cluster(file, survey);
    survey.network = request.network;
    if (const auto recovery = last_recovery(survey)) adapt_to_rehearsal(recovery->rehearsal, file);
    if (!file.holds_workloads) survey.addons = request.addons;
    survey_cluster(file, request.choices, fleet, runner.observed(), survey);
    if (survey.addons) survey_addons(file, request.choices.addons, fleet, *request.tools, survey);
    survey_bundled_images(file, fleet, survey);
    if (file.is_offline())
      check_bundle_covers(plan_apply(file, survey, request.choices), file, survey, fleet);
    check_packages(file, fleet, survey);
    survey_retention(file, fleet, runner, survey);
    return survey;
  } catch (Error& error) {
    const auto has_failed = [&](const MachineSpec& each) {
      return each.control_plane && fleet.failure(each.name);
    };
    if (!survey.exists || std::ranges::any_of(file.machines, has_failed))
      add_recovery_remedy(error, file, survey, fleet, runner);
    throw;
  }
}

/// The text has shown both plans; JSON gets them as one.
void include_repairs(const ApplyRequest& request, const FleetPlan& repairs, FleetPlan& plan,
                     Members& members) {
  for (const auto& each : repairs.actions())
    members.survey.performed.push_back({each.machine, each.summary});
  plan.stages.insert(plan.stages.begin(), repairs.stages.begin(), repairs.stages.end());
  members.here.report.results = plan_results(request, members.survey, plan);
  for (auto& result : members.here.report.results) result.words.clear();
}

/// Executor::run(). An interruption during the move to Calico says that the pods are down.
FleetRun run_and_name_outage(FleetCommand command, Executor& executor, Members& members) {
  FleetPlan shown;
  command.show = [&shown, show = command.show](FleetPlan& plan) {
    shown = plan;
    show(plan);
  };
  try {
    return executor.run(command, members);
  } catch (Interrupted& stop) {
    if (is_amid_network_move(shown, members.survey)) stop.remedy = kPodsStayStopped;
    throw;
  }
}

/// Refuses the plan, or adds what is known of its file to the results.
void review_plan(const ReviewChoices& choices, FleetPlan& plan, Members& members, Round& round) {
  auto& results = members.here.report.results;
  const bool dry_run = members.runner.dry_run();
  const auto version = version_of(members.file, members.here);
  const PlanReview review(version, plan, results, members);
  review.enforce(choices, dry_run);
  round.review = {review.file_result(), review.fingerprint_result(dry_run)};
  results.insert(results.begin(), round.review.front());
  results.push_back(round.review.back());
  if (review.has_concerns()) plan.question = "Mind the warning at the top. " + plan.question;
  if (review.may_be_recorded()) round.version = version;
}

/// Before the first step, so that whoever comes next hears of a run that has failed halfway.
void begin_run(const Round& round, Executor& executor, Members& members) {
  if (!round.version || round.plan.actions().empty()) return;
  executor.note_change("applied " + round.version->title());
  for (const auto& each : planned_settings(members.survey).value)
    executor.note_change(setting_line(each));
  if (!members.survey.exists) return;
  attempt([&] {  // the plan may repair what keeps the cluster from taking it
    Client api(members.control_plane().api());
    record_version(*round.version, api);
  });
}

std::string question_after_restore(const ApplyHooks& hooks, const Survey& survey,
                                   const FleetPlan& plan) {
  return hooks.was_agreed(survey, plan) ? ""
                                        : "The restore's plan did not show all of this. Apply it?";
}

/// Checks the machines, shows the plan and carries it out.
Round run_round(const ApplyRequest& request, const ApplyHooks& hooks, MachinesFile& file,
                Executor& executor) {
  auto& fleet = executor.fleet();
  auto& runner = executor.runner();
  FleetPlan repairs;
  const auto repair = [&](Survey& seen) {
    if (!request.review || request.review->fingerprint.empty())  // nobody has reviewed them
      repairs = repair_api_access(file, executor, seen);
  };
  Members members(file, fleet, runner,
                  checked_survey(executor.gather(), request, file, executor, repair));
  for (const auto& skipped : fleet.failures())
    fleet.warn(skipped.name, "left out: " + skipped.what);
  Round round;
  const auto& survey = members.survey;
  FleetCommand command{
      .plan = [&](const Survey& seen) { return plan_apply(file, seen, request.choices); },
      .closing = NoClosingPlan("confirm_result() follows, after the last round and the check"),
      .has_own_ending = true};
  command.show = [&](FleetPlan& shown) {
    for (const auto& each : fleet.warnings()) round.warnings_of_checks.insert(each.first);
    if (!survey.exists) warn_of_backups(file, survey.leader, fleet, runner);
    members.here.report.results = plan_results(request, survey, shown);
    if (request.review) review_plan(*request.review, shown, members, round);
    round.plan = shown;
    if (hooks.was_agreed) shown.question = question_after_restore(hooks, survey, shown);
  };
  command.begin = [&] { begin_run(round, executor, members); };
  if (hooks.was_agreed)
    command.declined = Error("the cluster is restored, but the file was not applied",
                             "to finish the recovery: " + file.command("apply"));
  auto [plan, outcome] = run_and_name_outage(command, executor, members);
  if (!repairs.stages.empty()) include_repairs(request, repairs, plan, members);
  round.applied = !plan.stages.empty() && outcome != RunOutcome::only_shown;
  round.complete = outcome != RunOutcome::stopped;
  // A run that was killed has left its token.
  if (!runner.dry_run() && survey.exists && !members.has_invited()) members.withdraw_invitations();
  hooks.round_ended();
  round.survey = std::move(members.survey);
  round.plan = std::move(plan);
  return round;
}

std::string verdict_line(const CheckReport& check, bool after_changes) {
  if (check.error || (check.complete && !after_changes)) return {};
  return "check: " + check.verdict() + "\n";
}

/// The last line works as it stands.
std::string next_command(const Json& kubeconfig, const ApplyRequest& request,
                         const MachinesFile& file, const Ports& ports) {
  if (ports.system.ask({"sh", "-c", "command -v kubectl"}).exit == 0)
    return fmt::format("next: kubectl {}--context {} get nodes\n",
                       request.kubeconfig.empty()
                           ? ""
                           : "--kubeconfig " + shell_word(string_in(kubeconfig, "/file")) + " ",
                       shell_word(string_in(kubeconfig, "/context")));
  const auto script = std::string(paths::scripts) + "/setup-kubetools.sh";
  return fmt::format(
      "this computer has no kubectl{}\nnext: {}\n",
      ports.files.look(script)
          ? fmt::format("; to install it: sudo {} {} --only-kubectl", script, file.version())
          : "",
      file.command("status"));
}

/// A result without a name if none is wanted.
Result save_own_access(const ApplyRequest& request, const MachinesFile& file,
                       const std::string& leader, Executor& executor) {
  if (!request.saves_kubeconfig) return {};
  auto& fleet = executor.fleet();
  auto saved = save_kubeconfig(request.kubeconfig, file, fleet, fleet.at(leader),
                               executor.runner().observed());
  executor.note_change(saved.change);
  return std::move(saved.result);
}

/// Notes in the cluster that the file has been applied.
void close_run(const MachinesFile& file, const Round& round, Fleet& fleet, const Ports& ports) {
  const auto& survey = round.survey;
  std::vector<MachineSpec> done;
  for (const auto& machine : survey.machines)
    if (machine.facts && !fleet.failure(machine.spec.name)) done.push_back(machine.spec);
  const auto saved = attempt([&] {
    Client api(fleet.at(survey.leader).api());
    if (round.version) record_version(*round.version, api);
    save_setup_keys(file, api);
    record_machines(done, file, setup_checksum_key(api), api);
  });
  if (!saved) fleet.warn(survey.leader, "`config print machines` may be out of date: " + saved.why);
  if (const auto settled = attempt([&] { settle_access(file, survey.leader, fleet, ports); });
      !settled)
    fleet.warn(survey.leader, "the users' bindings may be out of date: " + settled.why);
}

std::optional<Error> confirm_result(const ApplyRequest& request, MachinesFile& file,
                                    Executor& executor, const Survey& survey) {
  auto& fleet = executor.fleet();
  if (has_failed_step(fleet)) return std::nullopt;
  const auto due = [&](Members& now) {
    now.survey = checked_survey(std::move(now.survey), request, file, executor);
    return due_steps(plan_apply(file, now.survey, request.choices).actions());
  };
  Members members(file, fleet, executor.runner(), survey);
  auto error = executor.confirm({"the cluster still differs from the file", due}, members);
  record_absent_machines(file, members.survey, fleet);
  return error;
}

/// Its table is only shown if it fails.
CheckReport run_closing_check(const MachinesFile& file, const Round& round, Executor& executor) {
  auto& ports = executor.runner().observed();
  auto check = check_machines(file, round.survey.leader, CheckScope::reached_machines,
                              check_timeout(round), executor.fleet(), ports.clock);
  ports.report.results.push_back(check.result);
  if (check.error)
    executor.note_failure("check");
  else
    ports.report.results.back().words.clear();
  return check;
}

/// The text has shown each round's plan before it ran; JSON gets both as one.
void add_round(const ApplyRequest& request, Round& first, const Round& second,
               std::vector<Result>& results) {
  std::ranges::copy(second.plan.stages, std::back_inserter(first.plan.stages));
  std::ranges::copy(second.survey.addon_plan.changes,
                    std::back_inserter(first.survey.addon_plan.changes));
  std::ranges::copy(second.survey.performed, std::back_inserter(first.survey.performed));
  first.applied |= second.applied;
  results = plan_results(request, first.survey, first.plan);
  results.insert(results.end(), first.review.begin(), first.review.end());
  if (first.applied)
    for (auto& result : results) result.words.clear();
}

}  // namespace

void read_local_files(ApplyRequest& options, MachinesFile& file, const Ports& ports) {
  plan_with_drains(options.choices.drain);
  for (const auto& name : options.choices.addons.allowed_deletions)
    if (const auto parts = split(name, '/');
        parts.size() < 2 || parts.size() > 3 || std::ranges::count(parts, "") > 0)
      throw Error("invalid --allow-delete \"" + name + "\"",
                  "use KIND/NAMESPACE/NAME, or KIND/NAME for an object without a namespace",
                  Exit::usage);
  check_user_kubeconfig(options.kubeconfig, ports);
  if (!file.bundle.empty()) open_file_bundle(file, ports);
  if (const auto server = kubernetes_image(file.config.cluster, "kube-apiserver");
      !file.bundle.empty() && !file.is_offline() &&
      std::ranges::none_of(file.bundled_images,
                           [&](const auto& image) { return image.name.ends_with(server); }))
    throw Error(file.bundle + " lacks " + server,
                "create one that has it: " + file.command("bundle create"), Exit::usage);
  read_setup_inputs(file, ports);
  options.network = unbundled(file.pod_network.sources, file).empty()
                        ? read_pod_network(file.pod_network, with_file_downloads(file, ports))
                        : PodNetwork{file.pod_network, {}};
}

std::optional<Error> plan_and_apply(const ApplyRequest& request, const ApplyHooks& hooks,
                                    MachinesFile& file, Executor& executor) {
  auto& fleet = executor.fleet();
  auto& runner = executor.runner();
  auto& ports = runner.observed();  // a dry run ends at the prompt
  auto& results = ports.report.results;
  auto round = run_round(request, hooks, file, executor);
  const auto leader = round.survey.leader;
  const bool has_run = round.complete && !runner.dry_run();
  auto kubeconfig = has_run ? save_own_access(request, file, leader, executor) : Result();
  if (round.complete && fleet.admit_latecomers())
    add_round(request, round, run_round(request, hooks, file, executor), results);
  const bool finished = round.complete && round.applied;
  results.push_back({"applied", round.applied, ""});
  auto summary = finished ? changes_text(round.plan, round.survey.performed) : "";
  CheckReport check;
  if (has_run && !request.skip_check && !file.holds_workloads && !fleet.failure(leader) &&
      has_pod_network(file, fleet.at(leader))) {
    check = run_closing_check(file, round, executor);
    summary += verdict_line(check, finished || ends_restore(round));
  }
  std::optional<Error> unfinished;
  if (has_run) {
    close_run(file, round, fleet, ports);
    unfinished = confirm_result(request, file, executor, round.survey);
    close_recovery(round.survey, !check.error && !unfinished && fleet.failures().empty(), fleet);
    summary += advice_on_single_copy(file, round.survey);
    summary += std::exchange(kubeconfig.words, "");
  }
  const bool has_failed = check.error || unfinished || !fleet.failures().empty();
  auto warnings = warnings_result(fleet, round.warnings_of_checks);
  warnings.words = (round.applied && request.lists_warnings ? warnings.words : "") + summary;
  if (!kubeconfig.name.empty() && !has_failed && !summary.empty())
    warnings.words += next_command(kubeconfig.value, request, file, ports);
  results.push_back(warnings);
  if (!kubeconfig.name.empty()) results.push_back(kubeconfig);
  if (check.error && unfinished)
    std::ranges::copy(unfinished->findings, std::back_inserter(check.error->findings));
  return check.error ? check.error : unfinished;
}

Result planned_settings(const Survey& survey) {
  std::vector<SettingChange> settings;
  for (const auto& each : survey.settings)
    settings.push_back({string_in(each, "/key"), value_in(each, "/from"), value_in(each, "/to")});
  auto result = settings_result(settings);
  return result;
}

Result failures_result(const Fleet& fleet) {
  Json failed = Json::array();
  for (const auto& each : fleet.failures())
    failed.push_back({{"machine", each.name}, {"error", each.what}, {"remedy", each.remedy}});
  return {"failed", failed, ""};
}

}  // namespace kcluster
