#include "manifest/addons.h"

#include "base/text.h"
#include "base/yaml.h"
#include "kubernetes/names.h"
#include "kubernetes/traits.h"
#include "manifest/patches.h"
#include "manifest/template.h"
#include "pki/digest.h"

namespace kcluster {
namespace {

Json node_name_variable() {
  return {{"name", "NODE_NAME"}, {"valueFrom", {{"fieldRef", {{"fieldPath", "spec.nodeName"}}}}}};
}

void cache_cluster_domain(Json& config_map) {
  auto& corefile = config_map["data"]["Corefile"].get_ref<std::string&>();
  const auto options = corefile.find(" {", corefile.find("cache 30"));
  corefile.erase(options, corefile.find('}', options) + 1 - options);
}

/// The probes' ports are the last two.
void number_probe_ports(Json& deployment) {
  auto& container = deployment["spec"]["template"]["spec"]["containers"][0];
  auto& ports = container["ports"];
  for (const auto* probe : {"readinessProbe", "livenessProbe"}) {
    container[probe]["httpGet"]["port"] = ports.back().at("containerPort");
    ports.erase(ports.size() - 1);
  }
}

}  // namespace

void mark_as_generated(Json& config_map) {
  std::string all;
  for (const auto& [key, value] : config_map["data"].items()) all += value.get<std::string>();
  config_map["metadata"]["annotations"][names::config_hash] = "sha256:" + hex(sha256(all));
}

std::vector<Json> coredns_objects(const CoreDnsPlan& plan, unsigned replicas) {
  auto out = fill_all("coredns", {{"image", plan.image},
                                  {"dns_domain", plan.dns_domain},
                                  {"address", plan.address},
                                  {"replicas", replicas}});
  for (auto& object : out) {
    if (object["kind"] == "ConfigMap" && !does(plan.version, Trait::dns_cache_skips_cluster_domain))
      cache_cluster_domain(object);
    if (object["kind"] != "Deployment") continue;
    if (!does(plan.version, Trait::named_probe_ports)) number_probe_ports(object);
    object = apply_patches(std::move(object), targets::coredns, plan.patches);
  }
  return out;
}

std::vector<Json> proxy_objects(const ProxyPlan& plan) {
  Json env = Json::array({node_name_variable()});
  for (const auto& variable : plan.env) env.push_back(variable.spec);
  auto out = fill_all("kube-proxy", {{"image", plan.image},
                                     {"config", std::string(trim(write_yaml(plan.config)))},
                                     {"server", plan.server},
                                     {"env", env}});
  for (auto& object : out) {
    if (object["kind"] == "ConfigMap" && plan.config_generated) mark_as_generated(object);
    if (object["kind"] == "DaemonSet")
      object = apply_patches(std::move(object), targets::proxy, plan.patches);
  }
  return out;
}

}  // namespace kcluster
