#include "phases/reset/left_behind.h"

#include <fmt/format.h>

#include <algorithm>
#include <future>

#include "base/attempt.h"
#include "base/text.h"
#include "phases/reset/clearing.h"

namespace kcluster {
namespace {

std::vector<Left> left_pods(const LeftPlan& plan, const ReadPorts& look) {
  if (plan.cri_socket.empty()) return {};
  const auto pods = attempt([&] { return look.cri(plan.cri_socket)->pods(); });
  if (!pods)
    return {{"possibly pods: the container runtime does not respond",
             "start it, then run kcluster reset again", true}};
  std::vector<Left> found;
  for (const auto& pod : *pods)
    found.push_back({fmt::format("pod {}/{}", pod.namespace_, pod.name), "crictl rmp -f " + pod.id,
                     pod.labels.contains("io.kubernetes.pod.uid")});
  return found;
}

std::vector<Left> left_node(const LeftPlan& plan, const ReadPorts&) {
  if (!plan.cluster_goes_on) return {};
  return {{"the cluster's Node object " + plan.node_name,
           "run on a control plane: kcluster node remove " + plan.node_name}};
}

// k/k cmd/kubeadm/app/util/users: made for rootless control planes
std::vector<Left> left_users(const LeftPlan&, const ReadPorts& look) {
  const auto users = look.files.read("/etc/passwd").value_or("");
  std::vector<Left> found;
  for (const char* name : {"kubeadm-etcd", "kubeadm-kas", "kubeadm-kcm", "kubeadm-ks"})
    if (("\n" + users).find(std::string("\n") + name + ":") != users.npos)
      found.push_back({std::string("user ") + name, std::string("userdel ") + name});
  return found;
}

// Its members are nobody's node, and other control planes may live on them.
std::vector<Left> left_etcd(const LeftPlan& plan, const ReadPorts&) {
  if (plan.external_etcd.empty()) return {};
  return {{"the cluster's data in the external etcd at " + plan.external_etcd,
           "if no control plane uses it any more: etcdctl --endpoints " + plan.external_etcd +
               " del --prefix /registry/"}};
}

// Routes come before the links that they go with, and rules before their ipsets.
constexpr LeftRow kRows[] = {
    {"mounts", left_mounts},
    {"pods", left_pods},
    {"files", left_files},
    {"network-state", left_network_state},
    {"kubeconfigs", left_kubeconfigs},
    {"registry-logins", left_logins},
    {"iptables", left_rules},
    {"ip6tables", left_rules_of_ipv6},
    {"nftables", left_tables},
    {"ipsets", left_ipsets},
    {"ipvs", left_balancing},
    {"routes", left_routes},
    {"links", left_links},
    {"users", left_users},
    {"node", left_node},
    {"external-etcd", left_etcd},
};

bool is_of_network(const Left& left) { return left.cleaning != Left::Cleaning::none; }

std::string words(const std::vector<Left>& all, const LeftPlan& plan) {
  if (all.empty()) return "Nothing of the cluster is left on this node.\n";
  std::string text = "Left on this node, with the command that removes it:\n\n";
  for (const auto& left : all) text += fmt::format("  {}\n      {}\n", left.what, left.command);
  if (!plan.clean_network && std::ranges::any_of(all, is_of_network))
    text += "\nTo remove all that belongs to the pod network: kcluster reset --clean-network\n";
  return text;
}

Json to_json(const std::vector<Left>& all) {
  Json list = Json::array();
  for (const auto& left : all)
    list.push_back({{"what", left.what}, {"command", left.command}, {"expected", !left.ours}});
  return list;
}

[[noreturn]] void refuse_end(const std::vector<Left>& all) {
  Error error("this node was not reset completely",
              "remove what is listed as [ERROR], then run the command again");
  for (const auto& left : all)
    error.findings.push_back({left.ours ? Finding::Weight::error : Finding::Weight::warning, "left",
                              "", left.what, left.command});
  throw error;
}

/// In the table's order; each row in a thread of its own, as some run programs.
std::vector<Left> find_all(const LeftPlan& plan, const ReadPorts& look) {
  std::vector<std::future<std::vector<Left>>> running;
  for (const auto& row : left_rows())
    running.push_back(std::async(std::launch::async, [&] { return row.find(plan, look); }));
  std::vector<Left> all;
  for (auto& each : running)
    for (auto& left : each.get()) all.push_back(std::move(left));
  return all;
}

/// The kernel lets go of an ipset a moment after the rules that used it were deleted.
void remove_unused_ipset(const std::string& name, System& system, const Clock& clock) {
  constexpr Seconds kRelease{3};
  clock.await("the ipset " + name + " to be unused", kRelease, [&]() -> std::optional<std::string> {
    system.remove_ipset(name);
    return std::nullopt;
  });
}

/// Calico mounts the machine's cgroup tree at /run/calico/cgroup. A file system that holds data is
/// the user's, and stays mounted.
void remove_network_files(const Path& path, Files& files, System& system) {
  for (const auto& mount : mounts_in(path, system.mounts()))
    if (mount.type == "cgroup2" || mount.type == "bpf") system.unmount(mount.point.string(), {});
  Clearing(system.mounts(), files).remove(path);
  if (const auto kept = mounts_in(path, system.mounts()); !kept.empty())
    throw Error(fmt::format("it stays, because {} is mounted at {}", kept.front().source,
                            kept.front().point.string()));
}

void remove_of_network(const Left& left, Files& files, System& system, const Clock& clock) {
  if (left.cleaning == Left::Cleaning::file) return remove_network_files(left.target, files, system);
  if (left.cleaning == Left::Cleaning::ipset) return remove_unused_ipset(left.target, system, clock);
  if (const auto outcome = system.run({"sh", "-c", left.command}); outcome.exit != 0)
    throw Error("`" + left.command + "`: " + std::string(trim(outcome.err)));
}

}  // namespace

std::span<const LeftRow> left_rows() { return kRows; }

void clean_network(const LeftPlan& plan, const ReadPorts& look, Files& files, System& system,
                   const Tell& sink) {
  for (const auto& left : find_all(plan, look)) {
    if (!is_of_network(left)) continue;
    if (const auto removed = attempt([&] { remove_of_network(left, files, system, look.clock); }))
      tell(sink, {Event::Kind::did, left.what, "removed"});
    else
      tell(sink, {Event::Kind::warning, left.what, removed.why});
  }
}

void tell_left(const LeftPlan& plan, const ReadPorts& look, Report& report) {
  auto all = find_all(plan, look);
  for (auto& left : all) left.ours = left.ours || (plan.clean_network && is_of_network(left));
  const bool ours = std::any_of(all.begin(), all.end(), [](const Left& left) { return left.ours; });
  if (ours && plan.judged) refuse_end(all);
  report.results.push_back({"left", to_json(all), words(all, plan)});
}

}  // namespace kcluster
