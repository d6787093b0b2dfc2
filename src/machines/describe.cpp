#include "machines/describe.h"

#include "base/error.h"
#include "observe/membership.h"
#include "observe/settings.h"
#include "phases/network/bridge.h"
#include "phases/network/virtual_ip.h"
#include "phases/reconfigure/cluster.h"
#include "phases/reconfigure/table.h"
#include "plan/machines/documents.h"

namespace kcluster {

std::string describe_own_cluster(Ports& ports) {
  const auto member = observe_membership(ports.files);
  if (!member.control_plane)
    throw Error("this node is not a control plane", "run the command on one", Exit::usage);
  const auto api = own_client(ports);
  Json machines{{"podNetwork", bridge_wanted(api) ? "bridge" : "none"}};
  if (const auto address = shared_virtual_ip(api); !address.empty())
    machines["endpoint"]["virtualIP"] = address;
  if (const auto user = ports.environment("SUDO_USER")) machines["ssh"]["user"] = *user;
  return describe_cluster(machines, cluster_nodes(api), observe_settings(api, member), member);
}

}  // namespace kcluster
