#include "phases/init/choose_network.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kube/node_network.h"
#include "kubernetes/paths.h"
#include "node/reach.h"
#include "observe/node.h"
#include "observe/stored_configuration.h"
#include "phases/network/named_network.h"
#include "phases/network/read_manifests.h"

namespace kcluster {
namespace {

std::optional<Subnets> stored_pod_subnet(const Ports& ports) {
  const auto read = [&] {
    const Client api(ports.http(endpoint(read_kubeconfig(paths::admin_conf, ports.files))),
                     {&ports.clock, api_patience});
    return stored_configuration(api).networking.pod_subnet;
  };
  return attempt(read).value;
}

/// The version is not settled yet. Without one, or with a label, it will be the kubelet's.
unsigned expected_minor(const Config& wishes, const System& system) {
  auto version = wishes.cluster.kubernetes_version.value();
  if (!version) version = Version::parse(kubelet_version(system).value_or(""));
  return version ? version->minor : newest_known_version().minor;
}

/// Only the phase that runs alone can meet a cluster that has a network already.
std::optional<Client> cluster_met_by(const std::string& phase, const InitOptions& options,
                                     const Ports& ports) {
  const auto& given = options.phase.kubeconfig;
  const Path kubeconfig = given.empty() ? Path(paths::admin_conf) : Path(absolute(given));
  if (phase != "pod-network" || !ports.files.look(kubeconfig)) return std::nullopt;
  return Client(ports.http(endpoint(read_kubeconfig(kubeconfig, ports.files))),
                {&ports.clock, api_patience});
}

PodNetworkChoice pod_network_choice(const InitOptions& options, const Files& files) {
  std::vector<std::string> words;
  for (const auto& value : options.pod_network) {
    if (value.find(',') != std::string::npos && !files.look(absolute(value)))
      std::ranges::copy(split(value, ','), std::back_inserter(words));
    else
      words.push_back(value);
  }
  auto choice = parse_pod_network(words, absolute("."));
  if (!options.network_policies.empty()) {
    if (choice.kind != PodNetworkChoice::Kind::bridge)
      throw Error("--network-policies is only for the pod networks bridge and vxlan",
                  "add --pod-network with the one that the cluster has or is to get", Exit::usage);
    choice.network_policies = options.network_policies == "true";
  }
  if (options.tunnel_offload.empty()) return choice;
  if (choice.vxlan_port == 0)
    throw Error("--tunnel-checksum-offload is only for the pod network vxlan",
                "add --pod-network vxlan, with its port if the cluster has another one than 4789",
                Exit::usage);
  choice.tunnel_offload = options.tunnel_offload == "true";
  return choice;
}

}  // namespace

PodNetwork chosen_pod_network(const InitOptions& options, const Config& wishes,
                              const std::string& phase, const Ports& ports) {
  auto network = read_pod_network(pod_network_choice(options, ports.files), ports);
  const auto api = network.choice.kind == PodNetworkChoice::Kind::none
                       ? std::nullopt
                       : cluster_met_by(phase, options, ports);
  if (api) refuse_second_network(network, *api);
  if (network.choice.named.empty()) return network;
  const auto minor = expected_minor(wishes, ports.system);
  choose_release(network, api ? running_network(*api) : std::nullopt, minor);
  if (network.release && network.choice.named == "calico" &&
      lacks_x86_64_v2(ports.files.read("/proc/cpuinfo").value_or("")))
    refuse_old_processor(Version::parse(network.release->version));
  download_release(network, minor, ports);
  const auto* release = network.release;
  tell(ports.tell, {Event::Kind::notice, "pod network",
                    release ? fmt::format("using {} {}", release->title, release->version)
                            : "the cluster already runs " + network.choice.names().front() +
                                  ", which stays as it is"});
  return network;
}

PodNetwork fit_pod_network(PodNetwork network, Config& wanted, const std::string& phase,
                           const Ports& observed) {
  if (network.manifests.empty()) return network;
  auto& pod_subnet = wanted.cluster.networking.pod_subnet;
  const auto stored = phase == "pod-network" ? stored_pod_subnet(observed) : std::nullopt;
  const auto fitted = fit_ranges(network, stored.value_or(pod_subnet),
                                 stored ? PodSubnetIs::fixed : PodSubnetIs::open,
                                 machine_networks(observed.system.facts()));
  pod_subnet = fitted.pod_subnet;
  for (const auto& notice : fitted.notices)
    tell(observed.tell, {Event::Kind::notice, "pod network", notice});
  return network;
}

Json journaled_pod_network(const PodNetworkChoice& choice) {
  const auto names = choice.names();
  return names.size() == 1 ? Json(names.front()) : Json(names);
}

void allow_other_manifests(Journal& journal, const PodNetworkChoice& choice) {
  const auto begun = string_in(journal.wishes, "/podNetwork");
  if (!journal.finished && choice.kind != PodNetworkChoice::Kind::bridge && begun != "bridge" &&
      !begun.starts_with("vxlan"))
    journal.wishes["podNetwork"] = journaled_pod_network(choice);
}

}  // namespace kcluster
