#include <fmt/format.h>

#include <algorithm>

#include "phases/network/bridge.h"
#include "phases/network/cni.h"

namespace kcluster {
namespace {

Json texts(const std::vector<Cidr>& ranges) {
  auto list = Json::array();
  for (const auto& range : ranges) list.push_back(range.text());
  return list;
}

Json routes(const std::vector<PodRoute>& all) {
  auto list = Json::array();
  for (const auto& each : all)
    list.push_back({{"pods", each.pods.text()}, {"via", each.via.text()}});
  return list;
}

Json json_of(const BridgePlan& plan, const BridgeWork& work) {
  auto all = Json::array(), warnings = Json::array();
  for (const auto& each : work.routes)
    all.push_back(
        {{"node", each.node}, {"pods", each.route.pods.text()}, {"via", each.route.via.text()}});
  for (const auto& finding : work.findings)
    warnings.push_back(
        {{"name", finding.name}, {"what", finding.what}, {"remedy", finding.remedy}});
  return {{"node", plan.node},       {"pods", texts(work.pods)},       {"routes", all},
          {"set", routes(work.set)}, {"removed", routes(work.remove)}, {"warnings", warnings}};
}

std::string words_of(const BridgePlan& plan, const BridgeWork& work) {
  std::string words;
  for (const auto& range : work.pods)
    words += fmt::format("{:<20}  pods on {} (this node)\n", range.text(), plan.node);
  for (const auto& each : work.routes)
    words += fmt::format("{:<20}  pods on {}, via {}\n", each.route.pods.text(), each.node,
                         each.route.tunnel_mtu != 0 ? kTunnelInterface : each.route.via.text());
  return words + fmt::format("{} routes set, {} removed\n", work.set.size(), work.remove.size());
}

}  // namespace

Result bridge_result(const BridgePlan& plan, const BridgeWork& work) {
  return {"podNetwork", json_of(plan, work), words_of(plan, work)};
}

bool has_bridge_interface(const Facts& facts) {
  return std::ranges::count(facts.addresses, kBridgeInterface, &Facts::Address::interface) > 0;
}

Result left_of_bridge(const Facts& facts) {
  const bool there = has_bridge_interface(facts);
  const std::string command = fmt::format("ip link delete {}", kBridgeInterface);
  Json left = Json::array();
  if (there) left.push_back({{"interface", kBridgeInterface}, {"command", command}});
  return {
      "left", left,
      there
          ? fmt::format(
                "The bridge {} is kept because pods use it; to remove it once they are gone: {}\n",
                kBridgeInterface, command)
          : "Nothing of the bridge network is left on this node.\n"};
}

}  // namespace kcluster
