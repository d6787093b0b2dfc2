#include "plan/network_manifest.h"

#include <fmt/format.h>
#include <catch2/catch.hpp>

#include "base/json_in.h"
#include "base/yaml.h"

namespace kcluster {
namespace {

using Catch::Contains;

std::string installation(const std::string& pools) {
  return "{apiVersion: operator.tigera.io/v1, kind: Installation, spec: {calicoNetwork: "
         "{ipPools: [" +
         pools + "]}}}";
}

std::string calico(const std::string& range) { return installation("{cidr: " + range + "}"); }

std::string calico_node(const std::string& range) {
  return "{kind: DaemonSet, spec: {template: {spec: {containers: [{env: [{name: A, value: b}, "
         "{name: CALICO_IPV4POOL_CIDR, value: " +
         range + "}]}]}}}}";
}

std::string flannel(const std::string& range, const std::string& more = "") {
  return fmt::format(R"({{kind: ConfigMap, data: {{net-conf.json: '{{"Network": "{}"{}}}'}}}})",
                     range, more);
}

struct Site {
  explicit Site(const std::string& object, const char* network = "192.168.1.0/24")
      : manifests{{"net.yaml", "", {*one_mapping(object, "test")}}},
        networks{*parse_cidr(network)} {}

  FittedRanges fit(const char* pod_subnet, PodSubnetIs state = PodSubnetIs::open) {
    return fit_ranges(manifests, pod_subnet, state, networks);
  }
  std::string range() const { return declared_ranges(manifests).at(0).text(); }

  std::vector<NetworkManifest> manifests;
  std::vector<Cidr> networks;
};

}  // namespace

TEST_CASE("without a podSubnet the manifest's range is taken") {
  for (const auto& object :
       {calico("10.9.0.0/16"), calico_node("10.9.0.0/16"), flannel("10.9.0.0/16")}) {
    const auto fitted = Site(object).fit("");
    CHECK(fitted.pod_subnet == "10.9.0.0/16");
    CHECK_THAT(fitted.notices.at(0), Contains("10.9.0.0/16 in net.yaml"));
  }
  const auto dual = flannel("10.9.0.0/16", R"(, "EnableIPv6": true, "IPv6Network": "fd00::/56")");
  CHECK(Site(dual).fit("").pod_subnet == "10.9.0.0/16,fd00::/56");
}

TEST_CASE("a published default that overlaps the machines' network is replaced by podSubnet") {
  for (auto site : {Site(calico("192.168.0.0/16")), Site(calico_node("192.168.0.0/16")),
                    Site(flannel("10.244.0.0/16"), "10.244.7.0/24")}) {
    CHECK_THROWS_WITH(site.fit(""), Contains("overlaps the machines' network"));
    CHECK_THAT(site.fit("fd00::/56,10.9.0.0/16").notices.at(0), Contains("10.9.0.0/16 is used"));
    CHECK(site.range() == "10.9.0.0/16");
  }
}

TEST_CASE("replacing flannel's network keeps its other settings") {
  Site site(flannel("10.244.0.0/16", R"(, "Backend": {"Type": "host-gw"})"), "10.244.7.0/24");
  site.fit("10.9.0.0/16");
  CHECK_THAT(string_in(site.manifests[0].objects[0], "/data/net-conf.json"), Contains("host-gw"));
}

TEST_CASE("any other difference is refused with both values") {
  for (auto site : {Site(flannel("10.244.0.0/16")), Site(flannel("10.9.0.0/17")),
                    Site(calico("192.168.0.0/16"), "10.0.0.0/24"), Site(calico("192.168.0.0/17")),
                    Site(calico("10.0.0.0/8")), Site(calico("'fd00::/48'"))})
    CHECK_THROWS_WITH(site.fit("10.9.0.0/16"),
                      Contains(site.range() + " in net.yaml does not match podSubnet 10.9.0.0/16"));
  CHECK_THROWS_WITH(Site(calico("10.9.0.0/33")).fit("10.9.0.0/16"), Contains("not a valid"));
}

TEST_CASE("ranges that work with podSubnet stay as they are") {
  const auto pools = installation(
      "{cidr: 10.9.0.0/17}, {cidr: 10.9.128.0/17}, {cidr: 192.168.1.240/28, allowedUses: "
      "[LoadBalancer]}");
  for (auto site : {Site(pools), Site(flannel("10.8.0.0/15")), Site(installation(""))}) {
    const auto before = site.manifests[0].objects;
    CHECK(site.fit("10.9.0.0/16").notices.empty());
    CHECK(site.manifests[0].objects == before);
  }
}

TEST_CASE("Calico's operator and flannel need a podSubnet, and calico.yaml does not") {
  CHECK_THROWS_WITH(Site(installation("")).fit(""), Contains("operator needs a podSubnet"));
  CHECK_THROWS_WITH(Site(flannel("10.244.0.0/16")).fit("", PodSubnetIs::fixed),
                    Contains("flannel needs a podSubnet"));
  CHECK(Site(calico_node("10.9.0.0/16")).fit("", PodSubnetIs::fixed).pod_subnet.empty());
}

TEST_CASE("Calico's operator is refused without its Installation") {
  Site site("{kind: Deployment, metadata: {name: tigera-operator}}");
  CHECK_THROWS_WITH(require_complete_network(site.manifests), Contains("no Installation"));
  site.manifests.push_back(Site(installation("")).manifests[0]);
  CHECK_NOTHROW(require_complete_network(site.manifests));
}

}  // namespace kcluster
