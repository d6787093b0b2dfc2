#include "phases/overview/report/cluster_status.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/json_in.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "plan/machines/few_names.h"
#include "report/columns.h"
#include "report/etcd.h"
#include "report/tokens.h"
#include "status/findings/all.h"
#include "status/verdict.h"
#include "status/findings/maintenance.h"

namespace kcluster {
namespace {

constexpr std::size_t kMostNodeRows = 50, kMostProblemLines = 3;

bool is_pending(const ClusterStatus& status, const char* part) {
  return std::count(status.pending.begin(), status.pending.end(), part) > 0;
}

Result cluster_result(const ClusterStatus& status) {
  std::string words = is_pending(status, "the API server") ? "" : "no API server responded\n";
  if (!status.endpoint.empty())
    words = fmt::format("Kubernetes {} at {}\n", status.version, status.endpoint);
  return {"cluster", {{"version", status.version}, {"endpoint", status.endpoint}}, words};
}

/// Its text is the verdict, the faults that no table shows, and the first few of the others.
Result health_result(const ClusterStatus& status, Time now) {
  const auto verdict = judge(status, now);
  auto words = fmt::format("cluster health: {}\n",
                           status.pending.empty() ? health_name(verdict.health) : "still checking");
  auto faults = problems_beyond_parts(status, now);
  if (status.pending.empty() && verdict.health != ClusterHealth::unknown)
    for (const auto& reason : verdict.why)
      if (faults.size() < kMostProblemLines && std::ranges::count(faults, reason) == 0)
        faults.push_back(reason);
  if (const auto lost = lost_quorum(status); lost && status.fleet_command.empty()) {
    std::erase(faults, *lost);
    faults.push_back(*lost +
                     "; start the other members, or if they are lost for good: "
                     "kcluster etcd restore --from-member");
  }
  for (const auto& fault : faults) words += "problem: " + fault + "\n";
  Json health{{"state", health_name(verdict.health)}, {"reasons", verdict.why}};
  for (const auto& reason : etcd_faults(status))
    if (std::ranges::count(verdict.why, reason) > 0) health["etcdReasons"].push_back(reason);
  return {"health", health, words};
}

std::string condition(const NodeStatus& node) {
  return std::string(node.ready ? "Ready" : "NotReady") +
         (node.cordoned ? ",SchedulingDisabled" : "");
}

std::string nodes_table(const std::vector<NodeStatus>& nodes) {
  Rows rows{{"NODE", "STATUS", "ROLES", "VERSION", "RUNTIME", "ADDRESS"}};
  std::string faults;
  for (const auto& node : nodes) {
    const auto roles = join(node.roles, ",");
    rows.push_back({node.name, condition(node), roles.empty() ? "<none>" : roles,
                    or_dash(node.version), or_dash(node.runtime), or_dash(node.address)});
    if (!node.ready) faults += fmt::format("{}: {}\n", node.name, node.why);
  }
  return nodes.empty() ? "" : columns(rows) + faults;
}

/// "997 Ready, 3 NotReady": the most frequent first.
std::string tally(const std::vector<NodeStatus>& nodes, std::string (*kind_of)(const NodeStatus&)) {
  std::map<std::string, std::size_t> counts;
  for (const auto& node : nodes) ++counts[kind_of(node)];
  std::vector<std::pair<std::string, std::size_t>> kinds(counts.begin(), counts.end());
  std::ranges::stable_sort(kinds, std::greater(), [](const auto& kind) { return kind.second; });
  std::vector<std::string> parts;
  for (const auto& [kind, count] : kinds) parts.push_back(fmt::format("{} {}", count, kind));
  return join(parts, ", ");
}

/// Lists the nodes that take no pods, those that are not ready first.
std::string nodes_summary(std::vector<NodeStatus> nodes) {
  auto words = fmt::format("{} nodes: {}\nkubelets: {}\n", nodes.size(), tally(nodes, condition),
                           tally(nodes, [](const auto& node) { return or_dash(node.version); }));
  std::erase_if(nodes, [](const NodeStatus& node) { return node.ready && !node.cordoned; });
  std::ranges::stable_sort(nodes, {}, &NodeStatus::ready);
  const auto shown = std::min(nodes.size(), kMostNodeRows), more = nodes.size() - shown;
  nodes.resize(shown);
  words += nodes_table(nodes);
  if (more > 0) words += fmt::format("{} more need attention; ", more);
  return words + "`kcluster status --all` lists every node\n";
}

Result nodes_result(const std::vector<NodeStatus>& nodes, NodeRows rows) {
  Json list = Json::array();
  for (const auto& node : nodes)
    list.push_back({{"name", node.name},
                    {"roles", node.roles},
                    {"ready", node.ready},
                    {"cordoned", node.cordoned},
                    {"why", node.why},
                    {"version", node.version},
                    {"runtime", node.runtime},
                    {"address", node.address}});
  const bool whole = rows == NodeRows::all || nodes.size() <= kMostNodeRows;
  return {"nodes", std::move(list), whole ? nodes_table(nodes) : nodes_summary(nodes)};
}

std::string health(const ComponentStatus& component) {
  if (component.late) return component.why;
  const std::string word =
      component.well ? (component.leads ? "healthy (leader)" : "healthy") : "UNHEALTHY";
  return component.evidence == ComponentStatus::Evidence::pod ? word + " (reported by its pod)"
                                                              : word;
}

Result components_result(const std::vector<ComponentStatus>& components) {
  Rows rows{{"COMPONENT", "NODE", "HEALTH"}};
  Json list = Json::array();
  std::string faults;
  for (const auto& each : components) {
    rows.push_back({each.name, each.node, health(each)});
    if (!each.well && !each.late)
      faults += fmt::format("{} on {}: {}\n", each.name, each.node, each.why);
    const bool asked = each.evidence == ComponentStatus::Evidence::answer;
    list.push_back({{"node", each.node},
                    {"name", each.name},
                    {"healthy", each.well},
                    {"timedOut", each.late},
                    {"isLeader", each.leads},
                    {"evidence", asked ? "answer" : "pod"},
                    {"why", each.why}});
  }
  return {"components", std::move(list), components.empty() ? "" : columns(rows) + faults};
}

Result etcd_result(const std::optional<EtcdHealth>& etcd) {
  if (!etcd) return {"etcd", nullptr, ""};
  return status_result(*etcd, MemberColumns::brief);
}

Result backup_result(const ClusterStatus& status, Time now) {
  if (!status.backup)
    return {"backup", nullptr, status.etcd ? "no etcd backup was taken on this node\n" : ""};
  const auto& backup = *status.backup;
  const auto age = std::chrono::duration_cast<Seconds>(now - backup.taken);
  return {"backup",
          {{"taken", rfc3339(backup.taken)},
           {"ageSeconds", age.count()},
           {"file", backup.file},
           {"revision", backup.revision}},
          fmt::format("last good backup {} ago (revision {}): {}{}\n", short_span(age),
                      backup.revision, backup.file,
                      status.backup_gone ? " is gone: moved, deleted, or its disk is not mounted"
                                         : "")};
}

Result changes_result(const ClusterStatus& status, Time now) {
  if (!status.changes_reach) return {"changesSavedUntil", nullptr, ""};
  const auto age = std::max(std::chrono::floor<Seconds>(now - *status.changes_reach), Seconds(0));
  return {"changesSavedUntil", rfc3339(*status.changes_reach),
          fmt::format("etcd's changes are saved up to {} ({} ago)\n", rfc3339(*status.changes_reach),
                      short_span(age))};
}

std::string expiry_words(const CertificateStatus& certificate, Time now) {
  const auto left = certificate.expires - std::chrono::floor<Seconds>(now);
  const auto when = rfc3339(Time(certificate.expires));
  return left < Seconds(0)
             ? fmt::format("{} EXPIRED on {}", certificate.file, when)
             : fmt::format("{} expires in {}, on {}", certificate.file,
                           short_span(std::chrono::duration_cast<Seconds>(left)), when);
}

Result certificates_result(const std::vector<CertificateStatus>& certificates, Time now) {
  Json list = Json::array();
  std::string words;
  for (const auto& each : certificates) {
    const auto left = each.expires - std::chrono::floor<Seconds>(now);
    list.push_back({{"file", each.file},
                    {"isCA", each.authority},
                    {"expires", rfc3339(Time(each.expires))},
                    {"secondsLeft", std::chrono::duration_cast<Seconds>(left).count()}});
    if (words.empty()) words += expiry_words(each, now) + "\n";
  }
  return {"certificates", std::move(list), words};
}

Result tokens_result(const std::vector<TokenSecret>& tokens) {
  Json list = Json::array();
  std::string words;
  for (const auto& token : tokens) {
    list.push_back({{"id", token.id},
                    {"expires", token.expires},
                    {"usages", token.usages},
                    {"description", token.description}});
    if (!token.usages.empty())  // the others only time the life of shared certificates
      words += fmt::format("bootstrap token {} {}\n", token.id,
                           token.expires.empty() ? "never expires" : "expires " + token.expires);
  }
  return {"tokens", std::move(list), words};
}

Result local_path_result(const std::optional<LocalPathStatus>& status) {
  constexpr std::size_t kShown = 5;
  if (!status) return {"localPath", nullptr, ""};
  Json list = Json::array();
  std::string words;
  for (const auto& each : status->kept) {
    const auto& volume = each.volume;
    list.push_back({{"name", volume.name},
                    {"claim", volume.claim},
                    {"node", volume.node},
                    {"until", rfc3339(each.until)},
                    {"obstacle", each.obstacle}});
    if (list.size() <= kShown)
      words += fmt::format("deleted volume of {} ({}) is kept on {} until {}{}\n", volume.claim,
                           volume.name, volume.node, rfc3339(each.until),
                           each.obstacle.empty() ? "" : ", and while " + each.obstacle);
  }
  if (list.size() > kShown)
    words += fmt::format("and {} more deleted volumes; -o json lists all\n", list.size() - kShown);
  return {"localPath",
          {{"erasesAtOnce", status->erases_at_once},
           {"keepDeletedVolumes", status->keep},
           {"deletedVolumes", list}},
          words};
}

Result unseen_result(const std::vector<std::string>& unseen) {
  std::string words;
  for (const auto& each : unseen) words += "unknown: " + each + "\n";
  return {"unchecked", unseen, words};
}

Result single_points_result(const ClusterStatus& status) {
  constexpr std::size_t kShown = 5;
  Result result{"singlePointsOfFailure", Json::array(), ""};
  for (const auto& [node, lost] : single_points_of_failure(status)) {
    result.value.push_back({{"node", node}, {"stops", lost}});
    if (result.value.size() <= kShown)
      result.words += fmt::format("losing {} would stop {}\n", node, few_names(lost));
  }
  if (result.value.size() > kShown)
    result.words += fmt::format("and so for {} more nodes; -o json lists all\n",
                                result.value.size() - kShown);
  return result;
}

Result protections_result(const std::vector<MissingProtection>& missing) {
  Json list = Json::array();
  for (const auto& each : missing)
    list.push_back({{"name", each.name}, {"what", each.what}, {"key", each.key}});
  return {"missingProtections", list, missing_protections_line(list)};
}

Result warnings_result(const ClusterStatus& status, Time now) {
  Result result{"warnings", Json::array(), ""};
  for (const auto& each : findings_beyond_parts(status, now)) {
    if (each.is_problem() || is_maintenance(each, status)) continue;
    result.value.push_back(finding_text(each, status.node));
    result.words += "warning: " + finding_text(each, status.node) + "\n";
  }
  return result;
}

Result maintenance_result(const ClusterStatus& status, Time now) {
  const auto text = maintenance_text(status, now);
  return {"maintenance", text, text.empty() ? "" : "maintenance: " + text + "\n"};
}

/// Its text is in the results "health" and "warnings".
Result findings_result(const ClusterStatus& status, Time now) {
  Result result{"findings", Json::array(), ""};
  for (const auto& each : lasting_findings(status, now)) result.value.push_back(finding_json(each));
  return result;
}

}  // namespace

std::string missing_protections_line(const Json& missing) {
  std::vector<std::string> whats, keys;
  for (const auto& each : missing) {
    whats.push_back(string_in(each, "/what"));
    keys.push_back(string_in(each, "/key"));
  }
  if (whats.empty()) return {};
  return fmt::format("this cluster lacks {}; in a Machines file, set {}\n", join(whats, ", "),
                     join(keys, ", "));
}

std::vector<Result> cluster_status_results(const ClusterStatus& status, Time now, NodeRows rows) {
  return {health_result(status, now),
          maintenance_result(status, now),
          cluster_result(status),
          nodes_result(status.nodes, rows),
          components_result(status.components),
          etcd_result(status.etcd),
          backup_result(status, now),
          changes_result(status, now),
          certificates_result(status.certificates, now),
          tokens_result(status.tokens),
          local_path_result(status.local_path),
          unseen_result(status.unseen),
          single_points_result(status),
          protections_result(status.missing_protections),
          warnings_result(status, now),
          findings_result(status, now)};
}

}  // namespace kcluster
