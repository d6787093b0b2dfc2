#include "phases/monitor/worker_report.h"

#include <algorithm>

#include "base/json_in.h"
#include "host/rfc3339.h"
#include "status/findings/all.h"
#include "status/nodes.h"

namespace kcluster {
namespace {

constexpr std::size_t kLongestReport = 8192;  // all of them share the ledger's ConfigMap
constexpr std::chrono::hours kRefresh{1};
constexpr std::chrono::days kSilence{1};

std::string text_of(const Json& report) {
  return report.dump(-1, ' ', false, Json::error_handler_t::replace);
}

Time time_of(const Json& report) { return parse_time(string_in(report, "/time")).value_or(Time()); }

HealthFinding silent_monitor(const NodeStatus& worker, Time last, Time now) {
  return {HealthFinding::Severity::warning,
          "timer-failing",
          "report",
          worker.name,
          "the monitor of " + worker.name + " last reported " + due_text(last, now),
          {"see why", "kcluster status", worker.name, "doctor"}};
}

}  // namespace

std::string due_worker_report(const ClusterStatus& status, Time now) {
  const auto own = std::ranges::find(status.nodes, status.node, &NodeStatus::name);
  if (own == status.nodes.end()) return {};
  Json report{{"time", rfc3339(now)}, {"findings", Json::array()}};
  // The control planes see for themselves whether the node and its kubelet work.
  for (const auto& each : findings_beyond_parts(status, now)) {
    if (each.node != status.node) continue;
    auto& findings = report["findings"];
    findings.push_back(finding_json(each));
    if (text_of(report).size() > kLongestReport) findings.erase(findings.size() - 1);
  }
  const auto last = parse_json(own->report);
  const bool is_recent = std::chrono::abs(now - time_of(last)) < kRefresh;
  return is_recent && value_in(last, "/findings") == report["findings"] ? "" : text_of(report);
}

void publish_worker_report(const ClusterStatus& status, Time now, Client api) {
  const auto report = due_worker_report(status, now);
  if (report.empty()) return;
  api.change("/api/v1/nodes/" + status.node,
             [&](Json& node) { node["metadata"]["annotations"][kReportAnnotation] = report; });
}

HealthFindings reported_findings(const NodeStatus& worker, Time now) {
  if (worker.report.empty() || worker.report.size() > kLongestReport) return {};
  const auto report = parse_json(worker.report);
  HealthFindings found;
  for (const auto& fields : list_in(report, "/findings")) {
    auto finding = finding_in(fields);
    if (finding.node != worker.name) continue;
    finding.remedy = remedy_of_worker(finding.remedy, worker.name);
    found.push_back(std::move(finding));
  }
  if (const auto last = time_of(report); now - last > kSilence)
    found.push_back(silent_monitor(worker, last, now));
  return found;
}

}  // namespace kcluster
