#pragma once
#include <functional>
#include <optional>

#include "kube/access/access_store.h"
#include "kube/kubeconfig.h"
#include "pki/certificate.h"
#include "ports/ports.h"

namespace kcluster {

inline constexpr std::chrono::days kCredentialLifetime{365};

/// Issues and revokes personal credentials, on a control plane or with a Machines file.
struct AccessKeeper {
  Client api;
  std::function<std::vector<AccessCopy>()> copies;
  /// As sign_personal_certificate().
  std::function<std::string(const std::string& request, Seconds lifetime)> sign;
  const Clock& clock;
  std::string by;  ///< who runs the command

  AccessList read() const { return read_access(copies(), api); }
  AccessList change(const std::function<void(AccessList&)>& edit) {
    return change_access(copies(), api, clock.now(), edit);
  }

  /// Makes a key here, has it signed, and gives it its rights. Without an ID, `credential` gets a
  /// new one. Returns `cluster` with them as its user; nullopt: the CA's key is kept elsewhere.
  std::optional<Kubeconfig> issue(IssuedCredential& credential, Seconds lifetime,
                                  Kubeconfig cluster);
};

AccessKeeper own_access_keeper(Client api, Ports& ports);

/// "USER@HOST" of this process; with sudo, the user who has called that.
std::string user_and_host(const Ports& ports);

/// The pin of the CA that has signed the kubeconfig's certificate; "": it trusts no such CA.
std::string signer_of(const Kubeconfig& config);

/// After a restore: makes the bindings what this node's copy says. Without a copy nothing shows who
/// has lost access since the backup, so with `distrusts` everybody does. A failure is a warning.
void restore_access(Client api, bool distrusts, Ports& ports);

}  // namespace kcluster
