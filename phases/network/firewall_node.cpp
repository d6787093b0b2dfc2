#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/text.h"
#include "diagnosis/network_remedies.h"
#include "kubernetes/firewall.h"
#include "kubernetes/paths.h"
#include "kubernetes/pod_networks.h"
#include "manifest/template.h"
#include "node/timer_unit.h"
#include "phases/network/bridge.h"
#include "phases/network/firewall.h"
#include "status/leftovers.h"

namespace kcluster {
namespace {

constexpr const char* kGuardComment = "kcluster-firewall-guard";

/// The table mangle sees a forwarded packet after kube-router has marked it as accepted, and before
/// it is masqueraded. kube-router accepts ICMP, and what comes from the node, without a mark.
std::string guard_service(const std::vector<Cidr>& ranges) {
  std::vector<std::string> commands;
  for (const auto& range : ranges)
    for (const auto* side : {"-s", "-d"})
      commands.push_back(fmt::format(
          "ExecStart={} -w -t mangle -A POSTROUTING {} {} ! -p {} -m conntrack --ctstate NEW "
          "-m mark ! --mark 0x20000/0x20000 -m addrtype ! --src-type LOCAL "
          "-m comment --comment {} -j DROP",
          iptables_for(range.network.family), side, range.text(),
          range.network.family == Ip::Family::v4 ? "icmp" : "ipv6-icmp", kGuardComment));
  return fill_plain("firewall-guard.service", {{"commands", join(commands, "\n")}});
}

bool is_firewall_running(const Files& files) {
  const auto is_it = [&](const std::string& pid) {
    return pid.find_first_not_of("0123456789") == std::string::npos &&
           attempt([&] { return files.read(Path("/proc") / pid / "comm").value_or(""); }).value ==
               "kube-router\n";
  };
  return std::ranges::any_of(files.list("/proc").value_or(std::vector<std::string>()), is_it);
}

/// For `iptables-restore --noflush`, from what `iptables -S` prints; "": there is nothing to
/// remove.
std::string removal_of_chains(const std::string& listed) {
  std::string flushes, jumps, deletions;
  for (const auto& line : split(listed, '\n')) {
    const auto words = split(line, ' ');
    if (words.size() < 2) continue;
    if (words[0] == "-N" && firewall::is_chain(words[1])) {
      flushes += "-F " + words[1] + "\n";
      deletions += "-X " + words[1] + "\n";
    }
    if (words[0] == "-A" && !firewall::is_chain(words[1]) && firewall::is_chain(words.back()))
      jumps += "-D" + line.substr(2) + "\n";
  }
  return flushes.empty() ? "" : "*filter\n" + jumps + flushes + deletions + "COMMIT\n";
}

/// In one transaction, since a part of the rules would reject the traffic of running pods.
bool remove_chains(const std::string& tool, System& system, const Tell& sink) {
  const auto listed = attempt([&] { return system.ask({tool, "-w", "5", "-S"}); });
  const auto removal = removal_of_chains(listed ? listed->out : "");
  if (removal.empty()) return true;
  const auto outcome =
      system.run({"sh", "-c", R"(printf %s "$1" | "$0"-restore -w 5 --noflush)", tool, removal});
  if (outcome.exit == 0)
    tell(sink, {Event::Kind::did, tool, "removed the firewall's chains from"});
  else
    tell(sink, {Event::Kind::warning, tool,
                "cannot remove the firewall's chains: " + std::string(trim(outcome.err))});
  return outcome.exit == 0;
}

/// Returns whether all are gone. The kernel releases an ipset a moment after its rules.
bool remove_rules(System& system, const Tell& sink) {
  bool is_done = remove_firewall_rules(kGuardComment, system);
  for (const auto* tool : {"iptables", "ip6tables"})
    if (!remove_chains(tool, system, sink)) is_done = false;
  const auto sets = attempt([&] { return system.ipsets(); });
  for (const auto& set : sets.value.value_or(std::vector<std::string>()))
    if (firewall::is_ipset(set) && !attempt([&] { system.remove_ipset(set); })) is_done = false;
  return is_done;
}

void remove_guard_unit(Files& files, System& system) {
  files.remove(cni::seen_to_enforce);
  remove_service(firewall::guard_unit, files, system);
}

}  // namespace

void guard_pods(const std::vector<Cidr>& ranges, Files& files, System& system, const Tell& sink) {
  const bool may_run_pods = files.look(paths::cni_config) && has_bridge_interface(system.facts());
  const bool has_changed = files.write(firewall::guard_path, guard_service(ranges), {0644});
  if (!has_changed && may_run_pods && system.unit_file_state(firewall::guard_unit) != "disabled")
    return;
  if (!system.unit_file_state("kubelet.service")) return;
  const bool is_active = system.active(firewall::guard_unit);
  if (has_changed) system.unit(firewall::guard_unit, UnitAction::reload);
  if (system.unit_file_state(firewall::guard_unit) != "enabled")
    system.unit(firewall::guard_unit, UnitAction::enable);
  if (is_active ? !has_changed : may_run_pods) return;
  remove_firewall_rules(kGuardComment, system);
  if (const auto started = attempt([&] { system.unit(firewall::guard_unit, UnitAction::restart); });
      !started)
    tell(sink, {Event::Kind::warning, firewall::guard_unit,
                "pods are open until the firewall runs on this node: " + started.why});
}

void remove_stopped_firewall(Files& files, System& system, const Tell& sink) {
  if (files.look(firewall::guard_path) && !is_firewall_running(files) && remove_rules(system, sink))
    remove_guard_unit(files, system);
}

void remove_firewall(Files& files, System& system, const Tell& sink) {
  if (!files.look(firewall::guard_path)) return;
  remove_rules(system, sink);
  remove_guard_unit(files, system);
}

}  // namespace kcluster
