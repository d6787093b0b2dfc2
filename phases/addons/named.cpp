#include "phases/addons/named.h"

#include <algorithm>
#include <string>

#include "base/host_port.h"
#include "base/json_in.h"
#include "base/yaml.h"
#include "config/syntax.h"
#include "kubernetes/pod_networks.h"
#include "manifest/template.h"
#include "plan/machines/differences.h"

namespace kcluster {
namespace {

constexpr const char* kDefaultClass = "storageclass.kubernetes.io/is-default-class";
/// The published manifest names it without a tag, which no bundle could pin.
constexpr const char* kHelperImage = "docker.io/library/busybox:1.37.0";

void adapt_local_path(Json& object) {
  if (object.at("kind") == "StorageClass")
    object["metadata"]["annotations"][kDefaultClass] = "true";
  if (object.at("kind") != "ConfigMap") return;
  auto pod = one_mapping(string_in(object, "/data/helperPod.yaml"), "helperPod.yaml").value();
  pod["spec"]["containers"][0]["image"] = kHelperImage;
  object["data"]["helperPod.yaml"] = write_yaml(pod);
}

/// MetalLB announces nothing from a node with the label exclude-from-external-load-balancers, which
/// every control plane has.
void adapt_metallb(Json& object, const MachinesFile& file) {
  const auto runs_workloads = [](const MachineSpec& each) {
    return each.control_plane && each.taints.is_array() && each.taints.empty();
  };
  if (object.at("kind") == "DaemonSet" &&
      (std::ranges::any_of(file.machines, runs_workloads) ||
       std::ranges::all_of(file.machines, &MachineSpec::control_plane)))
    object["spec"]["template"]["spec"]["containers"][0]["args"].push_back("--ignore-exclude-lb");
}

std::string fault_of_range(const AddressRange& range, const MachinesFile& file,
                           const Survey& survey) {
  const auto& networking = file.config.cluster.networking;
  for (const auto* subnets : {&networking.pod_subnet, &networking.service_subnet})
    for (const auto& cidr : subnets->value().value_or(std::vector<Cidr>()))
      if (cidr.contains(range.first) || range.contains(cidr.network))
        return "overlaps the cluster's own range " + cidr.text();
  const auto endpoint = parse_ip(parse_host_port(file.endpoint()).value_or(HostPort()).host);
  if (endpoint && range.contains(*endpoint)) return "contains the endpoint " + endpoint->text();
  for (const auto& machine : survey.machines)
    for (const auto& text : machine.facts ? machine.facts->networks : std::vector<std::string>())
      if (const auto cidr = parse_cidr(text);
          cidr && cidr->contains(range.first) && cidr->contains(range.last))
        return {};
  return "is in no network of the machines, so none of them could answer for it";
}

}  // namespace

void complete_named_addon(ListedAddon& addon, const MachinesFile& file) {
  const auto& name = addon.spec.name;
  for (auto& manifest : addon.manifests)
    for (auto& object : manifest.objects)
      name == "metallb" ? adapt_metallb(object, file) : adapt_local_path(object);
  if (name == "metrics-server")
    addon.manifests.push_back(
        {name, "", fill_all(name, {{"version", std::string(named_addon(name)->version)}})});
  auto addresses = Json::array();
  for (const auto& range : addon.spec.addresses) addresses.push_back(range.text());
  if (name == "metallb")
    addon.manifests.push_back({name, "", fill_all("metallb-pool", {{"addresses", addresses}})});
}

void keep_default_storage_class(const Client& api, std::vector<ListedAddon>& addons) {
  const auto own = std::ranges::find_if(addons, [](const ListedAddon& each) {
    return each.spec.is_by_name && each.spec.name == "local-path";
  });
  const auto is_other_default = [](const Json& each) {
    return string_in(each, "/metadata/name") != "local-path" &&
           value_in(each, "/metadata/annotations").contains(kDefaultClass) &&
           each["metadata"]["annotations"][kDefaultClass] == "true";
  };
  if (own == addons.end() ||
      std::ranges::none_of(api.list("/apis/storage.k8s.io/v1/storageclasses"), is_other_default))
    return;
  for (auto& object : own->manifests.front().objects)
    if (object.at("kind") == "StorageClass") object["metadata"].erase("annotations");
}

std::vector<Finding> named_addon_faults(const MachinesFile& file, const Survey& survey) {
  std::vector<Finding> faults;
  if (const auto* metallb = file.addon_by_name("metallb"))
    for (const auto& range : metallb->addresses)
      if (const auto fault = fault_of_range(range, file, survey); !fault.empty())
        faults.push_back(machine_fault("metallb", "its range " + range.text() + " " + fault,
                                       "choose free addresses of the machines' network"));
  return faults;
}

}  // namespace kcluster
