#include "status/pod_network.h"

#include <catch2/catch.hpp>

#include "base/yaml.h"
#include "host/rfc3339.h"

namespace kcluster {
namespace {

std::optional<Finding> network_finding(const std::string& container, const char* time = "00:01:00",
                                       const std::string& log = "cannot reach Typha\n") {
  const auto pod = read_yaml(R"(
metadata: {name: calico-node-x, namespace: calico-system, creationTimestamp: "2026-01-01T00:00:00Z"}
spec: {nodeName: a, hostNetwork: true}
status: {phase: Running, containerStatuses: [)" +
                                 container + "]}",
                             "pod")
                       .front()
                       .root;
  return network_pod_finding(
      pod, [&](const Json&, const Json&) { return log; },
      parse_time(std::string("2026-01-01T") + time + "Z").value());
}

}  // namespace

TEST_CASE("a crashing network pod is named with its last words") {
  const auto found = network_finding(
      "{state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {exitCode: 1}}}");
  REQUIRE(found);
  CHECK(found->weight == Finding::Weight::error);
  CHECK(found->what ==
        "the pod network's pod calico-system/calico-node-x on a fails: CrashLoopBackOff; its last "
        "words: cannot reach Typha");
}

TEST_CASE("the cause of a crash is shown before a start script's last line") {
  const std::string cause =
      GENERATE("2026-01-01 00:00:09.120 [ERROR][9] startup.go 183: invalid CIDR",
               "2026-01-01 00:00:09.120 [WARNING][9] startup.go 512: no IPv4 address was found",
               "E0101 00:00:09.120000       1 main.go:293] br_netfilter is missing");
  const auto log = "[WARNING][9] an earlier warning\n" + cause +
                   "\nError budgets are no log level\n[WARNING][9] utils.go 47: Terminating\n"
                   "Calico node failed to start\n";
  CHECK_THAT(network_finding("{state: {terminated: {exitCode: 1}}}", "00:01:00", log).value().what,
             Catch::EndsWith("last words: " + cause + " ... Calico node failed to start"));
}

TEST_CASE("a network pod may pull for long, but has to get ready soon after it starts") {
  const auto* pulling = "{state: {waiting: {reason: ContainerCreating}}}";
  const auto* running = R"({state: {running: {startedAt: "2026-01-01T00:00:10Z"}}})";
  CHECK(network_finding(pulling, "00:20:00").value().weight == Finding::Weight::warning);
  CHECK(network_finding(running).value().weight == Finding::Weight::warning);
  CHECK(network_finding(running, "00:05:00").value().weight == Finding::Weight::error);
}

TEST_CASE("a network pod whose node is lost is not blamed") {
  CHECK_FALSE(network_finding("{ready: true, state: {running: {}}}"));
}

}  // namespace kcluster
