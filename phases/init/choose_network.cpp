#include "phases/init/choose_network.h"

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kube/node_network.h"
#include "kubernetes/paths.h"
#include "node/reach.h"
#include "observe/stored_configuration.h"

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

}  // namespace

PodNetworkChoice pod_network_choice(const InitOptions& options, const Files& files) {
  std::vector<std::string> words;
  for (const auto& value : options.pod_network) {
    if (value.find(',') != std::string::npos && !files.look(absolute(value)))
      std::ranges::copy(split(value, ','), std::back_inserter(words));
    else
      words.push_back(value);
  }
  return parse_pod_network(words, absolute("."));
}

PodNetwork fit_pod_network(PodNetwork network, Config& wanted, const std::string& phase,
                           const Ports& observed) {
  if (network.manifests.empty()) return network;
  auto& pod_subnet = wanted.cluster.networking.pod_subnet;
  const auto stored = phase == "pod-network" ? stored_pod_subnet(observed) : std::nullopt;
  const auto fitted = fit_ranges(network.manifests, stored.value_or(pod_subnet),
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
