#include "node/leader_lease.h"

#include <catch2/catch.hpp>

#include "base/json_in.h"
#include "cri/memory_cri.h"
#include "host/memory_files.h"
#include "http/memory_http.h"
#include "kubernetes/paths.h"
#include "manifest/static_pod.h"

namespace kcluster {
namespace {

constexpr const char* kManager = "kube-controller-manager";
constexpr const char* kManagersLease =
    "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager";

/// Its controller manager runs, and the Lease names its host.
struct LeadingNode {
  MemoryFiles files;
  MemoryCri cri;
  std::shared_ptr<MemoryHttp> api = std::make_shared<MemoryHttp>();
  std::function<void()> after_metrics = [] {};

  LeadingNode() {
    for (const std::string name : {kManager, "kube-apiserver"}) {
      const Json container{{"name", name}, {"command", {name, "--advertise-address=10.0.0.1"}}};
      files.write(manifest_path(name), Json{{"spec", {{"containers", {container}}}}}.dump(), {});
    }
    files.write(paths::admin_conf, R"({"current-context": "a",
      "contexts": [{"name": "a", "context": {"cluster": "a", "user": "a"}}],
      "clusters": [{"name": "a", "cluster": {"server": "https://10.0.0.100:6443"}}],
      "users": [{"name": "a", "user": {"token": "t"}}]})",
                {});
    Sandbox pod;
    pod.id = "pod";
    pod.name = std::string(kManager) + "-ubuntu";
    pod.namespace_ = "kube-system";
    pod.labels = {{"component", kManager}, {"tier", "control-plane"}};
    pod.annotations = {{"kubernetes.io/config.hash", "abc"}};
    Container container;
    container.id = "container";
    container.name = kManager;
    container.pod_id = pod.id;
    container.created = 1;
    container.pod_namespace = pod.namespace_;
    container.state = Container::State::running;
    cri.runtime.pods = {pod};
    cri.runtime.containers = {container};
    hold("ubuntu_1");
    say_in_metrics("1");
  }

  void hold(const char* holder) {
    api->put(kManagersLease, {{"spec", {{"holderIdentity", holder}}}});
  }
  void say_in_metrics(const std::string& leads) {
    api->answer(
        "/metrics",
        {200, "leader_election_master_status{name=\"kube-controller-manager\"} " + leads + "\n"});
  }
  std::string holder_after_stopping(const std::vector<std::string>& components = {kManager}) {
    const auto dial = [this](const Endpoint& peer) {
      if (peer.url.ends_with(":10257")) after_metrics();
      return api;
    };
    stop_leaders(components, cri, files, dial, {});
    return string_in(api->object(kManagersLease).value_or(Json()), "/spec/holderIdentity");
  }
};

}  // namespace

TEST_CASE("a leader's lease is released once its process has stopped") {
  LeadingNode node;
  bool had_stopped = false;
  node.api->react([&](const ApiPath&, Json&) { had_stopped = node.cri.pods().empty(); });
  CHECK(node.holder_after_stopping().empty());
  CHECK(had_stopped);
}

TEST_CASE("the lease of another machine with the same host name stays") {
  LeadingNode node;
  node.say_in_metrics("0");
  CHECK(node.holder_after_stopping() == "ubuntu_1");
}

TEST_CASE("a lease that has changed hands meanwhile stays") {
  LeadingNode node;
  node.after_metrics = [&] { node.hold("ubuntu_2"); };
  CHECK(node.holder_after_stopping() == "ubuntu_2");
}

TEST_CASE("a lease stays if its holder keeps running") {
  LeadingNode node;
  SECTION("it is not to be restarted") {
    CHECK(node.holder_after_stopping({"etcd"}) == "ubuntu_1");
  }
  SECTION("it runs outside the runtime") {
    node.cri.runtime.containers.clear();
    CHECK(node.holder_after_stopping() == "ubuntu_1");
  }
}

}  // namespace kcluster
