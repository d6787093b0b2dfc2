#include "status/findings/all.h"

#include <algorithm>
#include <set>

#include "status/cluster_faults.h"
#include "status/findings/credentials.h"
#include "status/findings/etcd_space.h"
#include "status/findings/node_certificates.h"
#include "status/findings/node_conditions.h"
#include "status/verdict.h"

namespace kcluster {
namespace {

HealthFinding unhealthy_part(const char* name, const std::string& subject, const std::string& node,
                             const std::string& what) {
  return {HealthFinding::Severity::problem,
          name,
          subject,
          node,
          what,
          {"find the cause", "kcluster doctor", node, "doctor"}};
}

void add_members(const EtcdHealth& etcd, HealthFindings& found) {
  for (const auto& each : etcd.members) {
    const auto label = member_label(each.member);
    const auto fault = quorum_fault(each, "");
    if (!each.late && !fault.empty())
      found.push_back(
          unhealthy_part("etcd-member-down", "", each.member.name, "etcd " + label + " " + fault));
    if (std::ranges::count(each.alarms, EtcdAlarm::Kind::no_space) > 0)
      found.push_back(unhealthy_part("etcd-no-space", "", each.member.name,
                                     "etcd " + label + " has the alarm NOSPACE"));
  }
}

const char* row_of_component(const std::string& name) {
  if (name == "kubelet") return "kubelet-down";
  return name == "kube-apiserver" ? "api-down" : "managers";
}

bool has_problem(const HealthFindings& found, std::string_view name) {
  return std::ranges::any_of(
      found, [&](const HealthFinding& each) { return each.name == name && each.is_problem(); });
}

void drop_consequences(HealthFindings& found) {
  const bool has_webhook_fault =
      has_problem(found, "webhook-certificate") || has_problem(found, "webhook");
  const bool takes_no_pods = has_problem(found, "no-schedulable-node");
  std::set<std::string> under_pressure;
  for (const auto& each : found)
    if (each.name == "pressure") under_pressure.insert(each.node);
  const bool has_ca_fault = std::ranges::count(found, "ca-expires-soon", &HealthFinding::name) > 0;
  std::erase_if(found, [&](const HealthFinding& each) {
    if (each.name == kCredentialExpires) return has_ca_fault;  // none outlasts the CA
    if (each.name == "disk-filling") return under_pressure.contains(each.node);
    if (each.name != "no-pods") return false;
    if (each.what.find("failed calling webhook") != std::string::npos) return has_webhook_fault;
    return (takes_no_pods || !under_pressure.empty()) &&
           each.what.find("taint") != std::string::npos;
  });
}

}  // namespace

HealthFindings findings_of_parts(const ClusterStatus& status) {
  HealthFindings found;
  for (const auto& each : status.components)
    if (!each.well && !each.late)
      found.push_back(unhealthy_part(row_of_component(each.name), each.name, each.node,
                                     each.name + " on " + each.node + ": " + each.why));
  for (const auto& each : status.nodes)
    if (!each.ready)
      found.push_back(
          unhealthy_part("not-ready", "", each.name, each.name + " is not ready: " + each.why));
  if (const auto lost = lost_quorum(status))
    found.push_back(unhealthy_part("quorum-lost", "", "", *lost));
  if (!status.etcd_fault.empty())
    found.push_back(unhealthy_part("etcd-down", "", status.node, "etcd: " + status.etcd_fault));
  if (status.etcd) add_members(*status.etcd, found);
  return found;
}

HealthFindings findings_beyond_parts(const ClusterStatus& status, Time now) {
  HealthFindings found;
  for (const auto& each : shared_addresses(status.nodes))
    found.push_back(health_finding("shared-address", each));
  for (const auto& part : {certificate_findings(status, now), status.findings,
                           condition_findings(status), etcd_space_findings(status, now)})
    found.insert(found.end(), part.begin(), part.end());
  drop_consequences(found);
  std::ranges::stable_partition(found, &HealthFinding::is_problem);
  return found;
}

HealthFindings all_findings(const ClusterStatus& status, Time now) {
  HealthFindings found;
  std::set<std::string> keys;
  for (const auto& part : {findings_of_parts(status), findings_beyond_parts(status, now)})
    for (auto each : part) {
      while (!keys.insert(each.key()).second) each.subject += "+";
      found.push_back(std::move(each));
    }
  return found;
}

}  // namespace kcluster
