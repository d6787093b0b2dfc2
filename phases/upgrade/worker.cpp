#include "phases/upgrade/worker.h"

#include <fmt/format.h>

#include "host/environment.h"
#include "kube/kubelet_access.h"
#include "manifest/merge_kubelet.h"
#include "node/kubelet.h"
#include "node/reach.h"
#include "node/user_phases/steps.h"
#include "observe/cluster.h"
#include "observe/membership.h"
#include "observe/surroundings.h"
#include "phases/images/bundle.h"
#include "plan/images.h"
#include "plan/join/settle.h"
#include "report/manual_changes.h"

#include <algorithm>

namespace kcluster {
namespace {

constexpr Phase<WorkerUpgrade> kWorker[] = {
    {.name = "preflight",
     .summary = "load missing images from the bundle",
     .run = [](auto& p, auto& w) { provide_images(p.pull, p.cri_socket, w); },
     .wanted = [](auto& p) { return static_cast<bool>(p.pull.bundle); },
     .read_only = true},
    {"kubelet-config", "write the kubelet configuration",
     [](auto& p, auto& w) { upgrade_kubelet_config(p.kubelet, w.files); }},
};

/// The user may name any phase of a control plane: one command line serves every node.
std::vector<Step> worker_steps(const WorkerUpgrade& worker, const UpgradeRequest& wanted,
                               Runner& runner) {
  const Selection selection{wanted.phase, wanted.apply.skip_phases};
  const std::span<const Phase<WorkerUpgrade>> table(kWorker);
  auto steps = due_steps(table, worker, runner.ports(), {});
  std::erase_if(steps,
                [&](const Step& step) { return !step.wanted || !selected(selection, step.name); });
  steps = UserPhases({.command = "upgrade node", .version = worker.version}, selection, runner)
              .among(std::move(steps), row_names(table));
  if (!steps.empty()) return steps;
  return {{wanted.phase.empty() ? "kubelet-config" : wanted.phase, "does not apply to workers",
           nullptr, false}};
}

}  // namespace

WorkerUpgrade look_at_worker(const UpgradeRequest& wanted, const Ports& observed) {
  const auto access = kubelet_access(observed.files);
  const Patience patience{&observed.clock, api_patience};
  const Client api(observed.http(access.endpoint), patience);
  const auto seen = observe_cluster(api, access.node, observed.clock);
  auto config = joined_config(observe_membership(observed.files), seen.configuration, seen.kubelet);
  config.init.patches_directory = wanted.apply.patches_directory;
  const auto around = observe_surroundings(config, observed.files, observed.system, environment());
  WorkerUpgrade worker{seen.configuration.kubernetes_version.text(),
                       plan_kubelet(config, around),
                       {},
                       config.init.node.cri_socket};
  keep_kubelet_edits(config.cluster, seen.same_name ? seen.same_name->kubelet_version : "",
                     kubelet_edits_of(wanted.settings, wanted.phase), observed.files,
                     worker.kubelet);
  if (wanted.bundle) worker.pull = plan_pull(config, worker_images(config));
  worker.pull.bundle = wanted.bundle;
  return worker;
}

void upgrade_worker(const WorkerUpgrade& worker, const UpgradeRequest& wanted, Runner& runner) {
  auto& ports = runner.ports();
  runner.run(worker_steps(worker, wanted, runner));
  const auto changes = merge_kubelet(worker.kubelet).changes;
  if (wanted.phase == "kubelet-config" && !changes.empty())
    ports.report.results.push_back(manual_changes_result(changes));
  if (!wanted.phase.empty()) return;
  ports.report.results.push_back(
      {"upgraded",
       {{"to", worker.version}, {"manualChanges", to_json(changes)}},
       fmt::format("{1}the kubelet's configuration was updated for {0}\n\ninstall the kubelet {0}, "
                   "then run: kcluster upgrade node --drain\n",
                   worker.version, change_lines(changes))});
}

}  // namespace kcluster
