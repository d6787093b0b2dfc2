#include "phases/init/together.h"

#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "phases/init/table.h"

namespace kcluster {

InitialControlPlanes initial_control_planes(const Journal& init) {
  InitialControlPlanes all;
  for (const auto& each : list_in(init.wishes, std::string("/") + kInitialControlPlanesWish))
    all.push_back(string_in(each, ""));
  return all;
}

std::vector<InitialMember> initial_members(const InitialControlPlanes& all, const Config& settled) {
  const auto own = settled.init.node.name + "=" + settled.init.local_api.advertise_address;
  if (std::ranges::count(all, own) == 0)
    throw Error("this node, " + own + ", is not among the cluster's initial control planes",
                "restore its name and address, or reset all machines to start over", Exit::usage);
  std::vector<InitialMember> members;
  for (const auto& each : all) {
    const auto equals = each.find('=');
    members.push_back({each.substr(0, equals), etcd_peer_url(each.substr(equals + 1))});
  }
  return members;
}

bool joins_later(const InitialControlPlanes& all, const std::string& node) {
  return !all.empty() && !all.front().starts_with(node + "=");
}

std::vector<std::string> phases_left_to_first() {
  std::vector<std::string> names{"virtual-ip", "kubeconfig/super-admin"};
  const auto table = init_table();
  const auto last = std::ranges::find(table, "wait-control-plane", &Phase<InitPlan>::name);
  for (const auto& phase : std::span(last + 1, table.end()))
    if (phase.name != "kubelet-finalize") names.emplace_back(phase.name);
  return names;
}

bool awaits_join(const Files& files) {
  const auto init = read_journal(files);
  return init && !init->finished &&
         joins_later(initial_control_planes(*init), string_in(init->wishes, "/node/name"));
}

}  // namespace kcluster
