#include "status/pod_network.h"

#include <catch2/catch.hpp>

#include "base/text.h"
#include "base/yaml.h"
#include "host/rfc3339.h"
#include "http/api_path.h"
#include "tests/support/fake_api.h"

namespace kcluster {
namespace {

std::optional<Finding> network_finding(const std::string& container, const char* time = "00:01:00",
                                       const std::string& log = "cannot reach Typha\n",
                                       const std::string& event = "") {
  const auto api = std::make_shared<FakeApi>();
  if (!event.empty())
    api->scripted = {{200, R"({"items": [{"message": )" + Json(event).dump() + "}]}", {}}};
  const auto pod = read_yaml(R"(
metadata: {name: calico-node-x, namespace: calico-system, creationTimestamp: "2026-01-01T00:00:00Z"}
spec: {nodeName: a, hostNetwork: true}
status: {phase: Running, containerStatuses: [)" +
                                 container + "]}",
                             "pod")
                       .front()
                       .root;
  return network_pod_finding(
      pod, Client(api), [&](const Json&, const Json&) { return log; },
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

TEST_CASE("a network pod that runs but is not ready is explained by its probe, not by its log") {
  const auto* running = R"({state: {running: {startedAt: "2026-01-01T00:00:10Z"}}})";
  const auto* log = "[INFO] Received an update\n";
  CHECK_THAT(
      network_finding(
          running, "00:05:00", log,
          "Readiness probe failed: checking\nnot ready: failed to stat() nodename file\n")
          .value()
          .what,
      Catch::EndsWith("fails: it is not ready; Readiness probe failed: checking not ready: failed "
                      "to stat() nodename file"));
  CHECK_THAT(network_finding(running, "00:05:00", log, "an earlier pull failed").value().what,
             Catch::EndsWith("its last words: [INFO] Received an update"));
}

TEST_CASE("a Go panic is quoted, however long its trace is") {
  /// Honours tailLines, as the kubelet does.
  struct LogServer : FakeApi {
    std::vector<std::string> lines;
    Response get(const std::string& path) const override {
      const auto tail = std::stol(ApiPath::parse(path).value().query.at("tailLines"));
      const std::vector last(lines.end() - std::min(tail, std::ssize(lines)), lines.end());
      return {200, join(last, "\n"), {}};
    }
  };
  const std::string cause = GENERATE("panic: nil map", "fatal error: concurrent map writes");
  LogServer server;
  server.lines = {"[ERROR] an earlier error", cause, "", "goroutine 1 [running]:"};
  server.lines.resize(200, "\t/src/main.go:12 +0x1d");
  const auto last_run = Json::parse(R"({"state": {"terminated": {"exitCode": 2}}})");
  const auto pod = Json::parse(R"({"metadata": {"name": "typha", "namespace": "calico-system"}})");
  CHECK(last_words_of(pod, last_run, logs_through(server)) == cause);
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
