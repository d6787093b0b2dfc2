#include "phases/apply/plan/file_alone.h"

#include <fmt/format.h>

#include <algorithm>

#include "config/validate.h"
#include "plan/network_release.h"

namespace kcluster {
namespace {

/// The least that is known of the machines' networks.
std::vector<Cidr> addresses_of(const MachinesFile& file) {
  std::vector<Cidr> all;
  for (const auto& machine : file.machines)
    if (const auto address = parse_ip(machine.address)) all.push_back({*address, address->bits()});
  return all;
}

void warn_of_overlap(const char* key, const Subnets& subnets, const MachinesFile& file,
                     std::vector<Finding>& warnings) {
  for (const auto& range : subnets.value().value_or(std::vector<Cidr>())) {
    const auto inside = std::ranges::find_if(file.machines, [&](const MachineSpec& machine) {
      return range.contains(parse_ip(machine.address).value_or(Ip()));
    });
    if (inside != file.machines.end() && !file.ignores("NetworkRanges"))
      warnings.push_back({Finding::Weight::warning, key, "",
                          fmt::format("{} contains the address of {}", range.text(), inside->name),
                          fmt::format("{}; for a new one, choose another range", kMayKeepIt)});
  }
}

}  // namespace

std::vector<Finding> check_file_alone(const MachinesFile& file, PodNetwork network) {
  const auto& networking = file.config.cluster.networking;
  const auto minor = Version::parse(file.version()).value_or(Version()).minor;
  if (!network.choice.release.empty()) choose_release(network, {}, minor);
  require_complete_network(network.manifests);
  fit_ranges(network.manifests, networking.pod_subnet, PodSubnetIs::open, addresses_of(file));

  std::vector<Finding> warnings;
  warn_of_overlap("networking.podSubnet", networking.pod_subnet, file, warnings);
  warn_of_overlap("networking.serviceSubnet", networking.service_subnet, file, warnings);
  if (minor < kOldestMinorOfNewClusters)
    warnings.push_back(
        {Finding::Weight::warning, "kubernetesVersion", "",
         file.version() + " is only supported for a cluster that already exists",
         fmt::format("for a new one, use v1.{} or newer", kOldestMinorOfNewClusters)});
  return warnings;
}

}  // namespace kcluster
