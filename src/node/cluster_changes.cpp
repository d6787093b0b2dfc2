#include "node/cluster_changes.h"

#include <fmt/format.h>

#include "base/error.h"
#include "base/json_in.h"
#include "kubernetes/names.h"
#include "node/cluster_objects.h"

namespace kcluster {

void require_no_cluster_change(Operation operation, const Client& api) {
  const auto is_open = [&](const char* name) {  // a kubelet may only ask during a rotation
    return blocks(name, operation) && api.look(system_config_map(name)) == Presence::present;
  };
  if (is_open(names::encryption))
    throw Error(
        "the encryption of Secrets is being changed: no control plane can join or change until "
        "that is complete",
        fmt::format("finish it on the existing control planes: kcluster encryption {}{}",
                    string_in(api.get(system_config_map(names::encryption)).value_or(Json()),
                              "/data/change"),
                    operation == Operation::join
                        ? "; for a join, then: kcluster join-command --control-plane (if a join "
                          "has already started, run kcluster reset on that node first)"
                        : ""));
  if (is_open(kRotationMap)) throw rotation_under_way();
}

Error rotation_under_way() {
  return Error("a CA rotation is under way",
               "finish it first; see `kcluster certs rotate-ca --status`");
}

void unshare_certificates(Client& api) {
  api.remove(std::string("/api/v1/namespaces/kube-system/secrets/") + names::kubeadm_certs);
}

}  // namespace kcluster
