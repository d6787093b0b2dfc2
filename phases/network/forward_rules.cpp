#include "phases/network/forward_rules.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/text.h"
#include "diagnosis/network_remedies.h"
#include "status/leftovers.h"

namespace kcluster {
namespace {

constexpr const char* kComment = "kcluster-pod-network";

/// As `iptables -S` prints them; none if it is not installed.
std::vector<std::string> forward_chain(const std::string& tool, const System& system) {
  const auto listed = attempt([&] { return system.ask({tool, "-w", "5", "-S", "FORWARD"}); });
  return split(listed && listed->exit == 0 ? listed->out : "", '\n');
}

}  // namespace

void accept_pod_traffic(const std::vector<Cidr>& ranges, System& system, const Tell& sink) {
  for (const auto& range : ranges) {
    const auto tool = iptables_for(range.network.family);
    const auto chain = forward_chain(tool, system);
    if (std::ranges::count(chain, "-P FORWARD DROP") == 0) continue;
    for (const std::string side : {"-s ", "-d "}) {
      const auto rule =
          "-A FORWARD " + side + range.text() + " -m comment --comment " + kComment + " -j ACCEPT";
      if (std::ranges::count(chain, rule) > 0) continue;
      if (const auto added = system.run(split(tool + " -w 5 " + rule, ' ')); added.exit == 0)
        tell(sink, {Event::Kind::did, rule, "added the " + tool + " rule"});
      else
        tell(sink, {Event::Kind::warning, tool,
                    "cannot accept the traffic of pods: " + std::string(trim(added.err))});
    }
  }
}

void remove_pod_traffic_rules(System& system) { remove_firewall_rules(kComment, system); }

}  // namespace kcluster
