#include "plan/machines/implied_settings.h"

#include "base/json_in.h"
#include "config/print.h"
#include "plan/hardening.h"

namespace kcluster {

namespace {

void set_kubelet_key(const std::string& key, const Json& value, MachinesFile& file) {
  file.config.kubelet[key] = value;
  file.config.kubelet_given = true;
  file.documents["KubeletConfiguration"].update({{"apiVersion", "kubelet.config.k8s.io/v1beta1"},
                                                 {"kind", "KubeletConfiguration"},
                                                 {key, value}});
}

void write_hardened_profile(MachinesFile& file) {
  const auto plain_kubelet = file.config.kubelet;
  for (const auto& sentence : harden(file.config))
    file.warnings.push_back({Finding::Weight::warning, "profile", "", sentence, ""});
  const auto hardened = cluster_configuration_json(file.config.cluster);
  for (const auto* list :
       {"/apiServer/extraArgs", "/apiServer/extraVolumes", "/controllerManager/extraArgs",
        "/scheduler/extraArgs", "/etcd/local/extraArgs"})
    if (const auto& items = value_in(hardened, list); !items.empty())
      file.documents["ClusterConfiguration"][Json::json_pointer(list)] = items;
  const auto kubelet = file.config.kubelet;
  for (const auto& each : kubelet.items())
    if (value_in(plain_kubelet, "/" + each.key()) != each.value())
      set_kubelet_key(each.key(), each.value(), file);
}

void request_serving_certificates(MachinesFile& file) {
  if (!string_in(file.config.kubelet, "/tlsCertFile").empty() ||
      value_in(file.config.kubelet, "/serverTLSBootstrap") == false)
    file.warnings.push_back(
        {Finding::Weight::warning, "addons", "",
         "metrics-server only reads kubelets whose certificate the cluster's CA "
         "has signed, but the KubeletConfiguration chooses another",
         "remove serverTLSBootstrap and tlsCertFile there"});
  else
    set_kubelet_key("serverTLSBootstrap", true, file);
}

}  // namespace

void add_implied_settings(MachinesFile& file) {
  if (file.is_hardened) write_hardened_profile(file);
  if (file.addon_by_name("metrics-server") != nullptr) request_serving_certificates(file);
}

bool needs_approval_timer(const MachinesFile& file) {
  return (file.is_hardened || file.addon_by_name("metrics-server") != nullptr) &&
         value_in(file.config.kubelet, "/serverTLSBootstrap") == true;
}

}  // namespace kcluster
