#include "plan/network_manifest.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kubernetes/pod_networks.h"

namespace kcluster {
namespace {

constexpr const char* kFlannelSettings = "/data/net-conf.json";
constexpr const char* kCalicoDefault = "192.168.0.0/16";
constexpr const char* kFlannelDefault = "10.244.0.0/16";

/// An address range in a manifest.
struct DeclaredRange {
  /// Calico's pools lie within podSubnet. flannel hands out the nodes' parts of podSubnet, which
  /// must lie within its network.
  enum class Network { calico, flannel };
  Network network = Network::calico;
  std::size_t manifest = 0, object = 0;
  std::string pointer;  ///< into the object; for flannel into the JSON text of its settings
  std::string text;

  bool is_flannel() const { return network == Network::flannel; }
  bool is_default() const { return text == (is_flannel() ? kFlannelDefault : kCalicoDefault); }
};

bool is_installation(const Json& object) {
  return string_in(object, "/kind") == "Installation" &&
         string_in(object, "/apiVersion").starts_with("operator.tigera.io/");
}

bool is_named(const Json& object, std::string_view kind, std::string_view name) {
  return string_in(object, "/kind") == kind && string_in(object, "/metadata/name") == name;
}

Json flannel_settings(const Json& object) {
  if (string_in(object, "/kind") != "ConfigMap") return nullptr;
  return parse_json(string_in(object, kFlannelSettings));
}

template <class Test>
bool any_object(const std::vector<NetworkManifest>& manifests, Test test) {
  return std::ranges::any_of(manifests, [&](const NetworkManifest& manifest) {
    return std::ranges::any_of(manifest.objects, test);
  });
}

std::vector<std::string> calico_pointers(const Json& object) {
  std::vector<std::string> pointers;
  const std::string pools = "/spec/calicoNetwork/ipPools";
  for (std::size_t i = 0; is_installation(object) && i < list_in(object, pools).size(); ++i) {
    const auto& uses = list_in(object, fmt::format("{}/{}/allowedUses", pools, i));
    if (uses.empty() || std::count(uses.begin(), uses.end(), "Workload") > 0)
      pointers.push_back(fmt::format("{}/{}/cidr", pools, i));
  }
  const std::string containers = "/spec/template/spec/containers";
  for (std::size_t i = 0; i < list_in(object, containers).size(); ++i) {
    const auto variables = fmt::format("{}/{}/env", containers, i);
    for (std::size_t j = 0; j < list_in(object, variables).size(); ++j)
      if (const auto name = string_in(object, fmt::format("{}/{}/name", variables, j));
          name == "CALICO_IPV4POOL_CIDR" || name == "CALICO_IPV6POOL_CIDR")
        pointers.push_back(fmt::format("{}/{}/value", variables, j));
  }
  return pointers;
}

std::vector<DeclaredRange> find_ranges(const std::vector<NetworkManifest>& manifests) {
  using Network = DeclaredRange::Network;
  std::vector<DeclaredRange> ranges;
  for (std::size_t m = 0; m < manifests.size(); ++m)
    for (std::size_t o = 0; o < manifests[m].objects.size(); ++o) {
      const auto add = [&](Network network, const Json& root, const std::string& pointer) {
        if (const auto text = string_in(root, pointer); !text.empty())
          ranges.push_back({network, m, o, pointer, text});
      };
      const auto& object = manifests[m].objects[o];
      for (const auto& pointer : calico_pointers(object)) add(Network::calico, object, pointer);
      const auto settings = flannel_settings(object);
      if (value_in(settings, "/EnableIPv4") != false) add(Network::flannel, settings, "/Network");
      if (value_in(settings, "/EnableIPv6") == true)
        add(Network::flannel, settings, "/IPv6Network");
    }
  return ranges;
}

bool lies_within(const Cidr& inner, const Cidr& outer) {
  return outer.prefix <= inner.prefix && outer.contains(inner.network);
}

template <class Cidrs>
const Cidr* of_family(const Cidrs& cidrs, const Cidr& like) {
  const auto found = std::ranges::find_if(
      cidrs, [&](const Cidr& each) { return each.network.family == like.network.family; });
  return found == cidrs.end() ? nullptr : &*found;
}

void set_calico_pools(const std::vector<Cidr>& subnets, Json& installation) {
  constexpr int kIpv6BlockSize = 122;  // 64 addresses, as in the published pool
  auto& network = installation["spec"]["calicoNetwork"];
  // By default Calico takes the last interface, which may be a VPN's or a second card's.
  const bool is_ipv4 = subnets.empty() || subnets.front().network.family == Ip::Family::v4;
  network[is_ipv4 ? "nodeAddressAutodetectionV4" : "nodeAddressAutodetectionV6"] = {
      {"kubernetes", "NodeInternalIP"}};
  auto& pools = network["ipPools"];
  auto published = pools.at(0);
  published["encapsulation"] = "VXLAN";  // clouds drop the bare packets of VXLANCrossSubnet
  pools.clear();
  for (const auto& subnet : subnets) {
    pools.push_back(published);
    pools.back()["cidr"] = subnet.text();
    if (subnet.network.family == Ip::Family::v6)
      pools.back().update({{"name", "default-ipv6-ippool"}, {"blockSize", kIpv6BlockSize}});
  }
}

void set_flannel_networks(const std::vector<Cidr>& subnets, Json& config_map) {
  auto settings = flannel_settings(config_map);
  settings.erase("Network");
  for (const auto& subnet : subnets)
    settings.update(subnet.network.family == Ip::Family::v4
                        ? Json{{"Network", subnet.text()}}
                        : Json{{"EnableIPv6", true}, {"IPv6Network", subnet.text()}});
  if (!settings.contains("Network")) settings["EnableIPv4"] = false;
  config_map[Json::json_pointer(kFlannelSettings)] = settings.dump(2) + "\n";
}

class RangeFitter {
 public:
  RangeFitter(std::vector<NetworkManifest>& manifests, std::span<const Cidr> networks)
      : manifests_(manifests), networks_(networks), ranges_(find_ranges(manifests)) {}

  FittedRanges fit(const Subnets& given, PodSubnetIs state) {
    result_.pod_subnet = given.text();
    if (!given.value()) return result_;  // validation names an invalid one
    subnets_ = *given.value();
    if (given.empty() && state == PodSubnetIs::open) take_from_manifests();
    if (subnets_.empty()) {
      require_no_need(state);
      for (const auto& range : ranges_) refuse_overlap(range, "change it in the manifest");
      return result_;
    }
    for (const auto& range : ranges_) compare(range);
    return result_;
  }

  /// The user has not written these manifests, so their ranges say nothing.
  FittedRanges impose(Subnets given, PodSubnetIs state) {
    if (given.empty() && state == PodSubnetIs::open) {
      given = free_range();
      result_.notices.push_back("podSubnet is not set, so pods get their addresses from " +
                                given.text());
    }
    result_.pod_subnet = given.text();
    if (given.empty()) require_no_need(state);
    if (!given.value()) return result_;  // validation names an invalid one
    for (auto& manifest : manifests_)
      for (auto& object : manifest.objects) {
        if (is_installation(object)) set_calico_pools(*given.value(), object);
        if (flannel_settings(object).is_object()) set_flannel_networks(*given.value(), object);
        // By default it takes the interface of the default route, which may be behind NAT.
        set_flannel_interface({"--iface=$(POD_IP)"}, object);
      }
    return result_;
  }

 private:
  std::string title(const DeclaredRange& range) const {
    return fmt::format("{} {} in {}", range.is_flannel() ? "flannel's network" : "Calico's pool",
                       range.text, manifests_[range.manifest].name);
  }

  Cidr cidr_of(const DeclaredRange& range) const {
    if (const auto cidr = parse_cidr(range.text)) return *cidr;
    throw Error(title(range) + " is not a valid address range", "use one such as 10.244.0.0/16",
                Exit::usage);
  }

  const Cidr* overlapped_network(const Cidr& cidr) const {
    const auto found =
        std::ranges::find_if(networks_, [&](const Cidr& each) { return each.overlaps(cidr); });
    return found == networks_.end() ? nullptr : &*found;
  }

  /// An example for remedies.
  std::string free_range() const {
    for (const auto* text : {kFlannelDefault, "172.30.0.0/16"})
      if (!overlapped_network(*parse_cidr(text))) return text;
    return "100.96.0.0/16";
  }

  std::string set_pod_subnet() const {
    return fmt::format("set a free range: --pod-network-cidr {} (networking.podSubnet)",
                       free_range());
  }

  void refuse_overlap(const DeclaredRange& range, const std::string& remedy) const {
    if (const auto* network = overlapped_network(cidr_of(range)))
      throw Error(
          fmt::format("{} overlaps the machines' network {}", title(range), network->text()),
          remedy, Exit::usage);
  }

  void take_from_manifests() {
    std::vector<std::string> taken;
    for (const auto& range : ranges_) {
      refuse_overlap(range, range.is_default() ? set_pod_subnet() + "; kcluster then uses it"
                                               : "change it in the manifest");
      if (of_family(subnets_, cidr_of(range))) continue;
      subnets_.push_back(cidr_of(range));
      taken.push_back(subnets_.back().text());
      result_.notices.push_back("podSubnet is not set, so it is taken from " + title(range));
    }
    result_.pod_subnet = join(taken, ",");
  }

  /// Calico's operator and flannel do not start without a podSubnet; calico.yaml does.
  void require_no_need(PodSubnetIs state) const {
    const auto flannel = std::ranges::find_if(ranges_, &DeclaredRange::is_flannel);
    if (flannel == ranges_.end() && !any_object(manifests_, is_installation)) return;
    const bool usable = !ranges_.empty() && !overlapped_network(cidr_of(ranges_.front()));
    throw Error(fmt::format("{} needs a podSubnet, and the cluster has none",
                            flannel == ranges_.end() ? "Calico's operator" : "flannel"),
                state == PodSubnetIs::open
                    ? set_pod_subnet()
                    : "set it first: kcluster reconfigure apply --set networking.podSubnet=" +
                          (usable ? ranges_.front().text : free_range()),
                Exit::usage);
  }

  void compare(const DeclaredRange& range) {
    const auto cidr = cidr_of(range);
    const auto* subnet = of_family(subnets_, cidr);
    if (subnet && *subnet == cidr) return;  // preflight checks podSubnet itself
    if (const auto* network = overlapped_network(cidr); network && subnet && range.is_default())
      return replace(range, *subnet, *network);
    if (!subnet || !(range.is_flannel() ? lies_within(*subnet, cidr) : lies_within(cidr, *subnet)))
      throw Error(fmt::format("{} does not match podSubnet {}", title(range), result_.pod_subnet),
                  "use the same range in the manifest and in --pod-network-cidr "
                  "(networking.podSubnet)",
                  Exit::usage);
    if (range.is_flannel()) refuse_overlap(range, "change it to " + subnet->text());
  }

  void replace(const DeclaredRange& range, const Cidr& subnet, const Cidr& network) {
    auto& object = manifests_[range.manifest].objects[range.object];
    if (range.is_flannel()) {
      auto settings = flannel_settings(object);
      settings[Json::json_pointer(range.pointer)] = subnet.text();
      object[Json::json_pointer(kFlannelSettings)] = settings.dump(2) + "\n";
    } else {
      object[Json::json_pointer(range.pointer)] = subnet.text();
    }
    result_.notices.push_back(
        fmt::format("{} overlaps the machines' network {}, so podSubnet {} is used instead",
                    title(range), network.text(), subnet.text()));
  }

  std::vector<NetworkManifest>& manifests_;
  std::span<const Cidr> networks_;
  std::vector<DeclaredRange> ranges_;
  std::vector<Cidr> subnets_;
  FittedRanges result_;
};

}  // namespace

FittedRanges fit_ranges(std::vector<NetworkManifest>& manifests, const Subnets& pod_subnet,
                        PodSubnetIs state, std::span<const Cidr> machine_networks) {
  return RangeFitter(manifests, machine_networks).fit(pod_subnet, state);
}

FittedRanges fit_ranges(PodNetwork& network, const Subnets& pod_subnet, PodSubnetIs state,
                        std::span<const Cidr> machine_networks) {
  if (!network.moves_from.empty()) return {pod_subnet.text(), {}};
  RangeFitter fitter(network.manifests, machine_networks);
  return network.release ? fitter.impose(pod_subnet, state) : fitter.fit(pod_subnet, state);
}

void set_flannel_interface(const std::vector<std::string>& args, Json& object) {
  if (args.empty() || !is_named(object, "DaemonSet", "kube-flannel-ds")) return;
  auto& container = object[Json::json_pointer("/spec/template/spec/containers/0")];
  for (const auto& arg : args) container["args"].push_back(arg);
  container["env"].push_back(
      {{"name", "POD_IP"}, {"valueFrom", {{"fieldRef", {{"fieldPath", "status.podIP"}}}}}});
}

std::vector<Cidr> declared_ranges(const std::vector<NetworkManifest>& manifests) {
  std::vector<Cidr> cidrs;
  for (const auto& range : find_ranges(manifests))
    if (const auto cidr = parse_cidr(range.text)) cidrs.push_back(*cidr);
  return cidrs;
}

void require_complete_network(const std::vector<NetworkManifest>& manifests) {
  const auto is_operator = [](const Json& object) {
    return is_named(object, "Deployment", "tigera-operator");
  };
  if (any_object(manifests, is_operator) && !any_object(manifests, is_installation))
    throw Error("the manifests have Calico's operator but no Installation, so it would do nothing",
                "also name Calico's custom-resources.yaml, after the operator's manifest",
                Exit::usage);
}

std::string cni_file_of(const PodNetwork& network) {
  const auto has = [&](std::string_view daemon_set) {
    return any_object(network.manifests, [&](const Json& object) {
      return is_named(object, "DaemonSet", daemon_set);
    });
  };
  if (network.choice.kind == PodNetworkChoice::Kind::bridge) return cni::bridge_file;
  if (const auto& named = network.choice.named; !named.empty())
    return named == "calico" ? cni::calico_file : cni::flannel_file;
  if (has("calico-node") || any_object(network.manifests, is_installation)) return cni::calico_file;
  return has("kube-flannel-ds") ? cni::flannel_file : "";
}

}  // namespace kcluster
