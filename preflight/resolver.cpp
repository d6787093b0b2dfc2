#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/shell.h"
#include "base/text.h"
#include "preflight/checks.h"

namespace kcluster {
namespace {

constexpr const char* kResolvedConf = "/run/systemd/resolve/resolv.conf";

/// The file from which the kubelet takes the name servers of CoreDNS; "": none.
std::string pods_resolv_conf(const CheckPlan& plan, const System& system) {
  if (plan.resolv_conf && *plan.resolv_conf != kResolvedConf) return *plan.resolv_conf;
  const auto resolved = attempt([&] { return system.active("systemd-resolved"); });
  return resolved.value.value_or(false) ? kResolvedConf : "/etc/resolv.conf";
}

std::vector<Ip> name_servers(std::string text) {
  constexpr std::string_view kKeyword = "nameserver ";
  std::ranges::replace(text, '\t', ' ');
  std::vector<Ip> servers;
  for (const auto& line : split(text, '\n')) {
    if (!trim(line).starts_with(kKeyword)) continue;
    const auto rest = trim(trim(line).substr(kKeyword.size()));
    if (const auto ip = parse_ip(std::string(rest.substr(0, rest.find_first_of(" %#;")))))
      servers.push_back(*ip);
  }
  return servers;
}

/// The node itself refuses each query at once, so names outside the cluster fail without a wait.
std::string add_name_server(const std::string& path, const std::string& own_address) {
  const auto command =
      path == kResolvedConf
          ? fmt::format(
                "mkdir -p /etc/systemd/resolved.conf.d && printf '[Resolve]\\nDNS={}\\n' > "
                "/etc/systemd/resolved.conf.d/kubernetes.conf && systemctl restart "
                "systemd-resolved",
                own_address)
          : fmt::format("printf '\\nnameserver {}\\n' >> {}", own_address, shell_word(path));
  return "add your network's name server; if it has none, this node's address will do: `" +
         command + "`";
}

}  // namespace

Findings check_name_server(const CheckPlan& plan, const ReadPorts& look) {
  const auto path = pods_resolv_conf(plan, look.system);
  if (path.empty()) return {};
  const auto text = look.files.read(path);
  const auto servers = name_servers(text.value_or(""));
  const auto weight =
      plan.installs_dns && !plan.ranges_in_use ? Finding::Weight::error : Finding::Weight::warning;
  const auto own = !plan.advertise_address.empty() ? plan.advertise_address
                   : plan.addresses.empty()        ? "ADDRESS"
                                                   : plan.addresses.front();
  if (servers.empty())
    return {finding(text ? weight : Finding::Weight::error, "NameServer",
                    text ? path + " has no name server, so CoreDNS cannot start on this node"
                         : path + " does not exist, so no pod can start on this node",
                    add_name_server(path, own))};
  if (std::ranges::none_of(servers, &Ip::loopback)) return {};
  return {finding(std::ranges::all_of(servers, &Ip::loopback) ? weight : Finding::Weight::warning,
                  "NameServer",
                  path + " names a server on loopback, where CoreDNS would query itself and stop",
                  "write your network's name servers into another file, and set its path as "
                  "resolvConf in the KubeletConfiguration")};
}

}  // namespace kcluster
