#include "audit/checks.h"
#include "audit/rows.h"
#include "audit/verdicts.h"
#include "base/text.h"

namespace kcluster {
namespace {

using Weight = AuditRow::Weight;

constexpr const char* kProfiles = "profiles reveal internals of the program and cost performance";
constexpr const char* kListens = "its port serves metrics and, if enabled, profiles";

std::string pki(const AuditEvidence& seen, const char* file) { return seen.pki + "/" + file; }

/// Kubernetes' own limit lets 12500 ended pods lie.
Verdict ended_pods_go(const AuditEvidence& seen) {
  const auto& manager = seen.controller_manager;
  if (!manager.fault.empty()) return unknown(manager.fault);
  const auto limit = flag_seen(manager, "terminated-pod-gc-threshold", "12500");
  if (limit.given && limit.value != "0" && !limit.value.starts_with("-")) return met(limit.words);
  return unmet_flag(manager, limit.words, "terminated-pod-gc-threshold", "1000");
}

/// The gate is on unless it is turned off.
Verdict rotates_serving(const AuditEvidence& seen) {
  const auto& manager = seen.controller_manager;
  if (!manager.fault.empty()) return unknown(manager.fault);
  for (const auto& gate : manager.flags.list("feature-gates"))
    if (gate.starts_with("RotateKubeletServerCertificate=") && !is_true(split(gate, '=').back()))
      return unmet_flag(manager, "--feature-gates has " + gate, "feature-gates",
                        replace_text(join(manager.flags.list("feature-gates"), ","), gate,
                                     "RotateKubeletServerCertificate=true"));
  return met("RotateKubeletServerCertificate is enabled (the default)");
}

/// With a configuration file the flag is not looked at.
Verdict scheduler_profiles(const AuditEvidence& seen) {
  if (const auto file = seen.scheduler.flags.value("config"); file && !file->empty())
    return unknown("--config=" + *file + " decides: set enableProfiling to false there");
  return truth_is(seen.scheduler, {"profiling", false, true});
}

constexpr AuditRow manager_rows[] = {
    {"1.3.1", "terminated pods are garbage-collected", Weight::warning, ended_pods_go,
     "by default up to 12500 of them are kept in etcd"},
    {"1.3.2", "the controller manager's profiling is disabled", Weight::fail,
     [](auto& s) {
       return truth_is(s.controller_manager, {"profiling", false, true});
     },
     kProfiles},
    {"1.3.3", "each controller uses its own service account", Weight::fail,
     [](auto& s) {
       return truth_is(s.controller_manager, {"use-service-account-credentials", true, false});
     },
     "each gets only the permissions it needs, and the audit log can distinguish them"},
    {"1.3.4", "service account tokens are signed with a dedicated key", Weight::fail,
     [](auto& s) {
       return texts_given(s.controller_manager,
                          {{"service-account-private-key-file", pki(s, "sa.key")}});
     },
     "a dedicated key can be replaced on its own"},
    {"1.3.5", "pods get the API server's CA certificate", Weight::fail,
     [](auto& s) {
       return texts_given(s.controller_manager, {{"root-ca-file", pki(s, "ca.crt")}});
     },
     "without it they cannot verify the API server"},
    {"1.3.6", "the kubelets' serving certificates are rotated", Weight::fail, rotates_serving,
     "when they expire, logs and exec stop working"},
    {"1.3.7", "the controller manager listens on localhost only", Weight::fail,
     [](auto& s) { return listens_to_itself(s.controller_manager, "bind-address"); }, kListens},
};

constexpr AuditRow own_scheduler_rows[] = {
    {"1.4.1", "the scheduler's profiling is disabled", Weight::fail, scheduler_profiles, kProfiles},
    {"1.4.2", "the scheduler listens on localhost only", Weight::fail,
     [](auto& s) { return listens_to_itself(s.scheduler, "bind-address"); }, kListens},
};

}  // namespace

std::span<const AuditRow> controller_manager_rows() { return manager_rows; }
std::span<const AuditRow> scheduler_rows() { return own_scheduler_rows; }

}  // namespace kcluster
