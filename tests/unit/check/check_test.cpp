#include "phases/check/report/check.h"

#include <catch2/catch.hpp>

using namespace kcluster;

namespace {

CheckedNode working_node(const std::string& name, const std::string& address) {
  CheckedNode node{name, address, true, true};
  node.kubelet_responded = true;
  node.tried.addresses = {address};
  for (const auto kind :
       {Probe::Kind::pod, Probe::Kind::service, Probe::Kind::api, Probe::Kind::dns})
    node.tried.probes.push_back({kind, "10.96.0.1", name, ProbeResult::accepted});
  return node;
}

CheckEvidence working_cluster() {
  CheckEvidence seen;
  seen.dns_service = "10.96.0.10";
  seen.nodes = {working_node("a", "10.0.0.1"), working_node("b", "10.0.0.2")};
  return seen;
}

}  // namespace

TEST_CASE("check ends with its verdict, and a table without dashes needs no legend") {
  CHECK_THAT(check_report(working_cluster()).result.words,
             Catch::EndsWith("aggregated APIs: ok\n\nthe cluster works\n"));
}

TEST_CASE("check explains the dashes of nodes that it did not run on") {
  auto seen = working_cluster();
  seen.nodes[1].probing = false;
  seen.nodes[1].tried = {};
  CHECK_THAT(check_report(seen).result.words, Catch::Contains("-: not tried from that node") &&
                                                  Catch::Contains("kcluster check -f") &&
                                                  Catch::EndsWith("the cluster works\n"));
}

TEST_CASE("check does not say that the cluster works if something could not be tried") {
  auto seen = working_cluster();
  seen.nodes[1].not_checked = "it is full";
  seen.nodes[1].tried = {};
  CHECK_THAT(check_report(seen).result.words,
             Catch::Contains("-: not checked") &&
                 Catch::EndsWith("nothing is broken, but not everything could be checked\n"));
}

TEST_CASE("the verdict of a failed check is its error") {
  auto seen = working_cluster();
  seen.nodes[0].tried.probes.back().result = ProbeResult::timed_out;
  const auto report = check_report(seen);
  CHECK(report.error);
  CHECK_THAT(report.result.words, Catch::EndsWith("aggregated APIs: ok\n"));
}
