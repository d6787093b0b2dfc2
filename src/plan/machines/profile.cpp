#include "plan/machines/profile.h"

#include "base/json_in.h"
#include "config/print.h"
#include "plan/hardening.h"

namespace kcluster {

void apply_profile(MachinesFile& file) {
  if (!file.is_hardened) return;
  const auto plain_kubelet = file.config.kubelet;
  for (const auto& sentence : harden(file.config))
    file.warnings.push_back({Finding::Weight::warning, "profile", "", sentence, ""});
  const auto hardened = cluster_configuration_json(file.config.cluster);
  for (const auto* list :
       {"/apiServer/extraArgs", "/apiServer/extraVolumes", "/controllerManager/extraArgs",
        "/scheduler/extraArgs", "/etcd/local/extraArgs"})
    if (const auto& items = value_in(hardened, list); !items.empty())
      file.documents["ClusterConfiguration"][Json::json_pointer(list)] = items;
  auto& kubelet = file.documents["KubeletConfiguration"];
  kubelet["apiVersion"] = "kubelet.config.k8s.io/v1beta1";
  kubelet["kind"] = "KubeletConfiguration";
  for (const auto& each : file.config.kubelet.items())
    if (value_in(plain_kubelet, "/" + each.key()) != each.value())
      kubelet[each.key()] = each.value();
}

bool needs_approval_timer(const MachinesFile& file) {
  return file.is_hardened && value_in(file.config.kubelet, "/serverTLSBootstrap") == true;
}

}  // namespace kcluster
