#include "phases/network/tunnel_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <mutex>

#include "host/await.h"
#include "phases/network/agent_calls.h"
#include "plan/machines/few_names.h"

namespace kcluster {
namespace {

constexpr int kTunnelProbeRounds = 5;  // datagrams get lost
constexpr Millis kTunnelProbeTravel{300};

class TunnelCheck {
 public:
  TunnelCheck(const Survey& survey, unsigned port, Fleet& fleet)
      : survey_(survey), port_(port), fleet_(fleet) {}

  std::vector<Finding> run(const Clock& clock) {
    fleet_.each([this](const MachineSpec& spec, Remote& remote) { listen(spec, remote); });
    fleet_.refuse_if_unfit();
    for (int round = 0; round < kTunnelProbeRounds && !unheard_.empty(); ++round) {
      std::vector<std::string> targets;
      for (const auto& entry : unheard_)
        targets.push_back(survey_.machine(entry.first).spec.address);
      fleet_.each([&](const MachineSpec& spec, Remote& remote) {
        remote.call(agent::send_udp, {spec.address, targets, port_});
      });
      pause(clock, kTunnelProbeTravel);
      fleet_.each([this](const MachineSpec& spec, Remote& remote) { collect(spec, remote); });
    }
    fleet_.each([](const MachineSpec&, Remote& remote) { remote.call(agent::stop_listening); });
    std::vector<Finding> faults;
    for (const auto& [name, senders] : unheard_)
      faults.push_back(
          {Finding::Weight::error, name, "",
           fmt::format("its UDP port {} receives nothing from {}, so the pod network's tunnel "
                       "would not work",
                       port_, few_names(senders)),
           "open that port in the firewalls between them, which must not translate their "
           "addresses, or choose another one: `podNetwork: vxlan:PORT`"});
    return faults;
  }

 private:
  void listen(const MachineSpec& spec, Remote& remote) {
    if (!remote.call(agent::listen_for_tunnel, {spec.address, port_})) return;
    std::vector<std::string> others;
    for (const auto& machine : survey_.machines)
      if (machine.facts && machine.spec.name != spec.name) others.push_back(machine.spec.name);
    const std::lock_guard held(lock_);
    if (!others.empty()) unheard_[spec.name] = others;
  }

  void collect(const MachineSpec& spec, Remote& remote) {
    const auto heard = remote.call(agent::udp_senders);
    const std::lock_guard held(lock_);
    const auto waiting = unheard_.find(spec.name);
    if (waiting == unheard_.end()) return;
    std::erase_if(waiting->second, [&](const std::string& name) {
      return heard.contains(survey_.machine(name).spec.address);
    });
    if (waiting->second.empty()) unheard_.erase(waiting);
  }

  const Survey& survey_;
  unsigned port_;
  Fleet& fleet_;
  std::mutex lock_;
  std::map<std::string, std::vector<std::string>> unheard_;  ///< by receiver
};

}  // namespace

void check_tunnel_port(const MachinesFile& file, const Survey& survey, const Clock& clock,
                       Fleet& fleet) {
  if (const auto port = file.pod_network.vxlan_port; port != 0 && !file.ignores("TunnelPort"))
    fleet.refuse_if_unfit(TunnelCheck(survey, port, fleet).run(clock));
}

}  // namespace kcluster
