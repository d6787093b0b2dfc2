#pragma once
#include "base/json.h"
#include "node/access_keeper.h"

namespace kcluster {

struct OwnCredential {
  Kubeconfig user;          ///< only its certificate and key count
  std::string change = {};  ///< for the history; "": nothing was issued
  std::string warning = {};
};

/// The credential of whoever runs a command with -f. `saved` is the user that their kubeconfig has
/// for this cluster, and stays while it works and lasts another month. With an external CA, it is
/// that of admin.conf.
OwnCredential own_credential(const Json& saved, const Kubeconfig& admin, AccessKeeper& keeper);

}  // namespace kcluster
