#include "machines/members.h"

#include <atomic>

#include "base/text.h"
#include "machines/backup_changes.h"
#include "machines/protocol.h"
#include "machines/queues.h"
#include "machines/remote.h"
#include "machines/survey.h"
#include "machines/timer_backup.h"
#include "machines/user_kubeconfig.h"
#include "phases/reach.h"
#include "plan/machines/differences.h"
#include "plan/machines/recovery.h"
#include "report/printable.h"

namespace kcluster {

Members::Members(const MachinesFile& machines, Fleet& connections, Runner& own_runner,
                 Approve approve)
    : file(machines),
      fleet(connections),
      runner(own_runner),
      here(runner.observed()),
      survey(survey_machines(file, fleet)),
      approve_(std::move(approve)) {}

void Members::require_cluster() const {
  refuse_open_recovery(file, survey);
  auto faults = identity_faults(survey, file.endpoint());
  for (const auto& machine : survey.machines)
    if (machine.facts && !machine.is_member())
      faults.push_back({Finding::Weight::error, machine.spec.name, "", "it is in no cluster",
                        "take it out of the file, or first run: " + file.command("apply")});
  fleet.refuse_if_unfit(faults);
}

Members::Names Members::control_planes() const {
  Names names{survey.leader};
  for (const auto& machine : file.machines)
    if (machine.control_plane && machine.name != survey.leader) names.push_back(machine.name);
  return names;
}

Members::Names Members::workers() const {
  Names names;
  for (const auto& machine : survey.machines)
    if (!machine.spec.control_plane && machine.facts) names.push_back(machine.spec.name);
  return names;
}

bool Members::approve(const Rows& actions, const std::string& question) {
  Result plan{"plan", Json::array(), ""};
  Rows rows{{"MACHINE", "ACTION"}};
  for (const auto& row : actions) {
    plan.value.push_back({{"machine", row.front()}, {"action", row.back()}});
    rows.push_back(row);
  }
  plan.words = printable(columns(rows));
  here.report.results.push_back(plan);
  return approve_(printable(question));
}

bool Members::attempt_action(const std::string& name, const std::string& summary,
                             const std::function<void()>& job) {
  if (!fleet.perform(name, summary, job)) return false;
  const std::lock_guard held(lock_);
  performed_.push_back({{"machine", name}, {"action", summary}});
  return true;
}

void Members::perform(const std::string& name, const std::string& summary,
                      const std::function<void()>& job) {
  if (!attempt_action(name, summary, job)) fleet.require_no_failure();
}

void Members::perform_each(const Names& names, const std::string& summary,
                           const std::function<void(const std::string& name)>& job) {
  std::atomic<bool> failed = false;
  Queues queues;
  for (const auto& name : names)
    queues.add({name}, [&] {
      if (!attempt_action(name, summary, [&] { job(name); })) failed = true;
    });
  queues.await_all();
  if (failed) fleet.require_no_failure();
}

Json Members::command(const std::string& name, Names words, std::string_view input) {
  const auto summary = "kcluster " + join(words, " ");
  words.insert(words.begin(), {own_program(facts(name)), "--progress=json"});
  words.emplace_back("--output=json");
  return Json::parse(fleet.at(name).step(summary, words, input), nullptr, false);
}

Json Members::run(const std::string& name, const std::string& summary, const Names& words,
                  std::string_view input) {
  Json result;
  perform(name, summary, [&] { result = command(name, words, input); });
  return result;
}

Remote& Members::control_plane(const std::string& avoid) {
  const auto all = control_planes();
  return fleet.at(all.front() == avoid ? all.back() : all.front());
}

Client Members::api(const std::string& avoid) {
  return Client(control_plane(avoid).api(), {&here.clock, api_patience});
}

void Members::refresh_kubeconfig() {
  auto saved = save_kubeconfig("", file, control_plane(), here);
  if (!kubeconfig_ || !saved.words.empty()) kubeconfig_ = std::move(saved);
}

bool Members::can_take_backup() const {
  return file.backup && has_backup_timer(survey.machine(survey.leader));
}

bool Members::take_backup() {
  return can_take_backup() && attempt_action(survey.leader, "take a backup", [this] {
           take_timer_backup(file, survey.leader, fleet, runner);
         });
}

void Members::finish(const std::string& summary) {
  auto& results = here.report.results;
  results.push_back({"performed", performed_, printable(summary) + "\n"});
  if (kubeconfig_) results.push_back(*kubeconfig_);
}

}  // namespace kcluster
