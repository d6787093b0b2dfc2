#include "status/api_balancer.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/parallel.h"
#include "base/text.h"
#include "base/timed_out.h"
#include "kube/kubeconfig.h"
#include "kubernetes/api_balancer.h"
#include "kubernetes/paths.h"
#include "status/responding.h"

namespace kcluster {
namespace {

constexpr const char* kInstallBalancer =
    "with the address of a control plane: `kcluster api-balancer install ADDRESS`";

Finding balancer_finding(const std::string& what, const std::string& remedy) {
  return {Finding::Weight::error, "API balancer", "", what, remedy};
}

/// After none has responded to the quick probe. It waits until the kernel has given up on a
/// neighbour that is off, which then is a verdict; a timeout still is none.
std::optional<Finding> judge_silent_servers(const std::vector<std::string>& servers,
                                            const std::string& authorities, const Dial& dial) {
  constexpr Millis kSecondProbe{5000};
  std::vector<TimedAttempt<int>> probes(servers.size());
  in_parallel(servers.size(), servers.size(), [&](std::size_t i) {
    Endpoint server{"https://" + servers[i], authorities};
    server.timeout = kSecondProbe;
    probes[i] = attempt_in_time([&]() -> int { return dial(server)->get("/livez").status; });
  });
  if (std::ranges::any_of(probes, [](const auto& each) { return each.value.has_value(); }))
    return std::nullopt;
  const auto remedy =
      std::string("run `kcluster doctor` there; if all were replaced or have moved, ") +
      kInstallBalancer;
  if (std::ranges::none_of(probes, [](const auto& each) { return each.late; }))
    return balancer_finding(
        "none of the API servers that this node's balancer knows responds: " + join(servers, ", "),
        remedy);
  return Finding{Finding::Weight::warning, "API balancer", "",
                 "the API servers that this node's balancer knows did not respond in time: " +
                     join(servers, ", "),
                 "they may only be busy; if this persists, " + remedy};
}

std::optional<Finding> find_balancer_fault(const ReadPorts& ports) {
  // A control plane's kubelet uses its own API server.
  const bool control_plane = ports.files.look(paths::controller_manager_conf).has_value();
  const auto own =
      read_kubeconfig(control_plane ? paths::admin_conf : paths::kubelet_conf, ports.files);
  if (own.server != api_balancer::url) return std::nullopt;
  const auto servers = balanced_servers(ports.files);
  if (servers.empty() && ports.system.port_free(api_balancer::port, api_balancer::host))
    return balancer_finding(
        fmt::format("the cluster's endpoint is {}, but this node has no API balancer there",
                    api_balancer::endpoint),
        kInstallBalancer);
  if (servers.empty()) return std::nullopt;
  if (!ports.system.active(api_balancer::unit))
    return balancer_finding(
        "this node's API balancer is not running",
        fmt::format("start it, and if that fails see its journal: `systemctl enable --now {}`",
                    api_balancer::unit));
  if (control_plane || any_server_responds(servers, own.authorities, ports.http))
    return std::nullopt;
  return judge_silent_servers(servers, own.authorities, ports.http);
}

}  // namespace

Path api_balancer_state_path() { return Path(paths::state) / "api-balancer.json"; }

std::vector<std::string> balanced_servers(const Files& files) {
  const auto state = parse_json(files.read(api_balancer_state_path()).value_or(""));
  std::vector<std::string> servers;
  for (const auto& each : list_in(state, "/servers")) servers.push_back(string_in(each, ""));
  return servers;
}

Result api_balancer_result(const std::vector<std::string>& servers) {
  return {"apiBalancer",
          {{"endpoint", api_balancer::endpoint}, {"servers", servers}},
          fmt::format("API balancer {}: {}\n", api_balancer::endpoint, join(servers, ", "))};
}

bool any_server_responds(const std::vector<std::string>& servers, const std::string& authorities,
                         const Dial& dial) {
  std::vector<std::string> urls;
  for (const auto& server : servers) urls.push_back("https://" + server);
  return !responding_servers(urls, authorities, dial).empty();
}

// Only root may read the files.
std::optional<Finding> api_balancer_fault(const ReadPorts& ports) {
  return attempt([&] { return find_balancer_fault(ports); }).value.value_or(std::nullopt);
}

}  // namespace kcluster
