#include "plan/pods/shutdown.h"

#include "kubernetes/control_plane.h"
#include "plan/pods/args.h"

namespace kcluster {

std::vector<Arg> graceful_shutdown_args() {
  return {{flag_names::shutdown_delay, "3s"}, {flag_names::watch_grace, "2s"}};
}

std::vector<Arg> shutdown_args_of(const ClusterConfiguration& cluster) {
  std::vector<Arg> found;
  for (const auto& arg : graceful_shutdown_args())
    if (const auto value = last_value(cluster.api_server.extra_args, arg.name))
      found.push_back({arg.name, *value});
  return found;
}

void add_graceful_shutdown(ClusterConfiguration& cluster) {
  auto& args = cluster.api_server.extra_args;
  for (auto& arg : graceful_shutdown_args())
    if (!last_value(args, arg.name)) args.push_back(std::move(arg));
}

}  // namespace kcluster
