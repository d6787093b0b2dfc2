#include "machines/executor/executor.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "base/attempt.h"
#include "base/json_in.h"
#include "host/await.h"
#include "kubernetes/maintenance.h"
#include "machines/access/user_kubeconfig.h"
#include "machines/executor/hooks.h"
#include "machines/executor/queues.h"
#include "machines/plan/maintenance.h"
#include "node/access_keeper.h"
#include "node/drain.h"
#include "plan/machines/few_names.h"
#include "report/columns.h"
#include "report/impact.h"

namespace kcluster {
namespace {

/// More than any change needs; a guard against a step that reports no progress.
constexpr std::size_t kMostPlansEach = 12;

/// Those before the command plans again.
std::vector<FleetStage> settled_stages(const FleetPlan& plan) {
  const auto last = std::ranges::find(plan.stages, true, &FleetStage::plans_again);
  return {plan.stages.begin(), last == plan.stages.end() ? last : last + 1};
}

}  // namespace

Executor::Executor(const MachinesFile& file, Fleet& fleet, Runner& runner, Approve approve,
                   RunChoices choices)
    : file_(file),
      fleet_(fleet),
      runner_(runner),
      approve_(std::move(approve)),
      choices_(std::move(choices)),
      entry_{.command = runner.command() + " -f",
             .started = runner.observed().clock.now(),
             .by = user_and_host(runner.observed())},
      step_checks_(runner.observed().clock),
      closing_checks_(runner.observed().clock) {}

void Executor::locked(const std::function<void()>& work) {
  if (runner_.dry_run()) {
    fleet_.each([](const MachineSpec&, Remote& remote) { remote.announce_leftovers(); });
    return work();
  }
  fleet_.lock(fmt::format("{} ({})", entry_.by, runner_.command()));
  is_locked_ = true;
  try {
    work();
  } catch (const Interrupted&) {
    throw;  // an entry whose agent is gone counts as interrupted
  } catch (const Error&) {
    end_record(true);
    throw;
  }
  end_record(!failure_.empty() || !fleet_.failures().empty());
  if (choices_.is_verbose) tell_time_of_checks();
}

void Executor::tell_time_of_checks() {
  const auto& here = runner_.observed();
  const auto whole = std::chrono::duration_cast<Millis>(here.clock.now() - entry_.started);
  tell(here.tell, {Event::Kind::notice, "checks",
                   fmt::format("{} after the steps and {} for the closing plan, in a run of {}",
                               in_words(step_checks_.total()), in_words(closing_checks_.total()),
                               in_words(whole))});
}

/// On the control planes. A run must also work with a full disk, so a failure does not count.
void Executor::record() {
  Queues queues;
  for (const auto& machine : file_.machines)
    if (machine.control_plane && !fleet_.is_unreachable(machine.name))
      queues.add({machine.name}, [&] { attempt([&] { fleet_.at(machine).record(entry_); }); });
  queues.await_all();
}

void Executor::note_change(const std::string& text) {
  constexpr std::size_t kMostChanges = 200, kLongest = 300;
  if (text.empty() || entry_.changes.size() >= kMostChanges) return;
  entry_.changes.push_back(text.size() > kLongest ? text.substr(0, kLongest) + "..." : text);
  if (is_locked_ && !std::exchange(recorded_, true)) record();
}

void Executor::record_unlocked(const std::vector<std::string>& changes) {
  for (const auto& each : changes) note_change(each);
  recorded_ = true;
  record();
  entry_.ended = runner_.observed().clock.now();
  entry_.state = HistoryEntry::State::succeeded;
  record();
}

void Executor::note_performed(const Survey& survey, std::size_t first) {
  std::vector<std::pair<std::string, std::vector<std::string>>> done;
  for (const auto& each : std::span(survey.performed).subspan(first)) {
    if (!each.has_changed) continue;
    auto entry = std::ranges::find(done, each.summary, &decltype(done)::value_type::first);
    if (entry == done.end()) entry = done.insert(entry, {each.summary, {}});
    entry->second.push_back(each.machine);
  }
  for (const auto& [summary, machines] : done) note_change(few_names(machines) + ": " + summary);
}

void Executor::end_record(bool failed) {
  if (!recorded_) return;
  entry_.ended = runner_.observed().clock.now();
  entry_.state = failed ? HistoryEntry::State::failed : HistoryEntry::State::succeeded;
  const auto failures = fleet_.failures();
  entry_.phase = failures.empty() ? failure_ : "on " + failures.front().name;
  record();
}

void Executor::refuse_newer_kcluster(const Survey& survey) const {
  std::vector<Finding> newer;
  for (const auto& machine : survey.machines)
    if (machine.facts && !machine.facts->newer_kcluster.empty() && !choices_.allow_downgrade)
      newer.push_back({Finding::Weight::error, machine.spec.name, "",
                       fmt::format("it has kcluster {}, and this is v{}",
                                   machine.facts->newer_kcluster, KCLUSTER_VERSION),
                       "upgrade kcluster on this computer; to go back on purpose, add "
                       "--allow-downgrade"});
  if (!newer.empty()) fleet_.refuse_if_unfit(newer);
}

Survey Executor::gather() {
  auto survey = gather_facts(file_, fleet_);
  refuse_newer_kcluster(survey);
  return survey;
}

Members Executor::members() {
  auto survey = gather();
  choose_leader(file_, fleet_, survey);
  return {file_, fleet_, runner_, std::move(survey)};
}

void Executor::prepare(FleetPlan& plan, Members& members) {
  for (const auto& name : end_interrupted_maintenance(members.survey, plan))
    fleet_.warn(name,
                "an earlier run has left it out of service, and it is not ready; once it "
                "is, run: " +
                    file_.command("apply"));
  for (const auto& [name, node] : members.survey.nodes)
    if (value_in(node, "/metadata/annotations").contains(kUncheckedUpdate) && !plan.checks_updates)
      fleet_.warn(name, "it stays cordoned until its interrupted update is checked: " +
                            file_.command("reboot --update"));
  add_hooks(file_, members.survey, choices_.skip_hooks, plan);
  if (!members.survey.performed.empty() || (!runner_.dry_run() && plan.question.empty())) return;
  refuse_what_would_fail(plan, members);
  const auto impact =
      attempt([&] { return impact_of(settled_stages(plan), plan.timeout, members); });
  if (!impact)
    fleet_.warn(members.survey.leader,
                "cannot tell which workloads will notice the drains: " + impact.why);
  // A drain may only delete data that its plan has named, so a failure here ends the command.
  plan.impact = impact ? *impact : empty_dir_losses_of(settled_stages(plan), members);
  fleet_.refuse_if_unfit(take_refusals(plan.impact, plan.force));
}

void Executor::refuse_what_would_fail(const FleetPlan& plan, Members& members) {
  refuse_missing_local_programs(plan, members);
  Maintenance maintenance(plan, members);
  const auto actions = FleetPlan{settled_stages(plan)}.actions();
  Queues queues;
  for (const auto& action : actions) {
    const bool evicts = evicts_pods(action, members.survey);
    const auto check = [&, evicts] {
      if (evicts) maintenance.check(action);
      if (!action.check) return;
      fleet_.at(action.machine).run(*action.check, [&](const Event& warning) {
        if (action.warns_except && !action.warns_except->contains(warning.subject))
          fleet_.warn(action.machine, warning.text, warning.subject);
      });
    };
    if (evicts || action.check)
      queues.add({action.machine}, [&, check] { fleet_.attempt_on(action.machine, check); });
  }
  queues.await_all();
  auto unlisted = fleet_.failures();  // refuse_if_unfit() only knows the file's machines
  std::erase_if(unlisted, [this](const Finding& each) {
    return std::ranges::count(file_.machines, each.name, &MachineSpec::name) > 0;
  });
  fleet_.refuse_if_unfit(unlisted);
}

void Executor::report_plan(const FleetPlan& plan) {
  auto& results = runner_.observed().report.results;
  auto result = std::ranges::find(results, "plan", &Result::name);
  if (result == results.end()) result = results.insert(result, {"plan", Json::array(), ""});
  Rows rows{{"MACHINE", "ACTION"}};
  const auto add = [&](const std::string& machine, const std::string& action) {
    result->value.push_back({{"machine", machine}, {"action", action}});
    rows.push_back({machine, action});
  };
  for (const auto& action : plan.actions())
    add(action.machine,
        action.summary + (action.restarts.empty() ? "" : " (restarts " + action.restarts + ")"));
  for (const auto& [machine, remark] : plan.remarks) add(machine, remark);
  result->words = columns(rows);
  if (!plan.impact.empty()) results.push_back(impact_result(plan.impact));
}

bool Executor::approve(const FleetPlan& plan, const std::optional<Error>& declined) {
  try {
    if (!approve_(plan.question)) return false;
  } catch (const Interrupted&) {
    throw;
  } catch (const Error&) {
    if (declined) throw Error(*declined);
    throw;
  }
  for (const auto& action : plan.actions()) shown_.emplace(action.machine, action.summary);
  return true;
}

bool Executor::show_and_approve(const FleetCommand& command, FleetPlan& plan) {
  if (command.hides_plan) return !runner_.dry_run();
  if (command.show) command.show(plan);
  if (plan.stages.empty()) return true;
  if (!command.show) report_plan(plan);
  return approve(plan, command.declined);
}

void Executor::approve_changes(const FleetPlan& plan) {
  FleetPlan added;
  for (auto stage : plan.stages) {
    for (auto& lane : stage.lanes)
      std::erase_if(lane, [this](const MachineAction& action) {
        return shown_.contains({action.machine, action.summary});
      });
    stage.checkpoint.clear();
    added.add(std::move(stage));
  }
  if (added.stages.empty()) return;
  if (!plan.question.empty() && std::ranges::any_of(added.stages, &FleetStage::runs_alone))
    added.question = "The plan did not show these steps. Go on?";
  report_plan(added);
  approve(added, Error("stopped before the new steps", "run the same command again to continue"));
}

RunOutcome Executor::execute(const FleetPlan& plan, const FleetCommand& command, Members& members) {
  if (is_locked_ && !plan.actions().empty() && !std::exchange(recorded_, true)) record();
  const auto refresh_kubeconfig = [&] {
    auto saved = save_kubeconfig("", file_, fleet_, members.control_plane(), members.here);
    note_change(saved.change);
    if (!kubeconfig_ || !saved.result.words.empty()) kubeconfig_ = std::move(saved.result);
  };
  const auto earlier = members.survey.performed.size();
  const auto outcome =
      run_stages(plan, {command.checkpoint, refresh_kubeconfig, step_checks_}, members);
  note_performed(members.survey, earlier);
  return outcome;
}

void Executor::report_end(const std::string& summary, const Members& members) {
  Result performed{"performed", Json::array(), summary.empty() ? "" : summary + "\n"};
  for (const auto& each : members.survey.performed)
    performed.value.push_back({{"machine", each.machine}, {"action", each.summary}});
  auto& results = runner_.observed().report.results;
  results.push_back(performed);
  if (kubeconfig_) results.push_back(*kubeconfig_);
}

std::optional<Error> Executor::confirm(const PlansAgain& closing, Members& members) {
  if (members.survey.performed.empty() || has_failed_step(fleet_)) return std::nullopt;
  std::optional<Error> error;
  closing_checks_.measure([&] {
    error = confirm_nothing_due(closing, std::bind_front(&Executor::gather, this), members);
  });
  if (error) note_failure("the closing survey");
  return error;
}

void Executor::require_nothing_due(const ClosingPlan& closing, Members& members) {
  const auto* plans_again = std::get_if<PlansAgain>(&closing);
  auto error = plans_again == nullptr ? std::nullopt : confirm(*plans_again, members);
  if (!error) return;
  for (const auto& absent : fleet_.failures())
    if (std::ranges::count(error->findings, absent.name, &Finding::name) == 0)
      error->findings.push_back(absent);
  throw Error(*error);
}

FleetRun Executor::run(const FleetCommand& command, Members& members) {
  refuse_newer_kcluster(members.survey);
  FleetRun result;
  const auto most = kMostPlansEach * (members.survey.control_planes().size() + 1);
  for (std::size_t round = 0; round < most; ++round) {
    command.survey();
    auto plan = command.plan(members.survey);
    if (opening_ && !plan.actions().empty()) {
      opening_->essential = std::ranges::any_of(plan.actions(), &MachineAction::drains);
      plan.stages.insert(plan.stages.begin(), *std::exchange(opening_, std::nullopt));
    }
    if (closing_) plan.add(*closing_);
    prepare(plan, members);
    if (round > 0) {
      approve_changes(plan);
    } else {
      if (!show_and_approve(command, plan)) return {plan, RunOutcome::only_shown};
      result.plan = plan;
      command.begin();
    }
    result.outcome = execute(plan, command, members);
    if (result.outcome == RunOutcome::plans_again) continue;
    if (result.outcome == RunOutcome::complete) require_nothing_due(command.closing, members);
    if (command.has_own_ending) return result;
    if (result.outcome == RunOutcome::stopped) fleet_.require_no_failure();
    report_end(plan.summary, members);
    return result;
  }
  throw Error("the change is not making progress", "check its state: " + file_.command("doctor"));
}

}  // namespace kcluster
