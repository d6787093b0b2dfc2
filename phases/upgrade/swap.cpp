#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/yaml.h"
#include "etcd/health.h"
#include "manifest/static_pod.h"
#include "node/etcd/identity.h"
#include "node/etcd/spare.h"
#include "node/kubelet.h"
#include "node/reach.h"
#include "node/rest.h"
#include "node/static_pods.h"
#include "phases/upgrade/notes.h"
#include "phases/upgrade/pods.h"
#include "phases/upgrade/table.h"

namespace kcluster {
namespace {

constexpr const char* kEtcd = "etcd";

/// Nanoseconds since 1970, as the runtime counts.
std::int64_t nanoseconds(std::chrono::system_clock::time_point time) {
  return std::chrono::duration_cast<std::chrono::nanoseconds>(time.time_since_epoch()).count();
}

/// Whether it is not yet what the plan says.
bool is_due(const UpgradedPod& pod, const UpgradePlan& plan, const Files& files,
            const std::map<std::string, RunningPod>& running) {
  if (files.read(manifest_path(pod.component)) != pod.text) return true;
  const auto found = running.find(pod.component);
  if (found == running.end()) return true;
  return plan.renew && found->second.container.created < nanoseconds(plan.spec.began);
}

std::map<std::string, std::string> hashes_of(const std::map<std::string, RunningPod>& running) {
  std::map<std::string, std::string> hashes;
  for (const auto& [component, pod] : running) hashes[component] = pod.hash;
  return hashes;
}

void require_voters(const EtcdHealth& health) {
  for (const auto& each : health.members) {
    if (each.member.learner)
      throw Error(member_label(each.member) + " is still an etcd learner",
                  "wait until it is promoted: kcluster etcd members");
    const auto fault = quorum_fault(each, health.alarms_fault);
    if (!fault.empty())
      throw Error("etcd's member " + member_label(each.member) + " " + fault,
                  "fix it, or remove it if it is lost: kcluster etcd members");
  }
}

/// An etcd that starts without its data is a new, empty cluster.
void require_data(const UpgradedPod& next, const Files& files) {
  const auto now = etcd_data_folder(files.read(manifest_path(kEtcd)).value_or(""));
  const auto then = etcd_data_folder(next.text);
  if (now.empty() || files.resolved(now) == files.resolved(then)) return;
  if (files.look(Path(then) / "member")) return;
  throw Error("etcd would lose its data, which is in " + now + "; the new manifest uses " + then,
              "set etcd.local.dataDir to " + now +
                  " in the cluster's configuration: kubectl -n kube-system edit configmap "
                  "kubeadm-config");
}

/// What has to be so before this node's member is stopped.
void make_dispensable(const UpgradedPod& next, const UpgradePlan& plan, const Files& files,
                      const OpenEtcd& open, const Clock& clock, const Tell& sink) {
  require_data(next, files);
  const auto access = etcd_access_of(plan.etcd_client, files);
  if (!access)
    throw Error("the client certificate for etcd is missing",
                "create it: kcluster init phase certs");
  const auto etcd = open(*access);
  const auto health = health_before_stop(*etcd, clock);
  require_voters(health);
  end_downgrade(next.text, health, *etcd, sink);
  spare_member(health, *etcd, sink);
}

/// Beside the journal, which a dry run has none of.
void note_etcd(const UpgradePlan& plan, Files& files, const OpenEtcd& open) {
  const auto access = read_upgrade(files) ? etcd_access_of(plan.etcd_client, files) : std::nullopt;
  if (access) note_etcd_identity(etcd_notes::upgrade, *open(*access), files);
}

}  // namespace

bool stands_already(const UpgradePlan& plan, const Files& files) {
  const auto pods = upgraded_pods(plan);
  return !kubelet_config_is_due(plan.kubelet, files) &&
         std::all_of(pods.begin(), pods.end(), [&](const UpgradedPod& pod) {
           const auto text = files.read(manifest_path(pod.component)).value_or("");
           const auto there = attempt([&] { return first_mapping(text, pod.component); });
           return text == pod.text || (there && *there == pod.pod);
         });
}

void swap_control_plane(const UpgradePlan& plan, Files& files, System& system, const OpenEtcd& open,
                        const std::function<std::shared_ptr<Cri>()>& runtime, const Dial& http,
                        const Clock& clock, const Tell& sink) {
  auto pods = upgraded_pods(plan);
  AsidePlan aside = plan.aside;
  aside.pods.clear();
  for (const auto& pod : pods) aside.pods.push_back(pod.component);
  const auto running = running_pods(aside.pods, *runtime());
  std::erase_if(pods, [&](const auto& pod) { return !is_due(pod, plan, files, running); });
  if (pods.empty()) return;
  aside.pods.clear();
  for (const auto& pod : pods) aside.pods.push_back(pod.component);
  if (aside.pods.front() == kEtcd) make_dispensable(pods.front(), plan, files, open, clock, sink);
  note_etcd(plan, files, open);
  note_hashes(hashes_of(running), files);
  const auto put = [&] {
    for (const auto& pod : pods) files.write(manifest_path(pod.component), pod.text, {0600});
  };
  exchange(aside, put, runtime, files, system, http, sink);
}

}  // namespace kcluster
