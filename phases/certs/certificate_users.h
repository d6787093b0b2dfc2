#pragma once
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "base/event.h"
#include "etcd/etcd.h"
#include "node/restart_components.h"
#include "node/wait_control_plane.h"
#include "plan/certs/renewal.h"
#include "ports/ports.h"

namespace kcluster {

/// A component of this node that reads certificates when it starts.
struct CertificateUser {
  std::string component;           ///< "kube-apiserver"
  std::vector<std::string> files;  ///< those that it names on its command line
};

/// Who uses the named certificates, by the manifests on disk, in the order of who needs whom: etcd,
/// API server, controller manager, scheduler.
std::vector<CertificateUser> certificate_users(const RenewalPlan& plan,
                                               std::span<const std::string> names,
                                               const Files& files);

/// The components that have to restart to read their new certificates.
struct RestartPlan {
  std::vector<CertificateUser> users;
  bool kubelet = false;
  bool enabled = false;  ///< false: only files change (--no-restart, --dry-run, --rootfs)
  std::string cri_socket;
  RestartAccess access;
  std::vector<std::string> skipped = {};  ///< components whose phases the user leaves out

  std::vector<std::string> static_pods() const;
  /// nullptr: that static pod is not restarted.
  const CertificateUser* find(std::string_view component) const;
  bool any_pod() const { return enabled && !users.empty(); }
};

/// Restarts a component that is older than its certificates, and waits until it is seen to serve
/// those on disk. Returns and throws as restart_components() does.
bool restart_user(const CertificateUser& user, const RestartPlan& plan, Ports& ports);

/// restart_user for etcd. The API server stops before it and starts after it, and the other users
/// restart with them, so that their own turns find nothing left to stop.
void restart_with_etcd(const RestartPlan& plan, Ports& ports);

/// restart_user without the wait.
bool stop_user(const CertificateUser& user, const RestartPlan& plan, Ports& ports);

/// wanting: a member of several that runs and serves its certificate, but finds too few others.
enum class Leader { known, wanting };

/// restart_user for etcd where certificates have ended: whatever becomes of the quorum, and not
/// waited for in vain where other members have to come first.
Leader restart_member(const CertificateUser& user, const RestartPlan& plan, Ports& ports);

/// The kubelet, for the certificate in its kubelet.conf.
void restart_kubelet(const RestartPlan& plan, Ports& ports);

}  // namespace kcluster
