#include "cli/config/drift_remedy.h"

#include <fmt/format.h>

#include <algorithm>

#include "plan/certs/certificates.h"

namespace kcluster {
namespace {

/// Whether --reset-manual-changes has any effect on it.
bool can_be_reset(const Drift& drift) {
  return drift.kind == "manifest" &&
         (drift.changes.empty() ||
          std::any_of(drift.changes.begin(), drift.changes.end(), [](const ManualChange& change) {
            return change.rule != ChangeRule::data && change.rule != ChangeRule::identity;
          }));
}

constexpr const char* kStored = "/root/cluster-configuration.yaml";

/// A renewal keeps a certificate's names, so it is made anew, by the stored configuration.
std::string make_certificate(const std::string& path, const Config& config) {
  for (const auto& row : plan_certificates(config).rows)
    if (row.certificate == path)
      return fmt::format(
          "kubectl -n kube-system get cm kubeadm-config -o "
          "jsonpath='{{.data.ClusterConfiguration}}' "
          "> {0} && rm -f {1} && kcluster init phase certs {2} --config {0}",
          kStored, path, row.name);
  return {};
}

/// The command that has the first of these as configured again; "": there is none.
std::string way_back(std::span<const Drift> drifts, const Config& config) {
  const auto& patches = config.init.patches_directory;
  const auto with = patches.empty() ? "" : " --patches " + patches;
  if (std::any_of(drifts.begin(), drifts.end(), can_be_reset))
    return "kcluster upgrade node --reset-manual-changes" + with;
  for (const auto& drift : drifts) {
    if (drift.kind == "certificate") return make_certificate(drift.subject, config);
    if (drift.kind == "kubelet") return "kcluster upgrade node --reset-manual-changes" + with;
  }
  return {};
}

}  // namespace

std::string drift_remedy(std::span<const Drift> drifts, const std::optional<Config>& config,
                         bool can_adopt) {
  for (const auto& each : drifts)
    if (!each.remedy.empty()) return each.remedy + "; then compare again";
  const auto back = config ? way_back(drifts, *config) : "";
  return (back.empty() ? "" : "to revert to the configuration: " + back + "; or ") +
         "to update the configuration: " +
         (can_adopt ? "kcluster reconfigure adopt"
                    : "kubectl -n kube-system edit cm kubeadm-config");
}

}  // namespace kcluster
