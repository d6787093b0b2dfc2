#include "phases/recovery/original_cluster.h"

#include <algorithm>
#include <set>

#include "base/host_port.h"
#include "kubernetes/api_balancer.h"
#include "plan/endpoint.h"
#include "plan/machines/differences.h"
#include "plan/machines/recovery.h"
#include "plan/pods/static_pod.h"
#include "status/responding.h"

namespace kcluster {

std::vector<std::string> original_urls(const Config& archived, const SnapshotContents& contents) {
  std::set<std::string> known;
  if (!archived.cluster.control_plane_endpoint.empty()) known.insert(control_plane_url(archived));
  known.erase(api_balancer::url);  // it leads to any cluster
  for (const auto& member : contents.members)
    for (const auto& url : member.peer_urls)
      known.insert("https://" + host_port(url_host(url), archived.init.local_api.bind_port));
  return {known.begin(), known.end()};
}

std::vector<std::string> responding_originals(const std::vector<std::string>& urls,
                                              const std::string& ca, Members& members) {
  auto found = responding_servers(urls, ca, members.here.http);
  if (!found.empty()) return found;
  return members.control_plane().responding(urls, ca);
}

// The original's kubelets would connect to a copy at one of its addresses, and trust it.
std::vector<Finding> rehearsal_faults(const std::vector<std::string>& urls,
                                      const StoredData& stored, const Members& members) {
  std::set<std::string> addresses;
  for (const auto& url : urls) addresses.insert(url_host(url));
  for (const auto& node : stored.nodes) addresses.insert(internal_address(node.second));
  const auto last = last_recovery(members.survey);
  std::vector<Finding> faults;
  for (const auto& machine : members.survey.machines) {
    const auto add = [&](const std::string& what, const std::string& remedy) {
      faults.push_back({Finding::Weight::error, machine.spec.name, "", what, remedy});
    };
    if (!machine.facts)
      add("it cannot be reached, so it may belong to the original cluster",
          "start it, or take it out of the file");
    else if (addresses.contains(machine.spec.address))
      add("the original cluster uses its address " + machine.spec.address,
          "list only spare machines in a rehearsal's file");
    else if (machine.is_member() && last && last->rehearsal != Rehearsal::none)
      add("it is in a cluster, and these machines have run a rehearsal before",
          "if the file lists only that copy, remove it: " + members.file.command("reset"));
    else if (machine.is_member())
      add("it is a node of the cluster at " + machine.facts->server,
          "list only spare machines in a rehearsal's file");
    else if (stored.nodes.contains(machine.spec.name))
      add("the original cluster has a node of this name, whose pods would start here",
          "give the machine another name in the file; it need not be its host name");
  }
  return faults;
}

}  // namespace kcluster
