#include "machines/executor/action_run.h"

#include <algorithm>
#include "base/json_in.h"
#include "base/text.h"
#include "kube/settled.h"
#include "kubernetes/firewall.h"
#include "phases/setup/bundle_delivery.h"
#include "phases/setup/listed_packages.h"
#include "phases/setup/plan/fleet.h"
#include "phases/setup/send_file_sets.h"
#include "plan/machines/differences.h"
#include "plan/machines/needed_images.h"
#include "plan/machines/runtime.h"
#include "plan/machines/setup.h"

namespace kcluster {

void SendProgram::run(ActionRun& run) const {
  run.remote().install_kcluster(run.machine().facts->program);
}

NotYet SendProgram::missing(ActionRun& run) const {
  const auto facts = run.remote().facts();
  return unless(facts.same_program, "the kcluster in its PATH is still another build");
}

void InstallPackages::run(ActionRun& run) const {
  SendProgram().run(run);
  auto file = with_version(run.file, version);
  file.config.kubelet.merge_patch(run.machine().spec.kubelet);  // it may keep its swap
  auto& remote = run.remote();
  const auto sent = send_bundled_packages(requests(run.file, run.machine()), run);
  for (const auto& package : packages) {
    auto command = setup_command(file, package, kAgentCache);
    if (reinstalls) command.emplace_back("--reinstall");
    remote.step_of_program("install " + package, command);
    if (const auto oldest = oldest_containerd(file); oldest && package == "containerd")
      remote.step_of_program("upgrade containerd",
                             RuntimeUpgrade{package, *oldest, ""}.command(kAgentCache));
  }
  if (!sent.empty()) remote.remove(sent);
}

NotYet InstallPackages::missing(ActionRun& run) const {
  const auto machine = run.machine_now();
  const auto file = with_version(run.file, version);
  auto lacking = missing_packages(file, machine);
  if (machine.facts->kubelet != file.version()) lacking.emplace_back("kubelet");
  const auto first = std::ranges::find_first_of(packages, lacking);
  if (first == packages.end()) return std::nullopt;
  if (*first != "kubelet") return "it still lacks " + *first;
  return "its installed kubelet is " +
         (machine.facts->kubelet.empty() ? "missing" : "still " + machine.facts->kubelet);
}

void InstallListedPackages::run(ActionRun& run) const {
  SendProgram().run(run);
  const auto sent = send_bundled_packages(packages, run);
  run.remote().step_of_program(run.action.summary, install_command(packages, kAgentCache));
  if (!sent.empty()) run.remote().remove(sent);
}

NotYet InstallListedPackages::missing(ActionRun& run) const {
  const auto lacking = lacking_packages(packages, run.remote());
  return unless(lacking.empty(), "it still lacks " + join(lacking, ", "));
}

void WriteFiles::run(ActionRun& run) const {
  send_file_set(set, run.file, run.machine(), run.remote());
}

NotYet WriteFiles::missing(ActionRun& run) const {
  return unless(has_file_set_of(set, run.file, run.machine(), run.remote()),
                "its files still differ");
}

void LoadBundle::run(ActionRun& run) const {
  BundleDelivery(run.file, run.machine(), run.remote()).send_images(*this, run.survey);
}

NotYet LoadBundle::missing(ActionRun& run) const {
  const auto due =
      due_images(*this, BundleDelivery(run.file, run.machine(), run.remote()).look_at_images());
  return unless(due.empty(), "its runtime lacks or has not pinned " + join(due, ", "));
}

void SetMissingImagesTaint::run(ActionRun& run) const {
  auto api = run.members.api();
  repeat_until_unchanged("the taints of the node " + node, [&] {
    return api.change("/api/v1/nodes/" + node, [this](Json& live) {
      if (has_missing_images_taint(live) == is_wanted) return;
      auto taints = Json::array();
      for (const auto& each : list_in(live, "/spec/taints"))
        if (string_in(each, "/key") != kMissingImagesTaint) taints.push_back(each);
      if (is_wanted) taints.push_back({{"key", kMissingImagesTaint}, {"effect", "NoSchedule"}});
      live["spec"]["taints"] = taints;
      if (taints.empty()) live["spec"].erase("taints");
    });
  });
}

NotYet SetMissingImagesTaint::missing(ActionRun& run) const {
  return unless(has_missing_images_taint(run.maintenance.node(node)) == is_wanted,
                "the taints of " + node + " have not changed");
}

void PullImages::run(ActionRun& run) const {
  try {
    run.step(node_command::pull_images(images, run.file, run.machine().spec));
  } catch (const Unreachable&) {
    throw;
  } catch (const Interrupted&) {
    throw;
  } catch (Error& error) {
    run.has_changed = false;
    if (!is_required) return run.warn(error.what());
    if (run.survey.moves_to_calico || images.front() == firewall::image) throw;
    error.remedy += (error.remedy.empty() ? "" : "; ") +
                    std::string("intermediateVersions in the file chooses other patch releases");
    throw;
  }
}

NotYet PullImages::missing(ActionRun& run) const {
  if (!run.has_changed) return std::nullopt;
  const auto lacking = run.remote().call(agent::missing_images, {images});
  return unless(lacking.empty(), "its runtime lacks " + join(lacking, ", "));
}

}  // namespace kcluster
