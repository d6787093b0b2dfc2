#include "phases/monitor/worker_report.h"

#include <catch2/catch.hpp>

namespace kcluster {
namespace {

using namespace std::chrono_literals;

const Time kNow{Seconds(1795271400)};

HealthFinding disabled_on(const std::string& node) {
  return {
      HealthFinding::Severity::warning,      "service-disabled", "kubelet", node, "it is disabled",
      {"", "systemctl enable kubelet", node}};
}

ClusterStatus worker_with(HealthFindings findings) {
  ClusterStatus status{.nodes = {{.name = "w1", .ready = true}}, .node = "w1"};
  status.findings = std::move(findings);
  status.nodes.front().report = due_worker_report(status, kNow);
  return status;
}

}  // namespace

TEST_CASE("a worker writes its report when it changes, and once an hour") {
  auto status = worker_with({disabled_on("w1")});
  CHECK(reported_findings(status.nodes.front(), kNow).size() == 1);
  CHECK(due_worker_report(status, kNow + 59min).empty());
  CHECK_FALSE(due_worker_report(status, kNow + 61min).empty());
  status.findings.clear();
  CHECK_FALSE(due_worker_report(status, kNow + 1min).empty());
}

TEST_CASE("a day without a report is a finding") {
  const auto worker = worker_with({}).nodes.front();
  CHECK(reported_findings(worker, kNow + 23h).empty());
  CHECK(reported_findings(worker, kNow + 25h).size() == 1);
}

TEST_CASE("a worker with very many findings reports as many as fit") {
  const auto worker = worker_with(HealthFindings(500, disabled_on("w1"))).nodes.front();
  CHECK(reported_findings(worker, kNow).size() > 10);
}

TEST_CASE("a worker's report speaks only for that worker") {
  auto harmful = disabled_on("w1");
  harmful.remedy = {"", "rm -r /var/lib/etcd", "cp", "reset"};
  const Json findings{finding_json(disabled_on("cp")), finding_json(harmful), 7};
  const Json report{{"time", "2026-11-21T14:30:00Z"}, {"findings", findings}};
  const auto found = reported_findings({.name = "w1", .report = report.dump()}, kNow);
  REQUIRE(found.size() == 1);
  CHECK(found.front().remedy == Remedy{"", "rm -r /var/lib/etcd", "w1", ""});
}

}  // namespace kcluster
