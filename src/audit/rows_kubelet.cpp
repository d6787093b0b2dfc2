#include <algorithm>

#include "audit/checks.h"
#include "audit/rows.h"
#include "audit/verdicts.h"
#include "base/json_in.h"
#include "base/shell.h"
#include "base/text.h"

namespace kcluster {
namespace {

using Weight = AuditRow::Weight;

/// Where a setting may stand: a flag goes before the file. "otherwise" is the kubelet's own value.
struct Setting {
  const char *flag, *pointer, *otherwise;
};
struct SettingSeen {
  std::string value, words;
  bool by_flag = false;
};

std::string text_of(const Json& value) {
  return value.is_string() ? value.get<std::string>() : value.dump();
}

/// "/authentication/anonymous/enabled" as people write it.
std::string dotted(std::string pointer) {
  std::replace(pointer.begin(), pointer.end(), '/', '.');
  return pointer.substr(1);
}

SettingSeen look_for(const AuditEvidence& seen, const Setting& setting) {
  if (const auto flag = seen.kubelet.flags.value(setting.flag))
    return {*flag,
            std::string("--") + setting.flag + "=" + *flag + ", by " + seen.kubelet.flags_from,
            true};
  const auto& value = value_in(seen.kubelet.config, setting.pointer);
  const auto name = dotted(setting.pointer);
  if (value.is_null()) {
    const std::string otherwise = setting.otherwise;
    return {otherwise,
            name + " is not set" + (otherwise.empty() ? "" : ", which means " + otherwise), false};
  }
  return {text_of(value), name + ": " + text_of(value), false};
}

/// With no flag in the way a part of the kubelet's configuration mends it.
Verdict unmet_by(const AuditEvidence& seen, const SettingSeen& found, const Setting& setting,
                 const Json& wanted) {
  Json part;
  part[Json::json_pointer(setting.pointer)] = wanted;
  auto verdict = unmet_setting(found.words, part);
  if (found.by_flag)
    verdict.remedy = std::string("remove --") + setting.flag + " from the kubelet's flags (" +
                     seen.kubelet.flags_from + "); " + verdict.remedy;
  return verdict;
}

template <class Sound>
Verdict setting_is(const AuditEvidence& seen, const Setting& setting, const Sound& sound,
                   const Json& wanted) {
  if (!seen.kubelet.fault.empty()) return unknown(seen.kubelet.fault);
  const auto found = look_for(seen, setting);
  return sound(found.value) ? met(found.words) : unmet_by(seen, found, setting, wanted);
}

Verdict truth(const AuditEvidence& seen, const Setting& setting, bool wanted) {
  return setting_is(
      seen, setting, [&](const std::string& value) { return is_true(value) == wanted; }, wanted);
}

constexpr Setting kStreams{"streaming-connection-idle-timeout", "/streamingConnectionIdleTimeout",
                           "4h0m0s"};
constexpr Setting kPids{"pod-max-pids", "/podPidsLimit", "-1"};
constexpr Setting kOwnServing{"tls-cert-file", "/tlsCertFile", ""};
constexpr Setting kAskedServing{"rotate-server-certificates", "/serverTLSBootstrap", "false"};

bool is_zero(const std::string& text) {
  return text.find_first_of("123456789") == std::string::npos;
}

/// A 0 in the file stands for the kubelet's own four hours, not so as a flag.
Verdict streams_end(const AuditEvidence& seen) {
  if (!seen.kubelet.fault.empty()) return unknown(seen.kubelet.fault);
  auto found = look_for(seen, kStreams);
  if (!found.by_flag && is_zero(found.value)) found.words += ", which means 4h0m0s";
  if (!found.by_flag || !is_zero(found.value)) return met(found.words);
  return unmet_by(seen, found, kStreams, "4h0m0s");
}

Verdict keeps_its_name(const AuditEvidence& seen) {
  if (!seen.kubelet.fault.empty()) return unknown(seen.kubelet.fault);
  const auto name = seen.kubelet.flags.value("hostname-override");
  if (!name) return met("--hostname-override is not set");
  return unmet({"--hostname-override=" + *name + ", by " + seen.kubelet.flags_from},
               "set the host name to the node's name, then remove the flag from "
               "/var/lib/kubelet/kubeadm-flags.env:",
               "hostnamectl set-hostname " + shell_quoted(*name) + "\n");
}

/// 0 sets no limit since v1.37; before, it meant 5.
Verdict events_limited(const AuditEvidence& seen) {
  return setting_is(
      seen, {"event-qps", "/eventRecordQPS", "50"},
      [](const std::string& value) { return !is_zero(value) && !value.starts_with("-"); }, 50);
}

Verdict serves_with_a_certificate(const AuditEvidence& seen) {
  if (!seen.kubelet.fault.empty()) return unknown(seen.kubelet.fault);
  const auto own = look_for(seen, kOwnServing), asked = look_for(seen, kAskedServing);
  if (!own.value.empty()) return met(own.words);
  if (is_true(asked.value)) return met(asked.words);
  auto verdict = unmet_by(seen, asked, kAskedServing, true);
  verdict.seen = {own.words, asked.words + ": its certificate is self-signed"};
  verdict.remedy +=
      "; then approve its requests on a control plane (`kcluster certs approve-serving "
      "--install-timer`)";
  return verdict;
}

/// A certificate that an administrator brings is his to renew.
Verdict renews_serving(const AuditEvidence& seen) {
  if (!seen.kubelet.fault.empty()) return unknown(seen.kubelet.fault);
  const auto& gate = value_in(seen.kubelet.config, "/featureGates/RotateKubeletServerCertificate");
  if (gate == false)
    return unmet_setting("featureGates.RotateKubeletServerCertificate: false",
                         {{"featureGates", {{"RotateKubeletServerCertificate", true}}}});
  const auto own = look_for(seen, kOwnServing);
  if (!own.value.empty())
    return unneeded(own.words + ": it must be renewed by whoever installed it");
  return serves_with_a_certificate(seen);
}

Verdict kubelet_ciphers(const AuditEvidence& seen) {
  if (!seen.kubelet.fault.empty()) return unknown(seen.kubelet.fault);
  const auto version = look_for(seen, {"tls-min-version", "/tlsMinVersion", "VersionTLS12"});
  auto suites = seen.kubelet.flags.list("tls-cipher-suites");
  if (suites.empty())
    for (const auto& each : list_in(seen.kubelet.config, "/tlsCipherSuites"))
      suites.push_back(text_of(each));
  const auto weak = weak_suites({suites, version.value});
  const auto named =
      suites.empty() ? "tlsCipherSuites is not set" : "tlsCipherSuites: " + join(suites, ", ");
  if (weak && weak->empty()) return met(suites.empty() ? version.words : named);
  auto verdict = unmet_setting(version.words, {{"tlsMinVersion", "VersionTLS13"}});
  verdict.seen.push_back(weak ? "weak: " + join(*weak, ", ") : named);
  verdict.paste += "# or, for clients without TLS 1.3:\n# tlsCipherSuites: [" +
                   join(strong_suites(), ", ") + "]\n";
  return verdict;
}

constexpr AuditRow kKubeletRows[] = {
    {"4.2.1", "the kubelet refuses anonymous requests", Weight::fail,
     [](auto& s) {
       return truth(s, {"anonymous-auth", "/authentication/anonymous/enabled", "false"}, false);
     },
     "otherwise anybody on the network can run commands in its pods"},
    {"4.2.2", "the kubelet asks the API server to authorize requests", Weight::fail,
     [](auto& s) {
       return setting_is(
           s, {"authorization-mode", "/authorization/mode", "Webhook"},
           [](const std::string& mode) { return mode == "Webhook"; }, "Webhook");
     },
     "otherwise any client certificate of the cluster allows everything on this node"},
    {"4.2.3", "the kubelet verifies client certificates against a CA", Weight::fail,
     [](auto& s) {
       return setting_is(
           s, {"client-ca-file", "/authentication/x509/clientCAFile", ""},
           [](const std::string& file) { return !file.empty(); }, s.pki + "/ca.crt");
     },
     "without one the API server cannot authenticate"},
    {"4.2.4", "the kubelet's read-only port is disabled", Weight::warning,
     [](auto& s) {
       return setting_is(s, {"read-only-port", "/readOnlyPort", "0"}, is_zero, 0);
     },
     "it tells anyone what runs on the node"},
    {"4.2.5", "idle streaming connections have a timeout", Weight::warning, streams_end,
     "forgotten connections exhaust the node's ports"},
    {"4.2.6", "the kubelet manages the node's iptables chains", Weight::fail,
     [](auto& s) {
       return truth(s, {"make-iptables-util-chains", "/makeIPTablesUtilChains", "true"}, true);
     },
     "other components rely on its chains"},
    {"4.2.7", "the node's name is the host name", Weight::warning, keeps_its_name,
     "otherwise logs and certificates name a different machine"},
    {"4.2.8", "the kubelet's event rate is limited", Weight::warning, events_limited,
     "a failing node can flood the cluster with events"},
    {"4.2.9", "the cluster CA signed the kubelet's serving certificate", Weight::warning,
     serves_with_a_certificate, "the API server cannot verify a self-signed one"},
    {"4.2.10", "the kubelet's client certificate is rotated", Weight::fail,
     [](auto& s) {
       return truth(s, {"rotate-certificates", "/rotateCertificates", "false"}, true);
     },
     "otherwise the node loses access to the cluster after a year"},
    {"4.2.11", "the kubelet's serving certificate is rotated", Weight::warning, renews_serving,
     "a stolen certificate stays valid until it expires"},
    {"4.2.12", "the kubelet accepts only strong ciphers", Weight::warning, kubelet_ciphers,
     "Go's defaults for TLS 1.2 include CBC suites for old clients"},
    {"4.2.13", "the number of processes per pod is limited", Weight::warning,
     [](auto& s) {
       return setting_is(
           s, kPids,
           [](const std::string& most) { return !is_zero(most) && !most.starts_with("-"); }, 4096);
     },
     "a fork bomb in one pod can stop the whole node"},
    {"4.2.14", "pods get the runtime's seccomp profile", Weight::warning,
     [](auto& s) {
       return truth(s, {"seccomp-default", "/seccompDefault", "false"}, true);
     },
     "without it a pod may use every system call"},
};

}  // namespace

std::span<const AuditRow> kubelet_rows() { return kKubeletRows; }

}  // namespace kcluster
