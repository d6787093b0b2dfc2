#include "manifest/merge_object.h"

#include <algorithm>
#include <catch2/catch.hpp>

#include "manifest/addons.h"

using namespace kcluster;

namespace {

using Pointer = Json::json_pointer;
using Lines = std::vector<std::string>;

const std::string kPod = "/spec/template/spec";
const std::string kContainer = kPod + "/containers/0";

Json workload(const std::vector<Json>& objects) {
  for (const auto& object : objects)
    if (object["kind"] == "Deployment" || object["kind"] == "DaemonSet") return object;
  return {};
}

Json dns(const std::string& image, const std::string& patch = "") {
  CoreDnsPlan plan{true, image, "cluster.local", "10.96.0.10", {}};
  if (!patch.empty()) plan.patches = {{"corednsdeployment.yaml", patch}};
  return workload(coredns_objects(plan));
}
Json dns() { return dns("registry.k8s.io/coredns/coredns:v1.13.1"); }

/// As the API server shows what kubeadm made.
Json running_dns() {
  auto live = dns("registry.k8s.io/coredns/coredns:v1.12.1");
  live["spec"]["strategy"]["rollingUpdate"]["maxSurge"] = "25%";
  live["spec"]["revisionHistoryLimit"] = 10;
  live["metadata"]["annotations"]["deployment.kubernetes.io/revision"] = "3";
  live[Pointer(kContainer)]["terminationMessagePath"] = "/dev/termination-log";
  return live;
}

MergedObject keep_settings(const Json& live, const Json& made, const Json& patched) {
  return merge_object(made.at("metadata").at("name"), {made, made, patched, live});
}
MergedObject kept(const Json& live) { return keep_settings(live, dns(), dns()); }

}  // namespace

TEST_CASE("an addon that nobody changed becomes that of the new version") {
  const auto result = kept(running_dns());
  CHECK(result.kept.empty());
  auto expected = running_dns();
  expected[Pointer(kContainer + "/image")] = dns()[Pointer(kContainer + "/image")];
  CHECK(result.object == expected);
}

TEST_CASE("an empty value that the API server added is nobody's setting") {
  const auto made = workload(proxy_objects({.image = "registry.k8s.io/kube-proxy:v1.37.3"}));
  auto live = made;
  live[Pointer(kContainer)]["resources"] = Json::object();
  CHECK(keep_settings(live, made, made).kept.empty());
}

TEST_CASE("what people set on a running addon stays with its new version") {
  auto live = running_dns();
  auto& pod = live[Pointer(kPod)];
  auto& container = live[Pointer(kContainer)];
  live["spec"]["replicas"] = 5;
  live["spec"]["strategy"]["rollingUpdate"]["maxSurge"] = 0;
  live["metadata"]["labels"]["team"] = "dns";
  live["spec"]["template"]["metadata"]["annotations"]["scrape"] = "yes";
  container["resources"]["limits"]["memory"] = "1Gi";
  container["args"].push_back("-dns.port");
  container["args"].push_back("1053");
  container["env"] = Json::array({{{"name", "GOGC"}, {"value", "50"}}});
  container["volumeMounts"].push_back({{"name", "zones"}, {"mountPath", "/zones"}});
  pod["volumes"].push_back({{"name", "zones"}, {"configMap", {{"name", "zones"}}}});
  pod["nodeSelector"]["disk"] = "ssd";
  pod["tolerations"].push_back({{"key", "dns"}, {"operator", "Exists"}});
  pod["topologySpreadConstraints"] = Json::array({{{"topologyKey", "zone"}, {"maxSkew", 1}}});
  pod["affinity"] = {{"nodeAffinity", Json::object()}};
  pod["priorityClassName"] = "mine";
  const auto result = kept(live);
  for (const auto* place :
       {"/spec/replicas", "/spec/strategy", "/metadata/labels", "/spec/template/metadata",
        "/spec/template/spec/nodeSelector", "/spec/template/spec/tolerations",
        "/spec/template/spec/affinity", "/spec/template/spec/topologySpreadConstraints",
        "/spec/template/spec/priorityClassName", "/spec/template/spec/volumes",
        "/spec/template/spec/containers/0/resources", "/spec/template/spec/containers/0/args",
        "/spec/template/spec/containers/0/env", "/spec/template/spec/containers/0/volumeMounts"}) {
    INFO(place);
    CHECK(result.object.at(Pointer(place)) == live.at(Pointer(place)));
  }
  CHECK(result.object.at(Pointer(kContainer + "/image")) ==
        "registry.k8s.io/coredns/coredns:v1.13.1");
  CHECK(result.kept.size() == 14);
  CHECK(std::count(result.kept.begin(), result.kept.end(), "argument -dns.port") == 1);
  CHECK(kept(result.object).object == result.object);
}

TEST_CASE("any field that people changed stays, and what an older kubeadm wrote does not") {
  const auto old = workload(coredns_objects({true,
                                             "registry.k8s.io/coredns/coredns:v1.11.1",
                                             "cluster.local",
                                             "10.96.0.10",
                                             {},
                                             "v1.29.4"}));
  auto live = old;
  auto& container = live[Pointer(kContainer)];
  live[Pointer(kPod)]["hostAliases"] = Json::array({{{"ip", "10.0.0.9"}}});
  live[Pointer(kPod)]["dnsPolicy"] = "ClusterFirst";
  container["livenessProbe"]["timeoutSeconds"] = 1;
  container["ports"].push_back({{"name", "debug"}, {"containerPort", 6053}});
  container["resources"].erase("limits");
  const auto result = merge_object("coredns", {old, dns(), dns(), live});
  CHECK(result.kept == Lines{"livenessProbe.timeoutSeconds", "ports.debug",
                             "resources.limits (removed)", "dnsPolicy", "hostAliases"});
  CHECK(result.notable.empty());
  const auto& next = result.object.at(Pointer(kContainer));
  CHECK(next["livenessProbe"]["timeoutSeconds"] == 1);
  CHECK(next["livenessProbe"]["httpGet"]["port"] == "liveness-probe");
  CHECK(next["ports"].size() == 6);
  CHECK_FALSE(next["resources"].contains("limits"));
}

TEST_CASE("a patch of this upgrade counts more than what is live") {
  auto live = running_dns();
  live[Pointer(kPod)]["nodeSelector"]["disk"] = "ssd";
  live["spec"]["replicas"] = 5;
  const auto patched = dns("registry.k8s.io/coredns/coredns:v1.13.1", "spec: {replicas: 3}");
  const auto result = keep_settings(live, dns(), patched);
  CHECK(result.object["spec"]["replicas"] == 3);
  CHECK(result.kept == Lines{"nodeSelector.disk"});
}

TEST_CASE("an image keeps a repository that people chose, with the new version") {
  auto live = running_dns();
  auto& image = live[Pointer(kContainer + "/image")];
  image = "registry.lan:5000/dns/coredns:v1.12.1@sha256:00ff";
  const auto result = kept(live);
  CHECK(result.object.at(Pointer(kContainer + "/image")) ==
        "registry.lan:5000/dns/coredns:v1.13.1");
  CHECK(result.kept == Lines{"image registry.lan:5000/dns/coredns:v1.12.1@sha256:00ff"});
  const auto upgraded = [&](const char* running, const Json& made, bool applies_configuration) {
    image = running;
    return merge_object("coredns", {made,
                                    made,
                                    made,
                                    live,
                                    {false, applies_configuration},
                                    "registry.k8s.io/coredns/coredns:v1.13.1"})
        .object.at(Pointer(kContainer + "/image"));
  };
  const auto configured = dns("mirror.lan/coredns:v1.13.1");
  const auto* usual = "registry.k8s.io/coredns/coredns:v1.12.1";
  CHECK(upgraded(usual, configured, true) == "mirror.lan/coredns:v1.13.1");
  CHECK(upgraded(usual, configured, false) == "registry.k8s.io/coredns/coredns:v1.13.1");
  CHECK(upgraded("k8s.gcr.io/coredns:1.7.0", dns(), false) ==
        "registry.k8s.io/coredns/coredns:v1.13.1");
  CHECK(upgraded("coredns/coredns:1.12.1", dns(), false) == "coredns/coredns:1.13.1");
  CHECK(upgraded("corp/dns:with-redis", dns(), false) == "corp/dns:with-redis");
}

TEST_CASE("a ConfigMap that nobody has changed stays marked as generated") {
  Json map{{"data", {{"config.conf", "mode: \"\""}}}};
  mark_as_generated(map);
  const bool is_edited = GENERATE(false, true);
  if (is_edited) map["data"]["config.conf"] = "mode: \"\"\nportRange: a";
  const auto merged = merge_config_map("kube-proxy", "config.conf",
                                       {{{"mode", ""}}, {{"mode", "iptables"}}, {}, map});
  CHECK_THAT(merged.object["data"]["config.conf"], Catch::StartsWith("mode: iptables"));
  auto marked = merged.object;
  mark_as_generated(marked);
  CHECK((marked != merged.object) == is_edited);
}

TEST_CASE("kube-proxy keeps added and changed arguments, and a sidecar that stands first") {
  ProxyPlan plan;
  plan.image = "registry.k8s.io/kube-proxy:v1.36.3";
  const auto made = workload(proxy_objects(plan));
  auto live = made;
  live[Pointer(kContainer + "/image")] = "registry.k8s.io/kube-proxy:v1.35.4";
  auto& command = live[Pointer(kContainer + "/command")];
  command[2] = "--hostname-override=other";
  command.push_back("--v=4");
  auto& containers = live[Pointer(kPod + "/containers")];
  containers.insert(containers.begin(), Json{{"name", "sidecar"}, {"image", "x"}});
  const auto result = keep_settings(live, made, made);
  CHECK(result.object.at(Pointer(kPod + "/containers/1/command")) ==
        Json({"/usr/local/bin/kube-proxy", "--config=/var/lib/kube-proxy/config.conf",
              "--hostname-override=other", "--v=4"}));
  CHECK(result.object.at(Pointer(kPod + "/containers/0/name")) == "sidecar");
  CHECK(result.object.at(Pointer(kPod + "/containers/1/image")) == plan.image);
  CHECK(result.kept == Lines{"containers.sidecar", "argument --hostname-override", "argument --v"});
}
