#include "kubernetes/traits.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace kcluster {
namespace {

constexpr unsigned kNone = 0, kOpen = ~0U;

using Release = std::pair<unsigned, unsigned>;  // minor and patch; pre-releases count as released
constexpr Release kAlways{0, 0}, kNever{kOpen, kOpen};

struct Row {
  Trait trait;
  Release begins, ends;  // the first with it, the first without
};

// From kubeadm's sources and the changelogs. A change that was backported has a row for each minor.
constexpr Row kTraits[] = {
    {Trait::pause_image_flag, kAlways, {35, 0}},
    {Trait::etcd_http_endpoints, {35, 0}, kNever},
    {Trait::flexvolume_folder, kAlways, {36, 0}},
    {Trait::etcd_experimental_flags, kAlways, {36, 0}},
    {Trait::kubelet_client_is_admin, kAlways, {33, 12}},
    {Trait::kubelet_client_is_admin, {34, 0}, {34, 8}},
    {Trait::kubelet_client_is_admin, {35, 0}, {35, 5}},
    {Trait::kubelet_client_is_admin, {36, 0}, {36, 1}},
    {Trait::socket_annotated, kAlways, {36, 0}},
    {Trait::proxy_mode_written, {37, 0}, kNever},
    {Trait::ipvs_deprecated, {37, 0}, kNever},
    {Trait::ml_dsa_keys, {38, 0}, kNever},
    {Trait::needs_getent, {38, 0}, kNever},
    {Trait::cgroup_v1_refused, {35, 0}, kNever},
    {Trait::driver_from_runtime_by_default, {31, 0}, kNever},
    {Trait::driver_from_runtime_always, {34, 0}, kNever},
    {Trait::needs_containerd_2, {39, 0}, kNever},
    {Trait::reads_v1beta4, {31, 0}, kNever},
    {Trait::mounts_all_of_etc_pki, kAlways, {31, 0}},
    {Trait::etcd_has_readiness_probe, {31, 0}, kNever},
    {Trait::scheduler_has_readiness_probe, {32, 0}, kNever},
    {Trait::named_probe_ports, {34, 0}, kNever},
    {Trait::dns_cache_skips_cluster_domain, {32, 0}, kNever},
    {Trait::text_log_options, {30, 0}, kNever},
    {Trait::crash_loop_backoff, {32, 0}, kNever},
    {Trait::static_pod_references_refused, {34, 0}, kNever},
};

constexpr FeatureGate kGates[] = {
    {kLocalKubeletGate, 35, 34, 31, 33},
    {"EtcdLearnerMode", 32, kNone, 0, 29},
    {kLocalSocketGate, 36, 36, 32, 34},
    {kEcdsaGate, 36, 36},
    {kRootlessGate, kOpen, kOpen},
    {"UpgradeAddonsBeforeControlPlane", 30, kNone},
    {"WaitForAllControlPlaneComponents", 34, kNone, 30, 33},
};

const FeatureGate* find_gate(std::string_view name) {
  const auto found = std::find_if(std::begin(kGates), std::end(kGates),
                                  [&](const FeatureGate& gate) { return gate.name == name; });
  return found == std::end(kGates) ? nullptr : found;
}

unsigned minor(const VersionSetting& version) {
  const auto& parsed = version.value();
  return parsed ? parsed->minor : kOpen;
}

}  // namespace

bool does(const VersionSetting& kubernetes_version, Trait trait) {
  const auto& version = kubernetes_version.value();
  const Release now{minor(kubernetes_version), version ? version->patch : 0};
  return std::any_of(std::begin(kTraits), std::end(kTraits), [&](const Row& row) {
    return row.trait == trait && row.begins <= now && now < row.ends;
  });
}

std::vector<std::string_view> known_gates(const VersionSetting& kubernetes_version) {
  const auto now = minor(kubernetes_version);
  std::vector<std::string_view> names;
  for (const auto& gate : kGates)
    if (now == kOpen || (gate.first <= now && now <= gate.last)) names.push_back(gate.name);
  return names;
}

bool knows_gate(const VersionSetting& kubernetes_version, std::string_view name) {
  const auto names = known_gates(kubernetes_version);
  return std::find(names.begin(), names.end(), name) != names.end();
}

bool gate_enabled(const std::map<std::string, bool>& given, std::string_view name,
                  const VersionSetting& kubernetes_version) {
  const auto* gate = find_gate(name);
  if (!gate) return false;
  const auto found = given.find(std::string(name));
  const auto now = minor(kubernetes_version);
  if (now <= gate->obeyed && found != given.end()) return found->second;
  return gate->default_since && now >= *gate->default_since;
}

}  // namespace kcluster
