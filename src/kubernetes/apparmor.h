#pragma once
#include <string_view>

#include "kubernetes/versions.h"

/// Where Ubuntu restricts unconfined processes, its newer kernels add "//&unconfined" to the label
/// of a container. The runtimes' profiles allow signals only to their plain label.
namespace kcluster::apparmor {

inline constexpr const char* restriction =
    "/proc/sys/kernel/apparmor_restrict_unprivileged_unconfined";
inline constexpr const char* consequence =
    "AppArmor can stop the processes of a container from signalling each other, so that "
    "programs such as PostgreSQL hang";
/// setup-container.sh writes the same file.
inline constexpr const char* remedy =
    "`echo 'kernel.apparmor_restrict_unprivileged_unconfined = 0' > "
    "/etc/sysctl.d/60-kubernetes-apparmor.conf && sysctl -p "
    "/etc/sysctl.d/60-kubernetes-apparmor.conf`";

/// `runtime` and `version` as CRI reports them.
inline bool allows_stacked_label(std::string_view runtime, std::string_view version) {
  return runtime == "containerd" &&
         Version::parse(version.substr(0, version.find_first_of("-~+"))) >= Version{2, 4, 3};
}

/// Whether that line of the kernel's log is such a denial.
inline bool is_stacked_denial(std::string_view line) {
  const auto has = [&](const char* words) { return line.find(words) != std::string_view::npos; };
  return has(R"(apparmor="DENIED")") && has(R"(operation="signal")") && has(R"(//&unconfined")") &&
         (has(R"(profile="cri-containerd)") || has(R"(profile="crio-default)"));
}

}  // namespace kcluster::apparmor
