#include "phases/reconfigure/next_steps.h"

#include <catch2/catch.hpp>

#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "http/memory_http.h"
#include "kube/kubeconfig.h"
#include "kubernetes/paths.h"
#include "status/api_balancer.h"

namespace kcluster {
namespace {

/// What c1 prints after its move from 10.0.0.1 to 10.0.0.7. The cluster also has the worker w1.
std::string printed_after_move(const std::string& endpoint, const Json& balanced) {
  MemoryFiles files;
  MemorySystem system{Machine{}};
  MemoryClock clock;
  Report report;
  auto api = std::make_shared<MemoryHttp>();
  for (const std::string name : {"c1", "w1"})
    api->put("/api/v1/nodes/" + name, {{"metadata", {{"name", name}}}});
  Kubeconfig admin{"kubernetes", "admin", "https://" + endpoint, "CA"};
  admin.token = std::make_shared<const Secret>("token");
  files.write(paths::admin_conf, kubeconfig_text(admin), {0600});
  files.write("/etc/kubernetes/manifests/kube-apiserver.yaml",
              "spec: {containers: [{name: kube-apiserver, command: [kube-apiserver, "
              "--advertise-address=10.0.0.7, --secure-port=8443, --tls-cert-file=a, "
              "--tls-private-key-file=b, --client-ca-file=c]}]}",
              {});
  files.write(api_balancer_state_path(), Json{{"servers", balanced}}.dump(), {});
  NodeChange change;
  change.node = "c1";
  change.address_before = "10.0.0.1";
  change.address_after = "10.0.0.7";
  const Dial dial = [&](const Endpoint&) { return api; };
  return steps_after_move(change, {files, system, clock, report, dial, {}, {}, {}, {}}).words;
}

}  // namespace

TEST_CASE("after the only control plane has moved, each other node gets a command") {
  CHECK_THAT(printed_after_move("10.0.0.7:8443", Json::array()),
             Catch::EndsWith("on w1: kcluster reconfigure address --endpoint 10.0.0.7:8443\n"));
  // This node's balancer may have followed already.
  const auto known = GENERATE("10.0.0.1:8443", "10.0.0.7:8443");
  CHECK_THAT(printed_after_move("127.0.0.1:7445", Json::array({known})),
             Catch::Contains("on w1: kcluster api-balancer install 10.0.0.7:8443\n") &&
                 !Catch::Contains("on c1") && !Catch::Contains("DNS record"));
}

TEST_CASE("balancers that know another control plane follow a move by themselves") {
  CHECK_THAT(printed_after_move("127.0.0.1:7445", Json::array({"10.0.0.1:8443", "10.0.0.2:8443"})),
             Catch::Contains("learn the new address") && !Catch::Contains("on w1"));
}

TEST_CASE("a load balancer of the user's has to follow a move") {
  CHECK_THAT(printed_after_move(GENERATE("lb.example.org:6443", "127.0.0.1:7445"), Json::array()),
             Catch::EndsWith("points to 10.0.0.1, change it to 10.0.0.7\n"));
}

}  // namespace kcluster
