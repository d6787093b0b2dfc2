#include <fmt/format.h>

#include <optional>

#include "base/net.h"
#include "base/text.h"
#include "config/node_range.h"
#include "config/rules.h"
#include "config/syntax.h"

namespace kcluster::rules {
namespace {

constexpr int kServiceBits = 20;   // the API server keeps a bitmap of this many addresses
constexpr int kNodeMaskBits = 16;  // so does the allocator of node ranges (k/k#44918)
constexpr unsigned kServiceAddresses = 10, kPodAddresses = 14;  // kubeadm's least

/// The ranges behind a text; nullopt when it has a fault, which is then noted.
std::optional<std::vector<Cidr>> ranges(const Subnets& subnets, const std::string& path,
                                        unsigned least, Found& found) {
  const auto& cidrs = subnets.value();
  if (!cidrs) {
    found.error(path, fmt::format("invalid subnet \"{}\"", subnets.text()),
                "use one or two such as 10.96.0.0/12,fd00:96::/108");
    return std::nullopt;
  }
  const bool pair =
      cidrs->size() == 2 && cidrs->front().network.family != cidrs->back().network.family;
  if (cidrs->size() > 1 && !pair)
    found.error(path, fmt::format("\"{}\" has two subnets of the same IP family", subnets.text()),
                "use one subnet, or one for IPv4 and one for IPv6");
  for (const auto& cidr : *cidrs)
    if (cidr.host_bits() < 32 && (1ull << cidr.host_bits()) < least)
      found.error_if_new(path, fmt::format("{} is too small", cidr.text()),
                         fmt::format("use a subnet with at least {} addresses", least));
  return cidrs;
}

void services(const std::vector<Cidr>& cidrs, Found& found) {
  for (const auto& cidr : cidrs)
    if (cidr.host_bits() > kServiceBits)
      found.error_if_new(
          "networking.serviceSubnet", fmt::format("{} is too large", cidr.text()),
          fmt::format("use a mask of /{} or longer", cidr.network.bits() - kServiceBits));
}

void pods(const ClusterConfiguration& cluster, const std::vector<Cidr>& cidrs, Found& found) {
  if (last(cluster.controller_manager.extra_args, "allocate-node-cidrs") == "false") return;
  for (const auto& cidr : cidrs) {
    const auto mask = node_mask(cluster, cidr.network.family);
    if (!mask)
      found.error("controllerManager.extraArgs", "the node CIDR mask size is not a number");
    else if (cidr.prefix > *mask)
      found.error_if_new(
          "networking.podSubnet",
          fmt::format("{} is smaller than one node's subnet, a /{}", cidr.text(), *mask),
          fmt::format("use /{} or shorter, or a longer node-cidr-mask-size", *mask));
    else if (*mask - cidr.prefix > kNodeMaskBits)
      found.error_if_new(
          "networking.podSubnet",
          fmt::format("{} is too large for node subnets of /{}", cidr.text(), *mask),
          fmt::format("use /{} or longer, or a shorter node-cidr-mask-size",
                      *mask - kNodeMaskBits));
  }
}

/// DNS itself takes capitals and a final dot.
void domain(const std::string& name, Found& found) {
  if (is_dns_subdomain(name)) return;
  const auto what = fmt::format("invalid DNS name \"{}\"", name);
  constexpr const char* kRemedy = "use labels of a-z, 0-9 and '-', such as cluster.local";
  if (is_dns_subdomain(lower(name.ends_with('.') ? name.substr(0, name.size() - 1) : name)))
    found.error_if_new("networking.dnsDomain", what, kRemedy);
  else
    found.error("networking.dnsDomain", what, kRemedy);
}

}  // namespace

std::optional<std::string> last(const std::vector<Arg>& args, std::string_view name) {
  std::optional<std::string> value;
  for (const auto& arg : args)
    if (arg.name == name) value = arg.value;
  return value;
}

void networking(const ClusterConfiguration& cluster, Found& found) {
  const auto& networking = cluster.networking;
  domain(networking.dns_domain, found);
  const auto service_ranges =
      ranges(networking.service_subnet, "networking.serviceSubnet", kServiceAddresses, found);
  const auto pod_ranges =
      ranges(networking.pod_subnet, "networking.podSubnet", kPodAddresses, found);
  if (service_ranges) services(*service_ranges, found);
  if (pod_ranges) pods(cluster, *pod_ranges, found);
  if (!service_ranges || !pod_ranges) return;
  for (const auto& pod : *pod_ranges)
    for (const auto& service : *service_ranges)
      if (pod.overlaps(service))
        found.warning("networking.podSubnet",
                      fmt::format("{} overlaps the service subnet {}", pod.text(), service.text()),
                      "make sure that the pod network gives no pod an address in " +
                          service.text());
}

}  // namespace kcluster::rules
