#include "kubernetes/versions.h"

#include <fmt/format.h>

#include "kubernetes/traits.h"
#include "preflight/checks.h"

namespace kcluster {
namespace {

std::string install(const Version& version) {
  return fmt::format("`apt-get install -y kubelet='{}.{}.{}-*'` (from pkgs.k8s.io's v{}.{})",
                     version.major, version.minor, version.patch, version.major, version.minor);
}

std::string known() {
  std::string out;
  for (const auto& row : known_minors())
    out += fmt::format("{}v1.{}", out.empty() ? "" : ", ", row.minor);
  return out;
}

}  // namespace

Findings check_kubernetes_version(const CheckPlan& plan, const ReadPorts&) {
  const auto& version = plan.kubernetes_version.value();
  if (version && find_minor(*version)) return {};
  return {error(
      "KubernetesVersion",
      fmt::format("this kcluster does not support Kubernetes {}", plan.kubernetes_version.text()),
      fmt::format("choose a version from {}, or another version of kcluster", known()))};
}

Findings check_kubelet_version(const CheckPlan& plan, const ReadPorts&) {
  const auto& wanted = plan.kubernetes_version.value();
  const auto kubelet = plan.kubelet_version ? Version::parse(*plan.kubelet_version) : std::nullopt;
  const auto remedy = wanted ? install(*wanted) : "`apt-get install -y kubelet`";
  if (!kubelet) return {error("KubeletVersion", "no kubelet is installed on this node", remedy)};
  if (!wanted) return {};
  if (kubelet->major > wanted->major || kubelet->minor > wanted->minor)
    return {error("KubeletVersion",
                  fmt::format("the kubelet {} is newer than the control plane {}", kubelet->text(),
                              wanted->text()),
                  remedy)};
  if (kubelet->minor + kKubeletLag >= wanted->minor) return {};
  return {error(
      "KubeletVersion",
      fmt::format("the kubelet {} is more than {} minor versions older than the control plane {}",
                  kubelet->text(), kKubeletLag, wanted->text()),
      remedy)};
}

}  // namespace kcluster
