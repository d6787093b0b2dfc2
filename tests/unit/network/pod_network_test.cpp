#include "phases/network/pod_network.h"

#include <catch2/catch.hpp>

#include "base/error.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "phases/network/read_manifests.h"
#include "tests/support/fake_api.h"

namespace kcluster {
namespace {

constexpr const char* kCheckPod = "/api/v1/namespaces/kube-system/pods/kcluster-network-check";
constexpr const char* kGroup = "/apis/operator.tigera.io/v1";

/// A cluster that serves the kind Installation once the object `provider` exists, and whose pods
/// get the next of `addresses`.
struct Network {
  std::shared_ptr<FakeApi> http = std::make_shared<FakeApi>();
  MemoryClock clock;
  MemoryFiles files;
  Client api{http, {&clock, Seconds(60)}};
  MemorySystem system;
  Report report;
  PodNetworkPlan plan;
  std::string provider = "installations.operator.tigera.io";
  std::deque<std::string> addresses{"10.244.0.2"};

  Network() {
    http->answer(kGroup, FakeApi::status(404, "NotFound", "no such group"));
    http->react([this](const ApiPath& path, Json& object) {
      if (path.name == provider)
        http->answer(
            kGroup,
            {200, R"({"resources": [{"name": "installations", "kind": "Installation"}]})", {}});
      if (path.resource != "pods" || addresses.empty()) return;
      object["status"]["podIP"] = addresses.front();
      addresses.pop_front();
    });
  }

  void apply(const std::vector<std::string>& texts) {
    PodNetworkChoice choice{PodNetworkChoice::Kind::manifest};
    for (const auto& text : texts) {
      choice.sources.push_back({"/" + std::to_string(choice.sources.size()) + ".yaml"});
      files.write(choice.sources.back().location, text, {});
    }
    plan.kind = choice.kind;
    plan.node = "n1";
    plan.manifests = read_pod_network(choice, {files, system, clock, report}).manifests;
    run();
  }
  void run() {
    Ports ports{files, system, clock, report, [this](const Endpoint&) { return http; }};
    pod_network(plan, api, ports);
  }

  std::vector<std::string> applied() const {
    std::vector<std::string> kinds;
    for (const auto& sent : http->sent())
      if (sent.request.path.ends_with("?fieldManager=kcluster&force=true"))
        kinds.push_back(Json::parse(sent.request.body)["kind"]);
    return kinds;
  }
};

const char* kInstallation = R"(
apiVersion: operator.tigera.io/v1
kind: Installation
metadata: {name: default}
spec: {calicoNetwork: {ipPools: [{cidr: 10.244.0.0/16}]}}
)";
const char* kOperator = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: operator}}";

std::string config_map(std::size_t bytes) {
  return "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {a: " +
         std::string(bytes, 'x') + "}}\n";
}

const char* kManifest = R"(
apiVersion: operator.tigera.io/v1
kind: Installation
metadata: {name: default}
---
apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: ServiceAccount, metadata: {name: op, namespace: tigera}}
- {apiVersion: v1, kind: Namespace, metadata: {name: tigera}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: installations.operator.tigera.io}
spec:
  group: operator.tigera.io
  names: {kind: Installation, plural: installations}
  versions: [{name: v1, served: true}]
)";

}  // namespace

TEST_CASE("no pod network is no work") {
  Network n;
  n.run();
  CHECK(n.files.changes().empty());
  CHECK(n.http->sent().empty());
}

TEST_CASE("a bridge is shared in the cluster and laid down on the node") {
  Network n;
  n.plan.kind = PodNetworkPlan::Kind::bridge;
  n.plan.pod_subnet = "10.244.0.0/16";
  n.plan.bridge = {"n1", "/usr/bin/kcluster"};
  n.http->put("/api/v1/nodes/n1", {{"apiVersion", "v1"},
                                   {"kind", "Node"},
                                   {"metadata", {{"name", "n1"}}},
                                   {"spec", {{"podCIDRs", {"10.244.0.0/24"}}}}});
  n.run();
  CHECK(n.http->object("/api/v1/namespaces/kube-system/configmaps/kcluster-pod-network"));
  CHECK(n.files.look("/etc/cni/net.d/10-kcluster.conflist"));
  CHECK(n.files.look("/etc/systemd/system/kcluster-pod-network.service"));
}

TEST_CASE("a manifest is applied kinds first, namespaces next") {
  Network n;
  n.apply({kManifest});
  CHECK(n.applied() == std::vector<std::string>{"CustomResourceDefinition", "Namespace",
                                                "Installation", "ServiceAccount"});
  CHECK_FALSE(n.http->object(kCheckPod));
}

TEST_CASE("an object waits for the operator that creates its kind, in whichever file it is") {
  Network n;
  n.provider = "operator";
  n.apply({kInstallation, kOperator});
  CHECK(n.applied() == std::vector<std::string>{"Deployment", "Installation"});
}

TEST_CASE("a kind that is never served is named, with the network's pods that do not start") {
  Network n;
  n.http->put("/api/v1/namespaces/tigera/pods/operator-1", Json::parse(R"({
    "metadata": {"namespace": "tigera", "name": "operator-1"}, "spec": {"hostNetwork": true},
    "status": {"containerStatuses": [{"state": {"waiting": {"reason": "ImagePullBackOff"}}}]}})"));
  try {
    n.apply({kOperator, kInstallation});
    FAIL("no error");
  } catch (const Error& error) {
    CHECK_THAT(render(error), Catch::Contains("the kind Installation of operator.tigera.io/v1") &&
                                  Catch::Contains("ImagePullBackOff"));
  }
}

TEST_CASE("a network that gives no address is a failure, whatever an earlier check's pod got") {
  Network n;
  n.addresses.clear();
  n.http->put(kCheckPod, {{"metadata", {{"name", "kcluster-network-check"}}},
                          {"status", {{"podIP", "10.244.0.2"}}}});
  CHECK_THROWS_WITH(n.apply({kOperator}), Catch::Contains("a pod on n1 to get an address"));
  CHECK_FALSE(n.http->object(kCheckPod));
}

TEST_CASE("an address from another network does not count") {
  Network n;
  n.provider = "operator";
  n.addresses = {"10.85.0.2"};
  CHECK_THROWS_WITH(n.apply({kOperator, kInstallation}), Catch::Contains("it got 10.85.0.2"));
  n.addresses = {"10.85.0.3", "10.244.0.2"};
  CHECK_NOTHROW(n.run());
}

TEST_CASE("the API server's size limit holds for each object, not for the file") {
  Network n;
  n.apply({config_map(1600000) + config_map(1600000)});
  CHECK(n.applied().size() == 2);
  CHECK_THROWS_WITH(n.apply({config_map(3200000)}), Catch::Contains("ConfigMap a is larger"));
}

TEST_CASE("a download advises a proxy only if the way to the server may be the cause") {
  Network n;
  const auto remedy_after = [&](const auto& failure) {
    const Dial dial = [&](const Endpoint&) -> std::shared_ptr<Http> { throw failure; };
    Ports ports{n.files, n.system, n.clock, n.report, dial};
    ports.environment = [](const auto&) { return std::optional<std::string>(); };
    try {
      read_manifest({"https://example.org/network.yaml"}, ports);
    } catch (const Error& error) {
      return error.remedy;
    }
    return std::string();
  };
  CHECK_THAT(remedy_after(Silence("no response")), Catch::StartsWith("set https_proxy"));
  CHECK_THAT(remedy_after(Error("cannot load libcurl", "install it")),
             Catch::StartsWith("install it"));
}

TEST_CASE("a manifest that does not exist or is empty is the user's mistake") {
  Network n;
  CHECK_THROWS_WITH(n.apply({"# nothing\n"}), Catch::Contains("contains no objects"));
  CHECK_THROWS_WITH(read_pod_network({PodNetworkChoice::Kind::manifest, {{"/none.yaml"}}},
                                     {n.files, n.system, n.clock, n.report}),
                    Catch::Contains("/none.yaml does not exist"));
}

}  // namespace kcluster
