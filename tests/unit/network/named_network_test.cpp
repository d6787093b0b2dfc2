#include "phases/network/named_network.h"

#include <catch2/catch.hpp>

#include "base/json_in.h"
#include "base/yaml.h"
#include "host/memory_clock.h"
#include "kubernetes/pod_networks.h"
#include "phases/network/bridge.h"
#include "tests/support/fake_api.h"

namespace kcluster {
namespace {

struct ClusterWithNetwork {
  std::shared_ptr<FakeApi> http = std::make_shared<FakeApi>();
  Client api{http};

  void run(const std::string& space, const std::string& name, const std::string& image,
           int updated = 2) {
    Json set{{"metadata", {{"name", name}, {"namespace", space}, {"generation", 1}}},
             {"status",
              {{"observedGeneration", 1},
               {"desiredNumberScheduled", 2},
               {"numberAvailable", 2},
               {"updatedNumberScheduled", updated}}}};
    set["spec"]["template"]["spec"]["containers"] = Json::array({{{"image", image}}});
    http->answer("/apis/apps/v1/daemonsets", {200, Json{{"items", Json::array({set})}}.dump(), {}});
    http->put("/apis/apps/v1/namespaces/" + space + "/daemonsets/" + name, set);
  }

  PodNetwork choose(const std::string& word, unsigned minor = 34) const {
    PodNetwork network{parse_pod_network(std::vector{word}, "/"), {}};
    choose_release(network, running_network(api), minor);
    return network;
  }
};

std::vector<std::string> file_names(const PodNetwork& network) {
  std::vector<std::string> names;
  for (const auto& source : release_sources(network))
    names.push_back(Path(source.location).filename());
  return names;
}

}  // namespace

TEST_CASE_METHOD(ClusterWithNetwork, "a name takes the newest release that fits Kubernetes") {
  CHECK(choose("calico", 29).release->version == "v3.29.7");
  CHECK(choose("calico", 31).release->version == "v3.30.7");
  CHECK(choose("calico", 33).release->version == "v3.31.7");
  CHECK(choose("calico", 34).release->version == "v3.32.4");
  CHECK(choose("calico", 37).release->version == "v3.33.1");
  CHECK(choose("calico", 37).release->node_images().front() == "quay.io/calico/calico:v3.33.1");
  CHECK(choose("calico:3.31.7").release->version == "v3.31.7");
  CHECK(file_names(choose("calico")) ==
        std::vector<std::string>{"tigera-operator.yaml", "custom-resources.yaml"});
  CHECK(file_names(choose("flannel")) == std::vector<std::string>{"kube-flannel.yml"});
  CHECK_THROWS_WITH(choose("calico:v3.32.1", 33), Catch::Contains("needs Kubernetes v1.34"));
  CHECK_THROWS_WITH(choose("calico:latest"), Catch::Contains("does not know the release"));
}

TEST_CASE_METHOD(ClusterWithNetwork, "a running network moves only to a release that is named") {
  run("calico-system", "calico-node", "mirror.example:5000/calico/node:v3.30.7");
  CHECK_FALSE(choose("calico").release);
  CHECK_FALSE(choose("calico:v3.30.7").release);
  const auto move = choose("calico:v3.32.1");
  CHECK(move.moves_from == "v3.30.7");
  CHECK(file_names(move) == std::vector<std::string>{"operator-crds.yaml", "tigera-operator.yaml"});
  CHECK_THROWS_WITH(choose("calico:v3.29.7"), Catch::Contains("already runs Calico v3.30.7"));
  CHECK_THROWS_WITH(choose("flannel"), Catch::Contains("the cluster's pod network is calico"));
}

TEST_CASE_METHOD(ClusterWithNetwork, "a Calico without the operator is not moved to it") {
  run("kube-system", "calico-node", "calico/node:v3.27.0");
  CHECK_FALSE(choose("calico").release);
  CHECK_THROWS_WITH(choose("calico:v3.32.1"), Catch::Contains("from other manifests"));
}

TEST_CASE_METHOD(ClusterWithNetwork, "a move is done only once the pods run the release") {
  const MemoryClock clock;
  const auto await = [&] { await_release(releases_of("calico").back(), Seconds(5), api, clock); };
  const auto image = "calico/node:" + std::string(releases_of("calico").back().version);
  run("calico-system", "calico-node", "calico/node:v3.30.7");
  CHECK_THROWS_WITH(await(), Catch::Contains("still has v3.30.7"));
  run("calico-system", "calico-node", image, 0);
  CHECK_THROWS(await());
  CHECK(choose("calico:" + std::string(releases_of("calico").back().version), 37).release);
  run("calico-system", "calico-node", image);
  CHECK_NOTHROW(await());
}

TEST_CASE_METHOD(ClusterWithNetwork, "the receipt of any release satisfies a name without one") {
  const auto receipt = release_receipt(*choose("calico:v3.30.7").release);
  CHECK(is_receipt_of(choose("calico").choice, receipt));
  CHECK(is_receipt_of(choose("calico:v3.30.7").choice, receipt));
  CHECK_FALSE(is_receipt_of(choose("calico:v3.31.7").choice, receipt));
  CHECK_FALSE(is_receipt_of(choose("flannel").choice, receipt));
}

TEST_CASE_METHOD(ClusterWithNetwork, "a release gets the cluster's pod subnets, or a free range") {
  const std::string name = GENERATE("calico", "flannel");
  const auto object = one_mapping(
      name == "calico"
          ? "{apiVersion: operator.tigera.io/v1, kind: Installation, spec: "
            "{calicoNetwork: {ipPools: [{cidr: 192.168.0.0/16}]}}}"
          : R"({kind: ConfigMap, data: {net-conf.json: '{"Network": "10.244.0.0/16"}'}})",
      "test");
  const std::vector machines{*parse_cidr("10.244.7.0/24")};
  const auto fit = [&](const std::string& given, PodSubnetIs state) {
    auto network = choose(name);
    network.manifests = {{"net.yaml", "", {*object}}};
    auto subnet = fit_ranges(network, given, state, machines).pod_subnet;
    CHECK(declared_ranges(network.manifests) == parse_cidrs(subnet));
    return subnet;
  };
  for (const std::string given : {"10.9.0.0/16", "10.9.0.0/16,fd00:9::/56", "fd00:9::/56"})
    CHECK(fit(given, PodSubnetIs::fixed) == given);
  CHECK(fit("", PodSubnetIs::open) == "172.30.0.0/16");
  CHECK_THROWS_WITH(fit("", PodSubnetIs::fixed), Catch::Contains("needs a podSubnet"));
}

TEST_CASE_METHOD(ClusterWithNetwork, "a new Calico or flannel uses the address of its Node") {
  const auto fitted = [&](const std::string& name, const std::string& published) {
    auto network = choose(name);
    network.manifests = {{"net.yaml", "", {one_mapping(published, "test").value()}}};
    network.manifests[0].objects.push_back(*one_mapping(
        R"({kind: ConfigMap, data: {net-conf.json: '{"Network": "10.244.0.0/16"}'}})", "test"));
    fit_ranges(network, std::string("10.9.0.0/16"), PodSubnetIs::fixed, {});
    return network.manifests[0].objects[0];
  };
  const auto calico = value_in(
      fitted("calico",
             "{apiVersion: operator.tigera.io/v1, kind: Installation, spec: {calicoNetwork: "
             "{ipPools: [{cidr: 192.168.0.0/16, encapsulation: VXLANCrossSubnet}]}}}"),
      "/spec/calicoNetwork");
  CHECK(string_in(calico, "/nodeAddressAutodetectionV4/kubernetes") == "NodeInternalIP");
  CHECK(string_in(calico, "/ipPools/0/encapsulation") == "VXLAN");
  const auto flannel =
      value_in(fitted("flannel",
                      "{kind: DaemonSet, metadata: {name: kube-flannel-ds}, spec: {template: "
                      "{spec: {containers: [{args: [--ip-masq]}]}}}}"),
               "/spec/template/spec/containers/0");
  CHECK(flannel.at("args") == Json::array({"--ip-masq", "--iface=$(POD_IP)"}));
  CHECK(string_in(flannel, "/env/0/valueFrom/fieldRef/fieldPath") == "status.podIP");
}

TEST_CASE_METHOD(ClusterWithNetwork, "Calico does not move to a release that drops its policies") {
  run("calico-system", "calico-node", "calico/node:v3.30.7");
  http->answer("/apis/policy.networking.k8s.io/v1alpha1/adminnetworkpolicies",
               {200, R"({"items": [{"metadata": {"name": "tenants"}}]})", {}});
  CHECK(choose("calico:v3.31.7").release);
  CHECK_THROWS_WITH(choose("calico:v3.32.1"),
                    Catch::Contains("no longer enforces adminnetworkpolicies/tenants"));
}

TEST_CASE("only newer releases of Calico refuse a processor such as kvm64") {
  CHECK(lacks_x86_64_v2("processor\t: 0\nflags\t\t: fpu sse sse2 pni cx16\n"));
  CHECK_FALSE(lacks_x86_64_v2("flags\t\t: fpu ssse3 sse4_1 sse4_2 popcnt\n"));
  CHECK_FALSE(lacks_x86_64_v2("Features\t: fp asimd\n"));
  CHECK_NOTHROW(refuse_old_processor(Version::parse("v3.30.7")));
  CHECK_NOTHROW(refuse_old_processor(std::nullopt));
  CHECK_THROWS_WITH(refuse_old_processor(Version::parse("v3.31.7")), Catch::Contains("x86-64-v2"));
}

TEST_CASE_METHOD(ClusterWithNetwork, "a cluster accepts no second pod network") {
  const auto wanting = [&](const std::string& word) {
    refuse_second_network({parse_pod_network(std::vector{word}, "/"), {}}, api);
  };
  for (const auto* word : {"bridge", "vxlan", "calico", "flannel"}) CHECK_NOTHROW(wanting(word));
  SECTION("beside the built-in one") {
    share_bridge("10.244.0.0/16", api, {});
    CHECK_NOTHROW(wanting("vxlan"));
    for (const auto* word : {"calico", "flannel"})
      CHECK_THROWS_WITH(wanting(word), Catch::Contains("its pods would stay on that"));
  }
  SECTION("beside another one") {
    run("kube-system", "cilium", "cilium/cilium:v1.18.4");
    for (const auto* word : {"bridge", "calico"})
      CHECK_THROWS_WITH(wanting(word), Catch::Contains("the cluster's pod network is cilium"));
  }
}

}  // namespace kcluster
