#include "diagnosis/component_proof.h"

#include <fmt/format.h>

#include <algorithm>

namespace kcluster {
namespace {

constexpr std::size_t kShown = 4;
constexpr const char* kEtcd = "etcd";
constexpr Seconds kStartup{240};   // the startup probes that kubeadm and kcluster give
constexpr Seconds kFirstPods{60};  // from the kubelet's start to its first containers

std::optional<Seconds> age_within(Time began, Time now, Seconds limit) {
  const auto age = std::chrono::floor<Seconds>(now - began);
  return age >= Seconds(0) && age <= limit ? std::optional(age) : std::nullopt;
}

Time time_of(std::int64_t nanoseconds) {
  return Time(std::chrono::duration_cast<Time::duration>(std::chrono::nanoseconds(nanoseconds)));
}

/// etcd is known by its members, which answer once they have found each other.
bool is_healthy(const Examination& seen, const std::string& component) {
  if (component != kEtcd) {
    const auto* side = seen.component(component);
    return side && side->well() && (component != "kube-apiserver" || seen.api.unready.empty());
  }
  if (!seen.etcd.health) return seen.etcd.silence.empty();
  const auto& members = seen.etcd.health->members;
  return seen.etcd.health->quorum().margin() >= 0 &&
         std::none_of(members.begin(), members.end(), [&](const MemberHealth& each) {
           return each.member.name == seen.etcd.own_name && !quorum_fault(each, "").empty();
         });
}

}  // namespace

bool is_running(const Examination& seen, const std::string& component) {
  const auto* found = seen.told.find(component);
  return found && found->container.state == Container::State::running;
}

std::string component_remedy(const std::string& component) {
  const bool addon = component == "kube-proxy" || component == "coredns";
  return fmt::format(
      "see the end of its log: `crictl logs --tail 50 $(crictl ps -aq --name {} | head -n1)`; "
      "{}",
      component,
      addon ? "its configuration is the ConfigMap kube-system/" + component
            : "correct a wrong flag, volume or patch in /etc/kubernetes/manifests");
}

std::optional<Seconds> time_since_start(const Examination& seen, const std::string& component) {
  if (!is_running(seen, component)) return std::nullopt;
  return age_within(time_of(seen.told.find(component)->container.started), seen.now, kStartup);
}

std::optional<Seconds> starting_since(const Examination& seen, const std::string& component) {
  const auto* manifest = seen.manifest(component);
  if (!manifest || !manifest->there || !seen.told.runtime_silence.empty()) return std::nullopt;
  if (!manifest->kubelet_says.empty() || !manifest->probe_fault.empty()) return std::nullopt;
  const auto* found = seen.told.find(component);
  const bool runs = is_running(seen, component);
  if (runs && is_healthy(seen, component)) return std::nullopt;
  if (seen.kubelet_well() && manifest->fault.empty() &&
      (!found || time_of(found->container.created) < manifest->modified))
    if (const auto age = age_within(manifest->modified, seen.now, kManifestPickup)) return age;
  if (!found)
    return seen.kubelet.since && seen.kubelet_well()
               ? age_within(*seen.kubelet.since, seen.now, kFirstPods)
               : std::nullopt;
  return time_since_start(seen, component);
}

std::optional<Proof> container_down(const Examination& seen, const std::string& component) {
  if (starting_since(seen, component)) return std::nullopt;
  if (!seen.told.runtime_silence.empty() || !seen.manifest(component)) return std::nullopt;
  const auto* found = seen.told.find(component);
  if (const auto& error = seen.manifest(component)->kubelet_says; !error.empty())
    return Proof{component, "the kubelet does not start it", {error},
                 "correct what that error names, in " + seen.manifest(component)->path};
  if (!found)
    return Proof{
        component, "it has no container", {}, "see `journalctl -u kubelet -n 50` for the reason"};
  if (found->container.state != Container::State::exited) return std::nullopt;
  Proof proof{
      component, "it has " + state_in_words(found->container), {}, component_remedy(component)};
  const auto& log = found->log;
  proof.shown_by.assign(log.size() > kShown ? log.end() - kShown : log.begin(), log.end());
  return proof;
}

std::optional<Proof> component_down(const Examination& seen, const std::string& component) {
  if (auto proof = container_down(seen, component)) return proof;
  const auto* side = seen.component(component);
  if (!side || side->well() || starting_since(seen, component)) return std::nullopt;
  return Proof{component, "it is unhealthy", {side->why}, component_remedy(component)};
}

}  // namespace kcluster
