#include "phases/upgrade/control_plane.h"

#include <fmt/format.h>

#include "base/program.h"
#include "base/text.h"
#include "node/cluster_changes.h"
#include "node/etcd/identity.h"
#include "node/reach.h"
#include "node/rest.h"
#include "node/user_phases/steps.h"
#include "phases/upgrade/objects.h"
#include "phases/upgrade/pods.h"
#include "plan/pods/args.h"
#include "plan/pods/shutdown.h"
#include "report/manual_changes.h"
#include "workflow/undo_ports.h"

#include <algorithm>
#include <utility>

namespace kcluster {
namespace {

using State = BegunUpgrade::State;

constexpr const char* kPreflight = "preflight";
constexpr const char* kLast = "post-upgrade";  // the phase that ends an upgrade

bool is_noted(const BegunUpgrade& begun, const Files& files) {
  const auto left = read_upgrade(files);
  return left && left->spec.id == begun.spec.id;
}

/// What was there before an older upgrade is not what this one would go back to.
void start_journal(const BegunUpgrade& begun, Files& files) {
  if (is_noted(begun, files)) return;
  forget_before(files);
  write_upgrade(begun, files);
}

std::string next_words(const BegunUpgrade& begun, const UpgradePlan& plan) {
  std::string words = fmt::format("the control plane of {} runs {}\n\n", plan.node, begun.spec.to);
  if (called_as_kubeadm()) words.insert(0, "[upgrade] SUCCESS! ");
  for (const auto& node : begun.saved.seen.other_control_planes)
    words += fmt::format("on {}: kcluster upgrade node\n", node);
  words += fmt::format(
      "then on each node: install the kubelet {0} and run kcluster upgrade node --drain\n\nto "
      "undo, before any kubelet is upgraded: kcluster upgrade rollback\nthe previous state is "
      "saved in {1}, which contains private keys\n",
      begun.spec.to, plan.backup.file);
  return words;
}

void tell_phase(const BegunUpgrade& begun, const std::string& phase, Report& report) {
  const bool open = begun.state == State::open;
  report.results.push_back(
      {"phase",
       {{"name", phase}, {"to", begun.spec.to}, {"state", words_of(begun.state)}},
       fmt::format(
           "phase {} of the upgrade to {} is done{}\n", phase, begun.spec.to,
           open ? fmt::format("; the upgrade is complete after the phase {}", kLast) : "")});
}

void tell_end(const BegunUpgrade& begun, const UpgradePlan& plan, Report& report) {
  const auto changes = manual_changes(plan);
  const auto lines = change_lines(changes);
  report.results.push_back({"upgraded",
                            {{"node", plan.node},
                             {"from", begun.spec.from},
                             {"to", begun.spec.to},
                             {"backup", begun.backup},
                             {"manualChanges", to_json(changes)}},
                            next_words(begun, plan) + (lines.empty() ? "" : "\n" + lines)});
}

/// What people changed in the manifests, before anything is done about it.
void tell_manual_changes(const UpgradePlan& plan, const Tell& sink) {
  for (const auto& line : split(trim(change_lines(manual_changes(plan))), '\n'))
    if (!line.empty()) tell(sink, {Event::Kind::did, "", line});
}

/// kcluster's own addition to the API servers of a cluster that has several.
void warn_of_added_flags(const BegunUpgrade& begun, const UpgradePlan& plan, const Tell& sink) {
  const auto& manifests = plan.here.manifests;
  std::vector<std::string> added;
  for (const auto& arg : graceful_shutdown_args())
    if (last_value(plan.cluster.api_server.extra_args, arg.name) == arg.value &&
        manifests.at("kube-apiserver").find("--" + arg.name) == std::string::npos)
      added.push_back(fmt::format("--{}={}", arg.name, arg.value));
  if (added.empty() || begun.spec.from == begun.spec.to) return;
  tell(sink, {Event::Kind::warning, kLostChanges,
              "the upgrade adds " + join(added, " ") +
                  " to each API server, so that it can stop without failing requests"});
}

/// Looks at the cluster's objects before the first change: warns of conflicts, and notes the images
/// that the addons will really run.
void look_ahead(const UpgradeRequest& wanted, const BegunUpgrade& begun, const Ports& observed,
                UpgradePlan& plan) {
  const auto access =
      endpoint(read_kubeconfig(kubeconfig_path(wanted.kubeconfig, observed), observed.files));
  const Patience patience{&observed.clock, api_patience};
  auto objects = preview_objects(plan, observed.http(access), patience);
  set_addon_images(objects.addon_images, plan);
  if (plan.preflight) plan.preflight->checks.upgrade.images = images_of_pods(plan).images;
  if (!plan.whole) return;
  auto changes = manual_changes(plan);
  if (plan.final_version) {
    auto last = begun;
    last.spec.to = plan.final_version->text();
    const auto whole_way = plan_of(last, observed);
    objects = preview_objects(whole_way, observed.http(access), patience);
    changes = manual_changes(whole_way);
  }
  if (!plan.here.reset) warn_of_changes(changes, observed.tell);
  warn_of_changes(objects.notable, observed.tell);
  warn_of_added_flags(begun, plan, observed.tell);
}

void end_journal(const Selection& selection, Files& files) {
  auto begun = *read_upgrade(files);
  const bool ends = selection.only.empty() || selection.only == kLast;
  // from now on etcd's data may become others on purpose: kcluster etcd restore
  if (ends || begun.state == State::finished) files.remove(etcd_notes::upgrade);
  if (!ends) return;
  begun.state = State::finished;
  write_upgrade(begun, files);
}

PhaseFacts facts_of(const BegunUpgrade& begun, const UpgradePlan& plan) {
  return {.command = plan.whole ? "upgrade apply" : "upgrade node",
          .node = plan.node,
          .version = begun.spec.to,
          .previous_version = begun.spec.from};
}

}  // namespace

void run_upgrade(const BegunUpgrade& begun, const UpgradePlan& plan, const Selection& selection,
                 Runner& runner) {
  auto& ports = runner.ports();
  recover(ports.files, ports.system);
  // Until the first phase that changes something, a rollback is still that of the previous upgrade.
  const auto record = [&](const std::string& phase) {
    start_journal(begun, ports.files);
    note_row(phase, ports.files);
  };
  const auto finish = [&] {
    start_journal(begun, ports.files);
    end_journal(selection, ports.files);
  };
  // A single phase that fails after the upgrade has finished does not undo the upgrade.
  const auto roll_back = [&] {
    if (begun.state == State::finished) return false;
    if (!is_noted(begun, ports.files))
      return runner.run(user_undo_steps(begun.spec.id, facts_of(begun, plan), runner)), false;
    roll_back_control_plane(*read_upgrade(ports.files), plan, runner);
    return true;
  };
  UndoPorts undoable(ports, paths::upgrade);
  const UserPhases user(facts_of(begun, plan), selection, runner, begun.spec.id);
  runner.run_transaction(user.steps(upgrade_table(), plan, undoable.ports()),
                         {.record = record, .commit = finish, .roll_back = roll_back});
  const auto now = *read_upgrade(ports.files);
  if (selection.only.empty()) return tell_end(now, plan, ports.report);
  tell_phase(now, selection.only, ports.report);
}

void roll_back_control_plane(BegunUpgrade begun, const UpgradePlan& plan, Runner& runner) {
  auto& ports = runner.ports();
  const bool changed = changed_anything(ports.files);
  if (begun.state == State::finished) note_etcd_before_rollback(plan, ports.files, ports.etcd);
  const auto set_state = [&](State state) {
    if (std::exchange(begun.state, state) != state) write_upgrade(begun, ports.files);
  };
  const auto finish = [&] {
    set_state(State::undone);
    forget_before(ports.files);
  };
  auto steps = changed ? due_steps(rollback_table(), plan, ports, {}) : std::vector<Step>();
  std::ranges::move(user_undo_steps(begun.spec.id, facts_of(begun, plan), runner),
                    std::back_inserter(steps));
  runner.run_transaction(
      steps,
      {.record = [&](const std::string&) { set_state(State::going_back); }, .commit = finish});
  if (!changed) return;
  tell(ports.tell, {Event::Kind::notice, "upgrade",
                    fmt::format("rolled back: {} runs {} again", plan.node, begun.spec.from)});
}

void upgrade_control_plane(const UpgradeRequest& wanted, const Confirm& confirm, Runner& runner) {
  const Selection selection{wanted.phase, wanted.apply.skip_phases};
  check_names(selection, row_names<UpgradePlan>(upgrade_table()));
  const auto begun = chosen(wanted, runner);
  auto plan = plan_of(begun, runner.observed());
  plan.pull.bundle = wanted.bundle;
  plan.final_version = final_version_of(wanted);
  plan.defers_addons = wanted.defers_addons;
  plan.runs_proxy_phase = selected(selection, "addon/kube-proxy");
  if (!plan.whole && !wanted.phase.empty())
    plan.kubelet.on_node.kept = kubelet_edits_of(begun.saved.choices, wanted.phase);
  if (begun.row.empty() && plan.whole)
    require_no_cluster_change(Operation::upgrade,
                              reach(wanted.kubeconfig, runner, api_patience).api);
  if (begun.row.empty() && plan.whole && selected(selection, kPreflight))
    plan.preflight = checks_of(wanted, begun, runner.observed());
  if (!begun.row.empty())
    set_addon_images({}, plan);  // they were pulled before the first change
  else if (selected(selection, kPreflight))
    look_ahead(wanted, begun, runner.observed(), plan);
  if (selected(selection, kPreflight) || plan.here.reset)
    tell_manual_changes(plan, runner.observed().tell);
  const UserPhases user(facts_of(begun, plan), selection, runner);  // refuses before the question
  if (runner.dry_run()) reach(wanted.kubeconfig, runner, api_patience);
  if (runner.dry_run() || wanted.phase == kPreflight)
    return runner.run(user.steps(upgrade_table(), plan, runner.ports()));
  if (wanted.which == UpgradeCommand::apply && !wanted.apply.force_upgrade && wanted.phase.empty())
    confirm(fmt::format("Upgrade {} from {} to {}?", plan.node, begun.spec.from, begun.spec.to));
  if (selected(selection, "backup")) add_node_to_backup(begun, runner.observed(), plan.backup);
  run_upgrade(begun, plan, selection, runner);
}

}  // namespace kcluster
