#include <algorithm>

#include "base/attempt.h"
#include "base/text.h"
#include "kube/kubelet_flag.h"
#include "observe/node.h"
#include "observe/services.h"
#include "observe/static_pods.h"
#include "plan/versions/removals.h"
#include "preflight/checks.h"

// Whether the kubelet starts again, also in the target's version, and runs what it runs now.
namespace kcluster {
namespace {

/// The upgrade removes that flag from its file, so the running kubelet's says nothing.
Findings refused_running_flags(const Version& target, const ReadPorts& look) {
  auto words = wrapped_kubelet_arguments(look.files, look.system);
  std::erase_if(words, [](const auto& word) { return word.starts_with("--pod-infra-container"); });
  auto found = refused_kubelet_flags("the kubelet's command line", join(words, " "), target);
  for (auto& each : found)
    each.remedy += "; `systemctl cat kubelet` shows what starts it; then restart the kubelet";
  return found;
}

}  // namespace

Findings check_kubelet_restart(const CheckPlan&, const ReadPorts& look) {
  return restart_obstacles(observe_services(look.files, look.system, look.clock.now()),
                           RestartOf::kubelet);
}

Findings check_kubelet_flags(const CheckPlan& plan, const ReadPorts& look) {
  Findings out;
  for (const auto& [path, text] : kubelet_flag_files(look.files))
    std::ranges::move(refused_kubelet_flags(path, text, plan.upgrade.last()),
                      std::back_inserter(out));
  return out.empty() ? refused_running_flags(plan.upgrade.last(), look) : out;
}

Findings check_static_pod_references(const CheckPlan& plan, const ReadPorts& look) {
  const auto target = plan.upgrade.last().text();
  if (!refuses_references(target)) return {};
  auto pods = static_pods_with_references(look.files);
  // The installed kubelet may be the one that runs; a pod that it refuses already is not at stake.
  if (!pods.empty() && refuses_references(installed_kubelet(look.files, look.system)))
    pods = attempt([&] {
             return running_static_pods(pods, look.files, *look.cri(kubelet_socket(look.files)));
           }).value.value_or(pods);
  Findings out;
  for (const auto& each : pods) out.push_back(refused_static_pod(each, target));
  return out;
}

}  // namespace kcluster
