#include "audit/checks.h"
#include "audit/rows.h"
#include "audit/verdicts.h"

namespace kcluster {
namespace {

using Weight = AuditRow::Weight;

std::string pki(const AuditEvidence& seen, const char* file) { return seen.pki + "/etcd/" + file; }

template <class Check>
Verdict of_etcd(const AuditEvidence& seen, const Check& check) {
  return seen.external_etcd ? unneeded("etcd is external") : check(seen.etcd);
}

/// One authority for both lets every client of the cluster into etcd.
Verdict own_authority(const AuditEvidence& seen) {
  if (!seen.etcd.fault.empty()) return unknown(seen.etcd.fault);
  if (!seen.apiserver.fault.empty()) return unknown(seen.apiserver.fault);
  const auto etcds = flag_seen(seen.etcd, "trusted-ca-file", "");
  const auto clusters = flag_seen(seen.apiserver, "client-ca-file", "");
  if (!etcds.value.empty() && etcds.value != clusters.value && !seen.shared_authority)
    return met("etcd " + etcds.words + ", kube-apiserver " + clusters.words);
  auto verdict = unmet_flag(seen.etcd, etcds.words, "trusted-ca-file", pki(seen, "ca.crt"));
  if (seen.shared_authority)
    verdict.seen.push_back(etcds.value + " and " + clusters.value + " are the same certificate");
  return verdict;
}

constexpr AuditRow kEtcdRows[] = {
    {"2.1", "etcd has a serving certificate", Weight::fail,
     [](auto& s) {
       return of_etcd(s, [&](auto& etcd) {
         return texts_given(
             etcd, {{"cert-file", pki(s, "server.crt")}, {"key-file", pki(s, "server.key")}});
       });
     },
     "otherwise Secrets cross the network in plain text"},
    {"2.2", "etcd requires client certificates", Weight::fail,
     [](auto& s) {
       return of_etcd(s, [](auto& etcd) {
         return truth_is(etcd, {"client-cert-auth", true, false});
       });
     },
     "otherwise anyone who reaches its port can read and write everything"},
    {"2.3", "etcd does not use self-signed certificates for clients", Weight::fail,
     [](auto& s) {
       return of_etcd(s, [](auto& etcd) { return truth_is(etcd, {"auto-tls", false, false}); });
     },
     "a self-signed certificate proves nothing"},
    {"2.4", "etcd has a peer certificate", Weight::fail,
     [](auto& s) {
       return of_etcd(s, [&](auto& etcd) {
         return texts_given(
             etcd, {{"peer-cert-file", pki(s, "peer.crt")}, {"peer-key-file", pki(s, "peer.key")}});
       });
     },
     "everything that is written is also sent between members"},
    {"2.5", "etcd requires peer certificates", Weight::fail,
     [](auto& s) {
       return of_etcd(s, [](auto& etcd) {
         return truth_is(etcd, {"peer-client-cert-auth", true, false});
       });
     },
     "otherwise anyone could join as a member"},
    {"2.6", "etcd does not use self-signed certificates for peers", Weight::fail,
     [](auto& s) {
       return of_etcd(s, [](auto& etcd) {
         return truth_is(etcd, {"peer-auto-tls", false, false});
       });
     },
     "a self-signed certificate proves nothing"},
    {"2.7", "etcd has its own CA", Weight::warning,
     [](auto& s) { return of_etcd(s, [&](auto&) { return own_authority(s); }); },
     "otherwise every client of the cluster could access etcd"},
};

}  // namespace

std::span<const AuditRow> etcd_rows() { return kEtcdRows; }

}  // namespace kcluster
