#pragma once
#include "diagnosis/health_finding.h"
#include "status/cluster_status.h"

namespace kcluster {

/// A certificate is worth a finding this long before it expires. The renewal timer begins at 30.
inline constexpr std::chrono::days kCertificateNotice{28};

/// Whether a certificate that its owner renews by itself is overdue. A kubelet renews after 70 to
/// 90 % of the lifetime, and cert-manager after two thirds.
bool is_renewal_overdue(Time begins, Time expires, Time now);

/// For this node's certificates and CAs. Those that one command renews are one finding.
HealthFindings certificate_findings(const ClusterStatus& status, Time now);

/// For the copies of admin.conf in the home directories of this control plane.
HealthFindings kubeconfig_copy_findings(const Files& files, const std::string& node, Time now);

/// For a kubeconfig whose client certificate expires then; nullopt: that is far away.
std::optional<HealthFinding> expiring_kubeconfig(const Path& path, Time expires, Remedy remedy,
                                                 Time now);

}  // namespace kcluster
