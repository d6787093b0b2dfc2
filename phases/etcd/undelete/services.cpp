#include "phases/etcd/undelete/services.h"

#include <fmt/format.h>

#include <set>

#include "base/json_in.h"
#include "base/text.h"
#include "phases/etcd/objects/comparison.h"

namespace kcluster {
namespace {

/// MetalLB changed its prefix in v0.14.9.
constexpr const char* kMetalLbPrefixes[] = {"metallb.io/", "metallb.universe.tf/"};

bool has_metallb_annotation(const Json& service, const std::string& name) {
  return std::ranges::any_of(kMetalLbPrefixes, [&](const char* prefix) {
    return !annotation_in(service, prefix + name).empty();
  });
}

bool asks_for_address(const Json& service) {
  return !string_in(service, "/spec/loadBalancerIP").empty() ||
         has_metallb_annotation(service, "loadBalancerIPs");
}

std::string service_title(const Json& service) {
  return fmt::format("Service {}/{}", string_in(service, "/metadata/namespace"),
                     string_in(service, "/metadata/name"));
}

}  // namespace

std::string address_request_of(const SavedObject& service) {
  if (service.kind() != "Service" || outside_addresses(service.object).empty() ||
      asks_for_address(service.object))
    return "";
  for (const std::string prefix : kMetalLbPrefixes)
    if (!annotation_in(service.object, prefix + "ip-allocated-from-pool").empty())
      return prefix + "loadBalancerIPs";
  return "";
}

TakenAddresses::TakenAddresses(const UndeleteInput& input, const UndeleteChoices& choices) {
  std::set<std::string> going, moving;
  for (const auto& each : input.objects) {
    if (each.is_going) going.insert(each.saved.title());
    if (choices.replaces && each.live && !address_request_of(each.saved).empty() &&
        outside_addresses(*each.live) != outside_addresses(each.saved.object))
      moving.insert(each.saved.title());
  }
  for (const auto& service : input.services) {
    const auto title = service_title(service);
    if (going.contains(title)) continue;
    for (const auto& address : list_in(service, "/spec/clusterIPs")) holders_[address] = title;
    for (const auto& port : list_in(service, "/spec/ports"))
      holders_[value_in(port, "/nodePort")] = title;
    holders_[value_in(service, "/spec/healthCheckNodePort")] = title;
    if (moving.contains(title)) continue;
    for (const auto& address : split(outside_addresses(service), ',')) holders_[address] = title;
  }
  for (const Json& none : {Json(), Json("None"), Json("")}) holders_.erase(none);
}

std::string TakenAddresses::holder_of(const Json& value, const SavedObject& service) const {
  const auto found = holders_.find(value);
  return found == holders_.end() || found->second == service.title() ? "" : found->second;
}

std::string TakenAddresses::fit_outside_address(UndeleteStep& step) const {
  const auto& saved = step.of->saved;
  const auto addresses = outside_addresses(saved.object);
  if (addresses.empty() || (step.of->stays() && outside_addresses(*step.of->live) == addresses))
    return "";
  const auto request = address_request_of(saved);
  if (request.empty() && !asks_for_address(saved.object))
    return "its load balancer may give it another address than " + addresses;
  if (!has_metallb_annotation(saved.object, "allow-shared-ip"))
    for (const auto& address : split(addresses, ','))
      if (const auto holder = holder_of(address, saved); !holder.empty())
        return fmt::format("it cannot get its address {}, which {} has now", address, holder);
  if (!request.empty()) step.object["metadata"]["annotations"][request] = addresses;
  return "";
}

std::string TakenAddresses::fit(UndeleteStep& step) const {
  const auto& saved = step.of->saved;
  std::vector<std::string> notes{fit_outside_address(step)};
  auto& spec = step.object["spec"];
  const auto free_port = [&](Json& parent, const char* key) {
    const auto holder = parent.contains(key) ? holder_of(parent[key], saved) : "";
    if (holder.empty()) return;
    notes.push_back(fmt::format("its node port {} is taken by {}, so it gets another",
                                parent[key].dump(), holder));
    parent.erase(key);
  };
  const bool is_taken = std::ranges::any_of(list_in(spec, "/clusterIPs"), [&](const Json& address) {
    return !holder_of(address, saved).empty();
  });
  if (is_taken && !step.of->stays())
    notes.push_back("its address " + string_in(spec, "/clusterIP") +
                    " is taken, so it gets another");
  if (is_taken || step.of->stays()) {  // An update without them keeps the present ones.
    spec.erase("clusterIP");
    spec.erase("clusterIPs");
  }
  if (spec.contains("ports"))
    for (auto& port : spec["ports"]) free_port(port, "nodePort");
  free_port(spec, "healthCheckNodePort");
  std::erase(notes, "");
  return join(notes, "; ");
}

}  // namespace kcluster
