#include "observe/blocked_kubelet.h"

#include <catch2/catch.hpp>

#include "http/transfer_errors.h"
#include "tests/support/scripted_http.h"
#include "tests/unit/observe/examine_world.h"

namespace kcluster {
namespace {

ScriptedHttp::Line lease_renewed_at(const char* time) {
  return ScriptedHttp::says(200, Json{{"spec", {{"renewTime", time}}}}.dump());
}

template <class Thrown>
std::optional<Finding> finding_after(const std::vector<ScriptedHttp::Line>& leases) {
  ExaminedWorld world;
  auto ports = world.ports();
  ports.http = [](const Endpoint& peer) {
    CHECK(peer.url == "http://10.0.0.2:10250");
    const ScriptedHttp::Line fails = [](const Request&) -> Response { throw Thrown("no"); };
    return std::make_shared<ScriptedHttp>(std::vector{fails});
  };
  NodeStatus node;
  node.name = "w1";
  node.address = "10.0.0.2";
  return blocked_kubelet(node, {}, Client(std::make_shared<ScriptedHttp>(leases)), ports);
}

}  // namespace

TEST_CASE("a firewall is blamed only if the node lives and accepts no connection") {
  const std::vector renewing{lease_renewed_at("1"), lease_renewed_at("1"), lease_renewed_at("2")};
  CHECK_THAT(finding_after<NoConnection>(renewing).value().what, Catch::Contains("firewall"));
  CHECK_FALSE(finding_after<TimedOut>(renewing));
  CHECK_FALSE(finding_after<NoConnection>(std::vector(30, lease_renewed_at("1"))));
}

}  // namespace kcluster
