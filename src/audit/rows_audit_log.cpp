#include "audit/audit_policy.h"
#include "audit/checks.h"
#include "audit/rows.h"
#include "audit/verdicts.h"
#include "base/json_in.h"

namespace kcluster {
namespace {

using Weight = AuditRow::Weight;

constexpr const char* kPlace = "/etc/kubernetes/audit-policy.yaml";

Verdict unmet_policy(std::vector<std::string> seen) {
  return unmet_settings(std::move(seen), {"kube-apiserver", {{"audit-policy-file", kPlace}}, {},
                                          "audit-policy", kPlace, model_policy()});
}

Verdict has_policy(const AuditEvidence& seen) {
  if (!seen.apiserver.fault.empty()) return unknown(seen.apiserver.fault);
  if (!seen.audit_policy)
    return unmet_policy({flag_seen(seen.apiserver, "audit-policy-file", "").words});
  const auto& [path, fault, root] = *seen.audit_policy;
  if (!fault.empty()) return unknown(fault);
  const auto rules = list_in(root, "/rules").size();
  if (rules == 0) return unmet_policy({path + " has no rules"});
  return met(path + ": " + std::to_string(rules) + (rules == 1 ? " rule" : " rules"));
}

Verdict covers_what_matters(const AuditEvidence& seen) {
  auto there = has_policy(seen);
  if (there.met != Verdict::Met::yes) return there;
  auto gaps = policy_gaps(seen.audit_policy->root);
  return gaps.empty() ? there : unmet_policy(std::move(gaps));
}

constexpr AuditRow kAuditLogRows[] = {
    {"3.2.1", "an audit policy is set", Weight::warning, has_policy,
     "without one the API server logs no requests"},
    {"3.2.2", "the audit policy covers key requests and logs no Secrets", Weight::warning,
     covers_what_matters, "a log that omits exec, or contains Secrets, helps an attacker"},
};

}  // namespace

std::span<const AuditRow> audit_log_rows() { return kAuditLogRows; }

}  // namespace kcluster
