#include "plan/cluster.h"

#include "base/error.h"
#include "base/yaml.h"
#include "config/migrate.h"
#include "config/print.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/names.h"
#include "kubernetes/paths.h"
#include "kubernetes/traits.h"
#include "plan/encryption.h"
#include "plan/images.h"
#include "plan/pods/args.h"
#include "plan/pods/static_pod.h"
#include "base/host_port.h"

namespace kcluster {
namespace {

std::vector<SharedFile> etcd_files(const ClusterConfiguration& cluster) {
  const auto& folder = cluster.certificates_dir;
  if (!cluster.external_etcd)
    return {{"etcd-ca.crt", folder + "/etcd/ca.crt"}, {"etcd-ca.key", folder + "/etcd/ca.key"}};
  const auto& etcd = *cluster.external_etcd;
  return {{"external-etcd-ca.crt", etcd.ca_file},
          {"external-etcd.crt", etcd.cert_file},
          {"external-etcd.key", etcd.key_file}};
}

}  // namespace

void require_node_ranges(const ClusterConfiguration& cluster) {
  if (cluster.networking.pod_subnet.empty())
    throw Error(
        "the built-in pod network needs a pod subnet, and none is configured",
        "add --pod-network-cidr 10.244.0.0/16 (networking.podSubnet), or choose another network",
        Exit::usage);
  if (last_value(cluster.controller_manager.extra_args, "allocate-node-cidrs") == "false")
    throw Error(
        "the built-in pod network needs a pod subnet for each node, but the controller manager is "
        "configured not to assign any",
        "remove allocate-node-cidrs from controllerManager.extraArgs", Exit::usage);
  // The controller manager gives no node a part of the service subnet.
  const auto& networking = cluster.networking;
  for (const auto& pods : networking.pod_subnet.value().value_or(std::vector<Cidr>{}))
    for (const auto& services : networking.service_subnet.value().value_or(std::vector<Cidr>{}))
      if (services.prefix <= pods.prefix && services.contains(pods.network))
        throw Error("the built-in pod network has no addresses: the pod subnet " + pods.text() +
                        " lies within the service subnet " + services.text(),
                    "choose subnets that do not overlap, such as 10.244.0.0/16 and 10.96.0.0/12",
                    Exit::usage);
}

ApiPlan plan_api(const Config& settled) {
  const auto& local = settled.init.local_api;
  return {paths::admin_conf, paths::super_admin_conf,
          "https://" + host_port(local.advertise_address, local.bind_port),
          settled.init.timeouts.kubernetes_api_call};
}

UploadConfigPlan plan_upload_config(const Config& settled) {
  return {write_yaml(stored_cluster(cluster_configuration_json(settled.cluster))),
          write_yaml(settled.kubelet), !settled.kubelet_given};
}

UploadCertsPlan plan_upload_certs(const Config& settled) {
  UploadCertsPlan plan{etcd_files(settled.cluster)};
  for (const auto* name : kSharedKeyFiles)
    plan.files.push_back({name, settled.cluster.certificates_dir + "/" + name});
  if (secrets_are_encrypted(settled.cluster))
    plan.files.push_back({names::shared_encryption_config, paths::encryption_config});
  return plan;
}

MarkControlPlanePlan plan_mark_control_plane(const Config& settled) {
  const std::vector<Taint> usual{{names::control_plane_label, "", "NoSchedule"}};
  const auto& cluster = settled.cluster;
  const bool annotated =
      does(cluster.kubernetes_version, Trait::socket_annotated) &&
      !gate_enabled(cluster.feature_gates, kLocalSocketGate, cluster.kubernetes_version);
  return {settled.init.node.name, settled.init.node.taints.value_or(usual),
          annotated ? settled.init.node.cri_socket : "", settled.init.timeouts.kubernetes_api_call};
}

BootstrapTokenPlan plan_bootstrap_token(const Config& settled) {
  return {settled.init.bootstrap_tokens};
}

WaitPlan plan_wait_control_plane(const Config& settled) {
  const auto& init = settled.init;
  return {init.local_api.advertise_address, init.local_api.bind_port,
          init.timeouts.kubelet_health_check, init.timeouts.control_plane_component_health_check};
}

PodNetworkPlan plan_pod_network(const Config& settled, const PodNetwork& wanted,
                                const std::string& program) {
  const auto& init = settled.init;
  PodNetworkPlan plan{wanted.choice.kind, wanted.manifests};
  plan.pod_subnet = settled.cluster.networking.pod_subnet.text();
  if (plan.kind == PodNetworkPlan::Kind::manifest) {
    plan.limit =
        init.dry_run ? Duration::zero() : init.timeouts.control_plane_component_health_check;
    plan.node = init.node.name;
    if (!wanted.moves_from.empty()) plan.moves_to = wanted.release;
    plan.image = pause_image(settled.cluster);
  }
  if (plan.kind != PodNetworkPlan::Kind::bridge) return plan;
  require_node_ranges(settled.cluster);
  plan.vxlan_port = wanted.choice.vxlan_port;
  plan.tunnel_offload = wanted.choice.tunnel_offload;
  plan.firewall = {.chosen = wanted.choice.network_policies,
                   .service_subnet = settled.cluster.networking.service_subnet.text(),
                   .cri_socket = init.node.cri_socket,
                   .may_pull = init.node.image_pull_policy != "Never",
                   .is_dry_run = init.dry_run};
  plan.bridge = {init.node.name, program, init.timeouts.kubernetes_api_call};
  return plan;
}

}  // namespace kcluster
