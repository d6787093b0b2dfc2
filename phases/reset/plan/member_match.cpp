#include "phases/reset/plan/member_match.h"

#include "base/json_in.h"
#include "kubernetes/nodes.h"
#include "kubernetes/readiness.h"
#include "plan/pods/etcd.h"

namespace kcluster {
namespace {

std::set<std::string> peer_urls_of(const Json& node) {
  std::set<std::string> urls;
  for (const auto& each : list_in(node, "/status/addresses"))
    if (const auto address = string_in(each, "/address"); string_in(each, "/type") != "Hostname")
      urls.insert(etcd_peer_url(address));
  return urls;
}

}  // namespace

MemberMatch::MemberMatch(std::string node, const std::vector<Json>& nodes)
    : node_(std::move(node)) {
  bool is_worker = false;
  std::set<std::string> running;
  for (const auto& each : nodes) {
    const auto name = string_in(each, "/metadata/name");
    if (name != node_) {
      other_nodes_.insert(name);
      if (is_control_plane_node(each) && readiness(each).ready) running.merge(peer_urls_of(each));
    } else if (is_control_plane_node(each)) {
      own_urls_ = peer_urls_of(each);
    } else {
      is_worker = true;  // or a control plane whose join ended before it got its label
    }
  }
  std::erase_if(own_urls_, [&](const std::string& url) { return running.contains(url); });
  if (is_worker) foreign_urls_ = running;
}

}  // namespace kcluster
