#include "phases/check/report/check.h"

#include <fmt/format.h>
#include <algorithm>
#include <map>
#include <set>

#include "diagnosis/check_causes.h"
#include "report/columns.h"

namespace kcluster {
namespace {

using Kind = Probe::Kind;
enum class Mark { skipped, passed, failed };

const char* cell(Mark mark) {
  return mark == Mark::passed ? "ok" : mark == Mark::failed ? "FAILED" : "-";
}
const char* name_of(Mark mark) {
  return mark == Mark::passed ? "passed" : mark == Mark::failed ? "failed" : "skipped";
}
Mark mark_of(bool tried, bool failed) {
  return failed ? Mark::failed : tried ? Mark::passed : Mark::skipped;
}

Mark probes_mark(const CheckedNode& node, Kind kind) {
  const auto passed = [&](const Probe& probe) { return probe.kind == kind && probe.passed(); };
  return mark_of(std::ranges::any_of(node.tried.probes, passed), node.failed(kind));
}

struct Column {
  const char *header, *key;
  Mark mark;
};

std::vector<Column> columns_of(const CheckedNode& node, const CheckEvidence& seen) {
  const bool shared = std::ranges::count(seen.cluster_faults, "address", &Finding::name) > 0 &&
                      std::ranges::count(seen.nodes, node.address, &CheckedNode::address) > 1;
  return {
      {"POD", "pod",
       mark_of(node.not_checked.empty(), !node.pod_error.empty() || !node.probe_error.empty())},
      {"POD-TO-POD", "podToPod", probes_mark(node, Kind::pod)},
      {"SERVICE", "service", probes_mark(node, Kind::service)},
      {"API", "api", probes_mark(node, Kind::api)},
      {"DNS", "dns", probes_mark(node, Kind::dns)},
      {"KUBELET", "kubelet",
       mark_of(node.kubelet_responded, !node.kubelet_error.empty() || !node.exec_error.empty())},
      {"ADDRESS", "address",
       mark_of(node.kubelet_responded || !node.tried.addresses.empty(),
               shared || !node.has_own_address())}};
}

const char* path_result(const Probe& probe) {
  if (probe.passed()) return "ok";
  if (probe.result == ProbeResult::not_tried) return "skipped";
  if (probe.result == ProbeResult::too_large) return "mtu";
  return probe.result == ProbeResult::timed_out ? "timeout" : "rejected";
}

/// Only with the nodes that take part in a failure, if there are many.
std::string matrix(const CheckEvidence& seen) {
  constexpr std::size_t kWidest = 8;
  std::map<std::pair<std::string, std::string>, std::string> cells;
  std::set<std::string> involved;
  for (const auto& node : seen.nodes)
    for (const auto& probe : node.tried.probes) {
      if (probe.kind != Kind::pod) continue;
      auto& text = cells[{node.name, probe.node}];
      if (text.empty() || !probe.passed()) text = path_result(probe);
      if (!probe.passed() && node.failed(Kind::pod)) involved.insert({node.name, probe.node});
    }
  if (involved.empty()) return "";
  std::vector<const CheckedNode*> shown;
  for (const auto& node : seen.nodes)
    if (shown.size() < kWidest && (seen.nodes.size() <= kWidest || involved.contains(node.name)))
      shown.push_back(&node);
  Rows rows{{"FROM \\ TO"}};
  for (const auto* to : shown) rows.front().push_back(to->name);
  for (const auto* from : shown) {
    if (!from->probing) continue;
    rows.push_back({from->name});
    for (const auto* to : shown) rows.back().push_back(or_dash(cells[{from->name, to->name}]));
  }
  return "\n" + columns(rows);
}

/// A line for each reason for a dash in the table of nodes.
std::string legend(const CheckEvidence& seen) {
  const auto has_dash = [&](const CheckedNode& node) {
    return std::ranges::count(columns_of(node, seen), Mark::skipped, &Column::mark) > 0;
  };
  std::set<std::string> lines;
  for (const auto& node : seen.nodes) {
    if (!has_dash(node)) continue;
    const bool only_a_target = !node.probing && node.not_checked.empty() && node.pod_error.empty();
    lines.insert(only_a_target ? "-: not tried from that node; `kcluster check -f FILE` tries from "
                                 "every machine that it reaches\n"
                               : "-: not checked, because of a warning or an error\n");
  }
  return fmt::to_string(fmt::join(lines, ""));
}

Result node_table(const CheckEvidence& seen) {
  Json nodes = Json::array();
  Rows rows{{"NODE"}};
  for (const auto& node : seen.nodes) {
    Json checks;
    rows.push_back({node.name});
    for (const auto& column : columns_of(node, seen)) {
      if (&node == &seen.nodes.front()) rows.front().emplace_back(column.header);
      rows.back().emplace_back(cell(column.mark));
      checks[column.key] = name_of(column.mark);
    }
    nodes.push_back({{"name", node.name}, {"checks", checks}});
  }
  return {"nodes", nodes, columns(rows) + legend(seen)};
}

Result path_table(const CheckEvidence& seen) {
  Json paths = Json::array();
  for (const auto& node : seen.nodes)
    for (const auto& probe : node.tried.probes)
      if (probe.kind == Kind::pod)
        paths.push_back({{"from", node.name},
                         {"to", probe.node},
                         {"address", probe.address},
                         {"result", path_result(probe)}});
  return {"paths", paths, matrix(seen)};
}

Result cluster_line(const CheckEvidence& seen, const std::vector<Finding>& errors) {
  const auto part = [&](const char* name, bool tried) {
    return mark_of(tried, std::ranges::count(errors, name, &Finding::name) > 0);
  };
  const bool counted_holders = std::ranges::any_of(
      seen.nodes, [](const CheckedNode& node) { return !node.tried.holders.empty(); });
  const auto virtual_ip = part("virtual IP", counted_holders), webhooks = part("webhook", true),
             apis = part("aggregated API", std::ranges::count(seen.not_checked, "aggregated API",
                                                              &Finding::name) == 0);
  const auto first =
      seen.virtual_ip.empty() ? "" : fmt::format("virtual IP: {}; ", cell(virtual_ip));
  const auto policies =
      mark_of(seen.has_seen_denial,
              std::ranges::count(seen.cluster_faults, "NetworkPolicy", &Finding::name) > 0);
  const auto last =
      seen.claims_policies ? fmt::format("; NetworkPolicies: {}", cell(policies)) : "";
  return {"cluster",
          {{"virtualIP", name_of(virtual_ip)},
           {"networkPolicies", name_of(policies)},
           {"webhooks", name_of(webhooks)},
           {"aggregatedAPIs", name_of(apis)}},
          fmt::format("{}webhooks: {}; aggregated APIs: {}{}\n", first, cell(webhooks), cell(apis),
                      last)};
}

}  // namespace

std::string CheckReport::verdict() const {
  return complete ? "the cluster works" : "nothing is broken, but not everything could be checked";
}

CheckReport check_report(const CheckEvidence& seen) {
  CheckReport report;
  Json findings = Json::array();
  Error error("the cluster does not work as its users need it",
              "apply each remedy on the node that it names, then run kcluster check again");
  for (auto finding : explain_check(seen)) {
    const bool fails = finding.weight == Finding::Weight::error;
    findings.push_back({{"severity", fails ? "error" : "warning"},
                        {"cause", finding.name},
                        {"node", finding.place},
                        {"what", finding.what},
                        {"remedy", finding.remedy}});
    (fails ? error.findings : report.warnings).push_back(finding);
  }
  report.complete = seen.not_checked.empty() &&
                    std::ranges::all_of(seen.nodes, &std::string::empty, &CheckedNode::not_checked);
  report.result = {
      "check",
      {{"passed", error.findings.empty()}, {"complete", report.complete}, {"findings", findings}},
      ""};
  for (const auto& part :
       {node_table(seen), cluster_line(seen, error.findings), path_table(seen)}) {
    report.result.value[part.name] = part.value;
    report.result.words += part.words;
  }
  if (!error.findings.empty()) report.error = error;
  if (!report.error) report.result.words += "\n" + report.verdict() + "\n";
  return report;
}

}  // namespace kcluster
