#include "kubernetes/versions.h"

#include <fmt/format.h>

#include "kubernetes/paths.h"
#include "kubernetes/traits.h"
#include "preflight/checks.h"

namespace kcluster {
namespace {

std::string known() {
  std::string out;
  for (const auto& row : known_minors())
    out += fmt::format("{}v1.{}", out.empty() ? "" : ", ", row.minor);
  return out;
}

}  // namespace

std::string install_kubelet(const CheckPlan& plan) {
  const auto& wanted = plan.kubernetes_version.value();
  return fmt::format("`{}/setup-kubetools.sh {}`", paths::scripts,
                     wanted ? wanted->text() : "CLUSTER-VERSION");
}

Findings candidate_notice(const char* check, const Version& version) {
  if (!is_known_only_as_candidate(version)) return {};
  return {warning(check,
                  fmt::format("this kcluster was tested with a release candidate of Kubernetes v1.{}, "
                              "not with its release",
                              version.minor),
                  "use a newer kcluster if there is one")};
}

Findings check_kubernetes_version(const CheckPlan& plan, const ReadPorts&) {
  const auto& version = plan.kubernetes_version.value();
  if (version && find_minor(*version)) return candidate_notice("KubernetesVersion", *version);
  return {error(
      "KubernetesVersion",
      fmt::format("this kcluster does not support Kubernetes {}", plan.kubernetes_version.text()),
      fmt::format("choose a version from {}, or another version of kcluster", known()))};
}

Findings check_kubelet_version(const CheckPlan& plan, const ReadPorts&) {
  const auto& wanted = plan.kubernetes_version.value();
  const auto kubelet = plan.kubelet_version ? Version::parse(*plan.kubelet_version) : std::nullopt;
  const auto remedy = install_kubelet(plan);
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
