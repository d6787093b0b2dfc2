#include <algorithm>

#include "audit/checks.h"
#include "audit/rows.h"
#include "audit/verdicts.h"
#include "base/text.h"

namespace kcluster {
namespace {

using Weight = AuditRow::Weight;

std::string pki(const AuditEvidence& seen, const char* file) { return seen.pki + "/" + file; }

Verdict log_written(const AuditEvidence& seen) {
  auto verdict =
      texts_given(seen.apiserver, {{"audit-log-path", "/var/log/kubernetes/audit/audit.log"}});
  if (verdict.met != Verdict::Met::no) return verdict;
  return unmet_settings(verdict.seen, {"kube-apiserver",
                                       {{"audit-log-path", "/var/log/kubernetes/audit/audit.log"}},
                                       {}, "audit-log", "/var/log/kubernetes/audit"});
}

/// "0s" is a time without end.
Verdict ends_requests(const AuditEvidence& seen) {
  if (!seen.apiserver.fault.empty()) return unknown(seen.apiserver.fault);
  const auto timeout = flag_seen(seen.apiserver, "request-timeout", "1m0s");
  const bool some = timeout.value.find_first_of("123456789") != std::string::npos;
  if (some) return met(timeout.words);
  return unmet_flag(seen.apiserver, timeout.words, "request-timeout", "1m0s");
}

Verdict unmet_encryption(std::vector<std::string> seen) {
  return unmet(std::move(seen), "on a control plane, encrypt all Secrets, existing ones included",
               "kcluster encryption enable\n");
}

Verdict encrypts(const AuditEvidence& seen) {
  if (!seen.apiserver.fault.empty()) return unknown(seen.apiserver.fault);
  const auto file = flag_seen(seen.apiserver, "encryption-provider-config", "");
  return file.value.empty() ? unmet_encryption({file.words}) : met(file.words);
}

/// The first provider is the one that writes.
Verdict encrypts_secrets(const AuditEvidence& seen) {
  if (!seen.apiserver.fault.empty()) return unknown(seen.apiserver.fault);
  if (!seen.encryption) return unmet_encryption({"no encryption configuration is set"});
  const auto& [path, fault, providers] = *seen.encryption;
  if (!fault.empty()) return unknown(fault);
  const auto words =
      path + ": " +
      (providers.empty() ? "no provider for secrets" : "secrets by " + join(providers, ", "));
  const char* const strong[] = {"secretbox", "aescbc", "aesgcm", "kms"};
  if (!providers.empty() && std::count(std::begin(strong), std::end(strong), providers.front()))
    return met(words);
  return unmet_encryption({words});
}

Verdict strong_ciphers(const AuditEvidence& seen) {
  const auto& server = seen.apiserver;
  if (!server.fault.empty()) return unknown(server.fault);
  const auto suites = flag_seen(server, "tls-cipher-suites", "");
  const auto version = flag_seen(server, "tls-min-version", "VersionTLS12");
  const auto weak = weak_suites({server.flags.list("tls-cipher-suites"), version.value});
  if (weak && weak->empty()) return met(suites.given ? suites.words : version.words);
  auto verdict = unmet_flag(server, suites.words, "tls-min-version", "VersionTLS13");
  verdict.seen = {weak ? "weak: " + join(*weak, ", ") : suites.words, version.words};
  verdict.paste += "# or, for clients without TLS 1.3: tls-cipher-suites with\n# " +
                   join(strong_suites(), ",") + "\n";
  return verdict;
}

constexpr AuditRow kApiServerDataRows[] = {
    {"1.2.15", "the API server's profiling is disabled", Weight::fail,
     [](auto& s) {
       return truth_is(s.apiserver, {"profiling", false, true});
     },
     "profiles reveal internals of the server and cost performance"},
    {"1.2.16", "an audit log is written", Weight::fail, log_written,
     "without it nobody can tell who did what after a break-in"},
    {"1.2.17", "the audit log is kept for 30 days", Weight::fail,
     [](auto& s) {
       return number_at_least(s.apiserver, {"audit-log-maxage", 30});
     },
     "incidents are often discovered weeks later"},
    {"1.2.18", "at least 10 old audit log files are kept", Weight::fail,
     [](auto& s) {
       return number_at_least(s.apiserver, {"audit-log-maxbackup", 10});
     },
     "otherwise an attacker can flood the log to remove evidence"},
    {"1.2.19", "audit log files are rotated at 100 MB", Weight::fail,
     [](auto& s) {
       return number_at_least(s.apiserver, {"audit-log-maxsize", 100});
     },
     "small files are rotated, and so deleted, within minutes"},
    {"1.2.20", "requests have a timeout", Weight::warning, ends_requests,
     "requests that never end exhaust the server"},
    {"1.2.21", "tokens of deleted service accounts are refused", Weight::fail,
     [](auto& s) {
       return truth_is(s.apiserver, {"service-account-lookup", true, true});
     },
     "otherwise a stolen token outlives its service account"},
    {"1.2.22", "service account tokens are verified with a dedicated key", Weight::fail,
     [](auto& s) {
       return texts_given(s.apiserver, {{"service-account-key-file", pki(s, "sa.pub")}});
     },
     "without it the server's TLS key is used, which then cannot be replaced"},
    {"1.2.23", "the API server authenticates to etcd with a certificate", Weight::fail,
     [](auto& s) {
       return texts_given(s.apiserver, {{"etcd-certfile", pki(s, "apiserver-etcd-client.crt")},
                                        {"etcd-keyfile", pki(s, "apiserver-etcd-client.key")}});
     },
     "an etcd that requires none gives all Secrets to anyone who can reach it"},
    {"1.2.24", "the API server has a serving certificate", Weight::fail,
     [](auto& s) {
       return texts_given(s.apiserver, {{"tls-cert-file", pki(s, "apiserver.crt")},
                                        {"tls-private-key-file", pki(s, "apiserver.key")}});
     },
     "clients cannot verify a self-signed certificate"},
    {"1.2.25", "client certificates are verified against a CA", Weight::fail,
     [](auto& s) {
       return texts_given(s.apiserver, {{"client-ca-file", pki(s, "ca.crt")}});
     },
     "kubelets and administrators authenticate with certificates"},
    {"1.2.26", "the API server verifies etcd's certificate", Weight::fail,
     [](auto& s) {
       return texts_given(s.apiserver, {{"etcd-cafile", pki(s, "etcd/ca.crt")}});
     },
     "otherwise anyone who takes over etcd's address can feed it false data"},
    {"1.2.27", "Secrets are encrypted at rest", Weight::warning, encrypts,
     "otherwise Secrets are in plain text in etcd's files and backups"},
    {"1.2.28", "the first encryption provider is a strong one", Weight::warning, encrypts_secrets,
     "the first provider encrypts new Secrets; identity stores them in plain text"},
    {"1.2.29", "the API server accepts only strong ciphers", Weight::warning, strong_ciphers,
     "Go's defaults for TLS 1.2 include CBC suites for old clients"},
    {"1.2.30", "service account tokens expire as requested", Weight::fail,
     [](auto& s) {
       return truth_is(s.apiserver, {"service-account-extend-token-expiration", false, true});
     },
     "by default one-hour tokens are extended to a year for old clients"},
};

}  // namespace

std::span<const AuditRow> apiserver_data_rows() { return kApiServerDataRows; }

}  // namespace kcluster
