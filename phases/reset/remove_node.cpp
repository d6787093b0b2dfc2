#include "phases/reset/remove_node.h"

#include <algorithm>

#include "base/yaml.h"
#include "node/etcd/members.h"

namespace kcluster {
namespace {

constexpr const char* kConfig = "/api/v1/namespaces/kube-system/configmaps/kubeadm-config";
const Json::json_pointer kStatus("/data/ClusterStatus");

}  // namespace

bool remove_etcd_member(const NodeRemovePlan& plan, Etcd& etcd, const Clock& clock,
                        Report& report) {
  const auto members = etcd.members(Etcd::Reading::linearizable);
  const auto* member = plan.member.find(members);
  if (member == nullptr) return false;
  remove_member(member_id_text(member->id),
                plan.allow_quorum_loss ? QuorumLoss::allowed : QuorumLoss::refused, etcd, clock,
                report);
  return true;
}

void forget_cluster_status(const std::string& node, Client& api) {
  const auto live = api.get(kConfig);
  if (!live || !live->contains(kStatus)) return;
  api.change(kConfig, [&](Json& map) {
    auto documents = read_yaml(map.at(kStatus).get<std::string>(), "kubeadm-config ClusterStatus");
    if (documents.size() != 1 || !documents[0].root.contains("apiEndpoints")) return;
    auto& endpoints = documents[0].root["apiEndpoints"];
    if (endpoints.is_object() && endpoints.erase(node) > 0)
      map[kStatus] = write_yaml(documents[0].root);
  });
}

bool delete_node(const std::string& node, Client& api) {
  return api.remove("/api/v1/nodes/" + node);
}

}  // namespace kcluster
