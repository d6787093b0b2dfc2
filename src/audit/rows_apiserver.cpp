#include <algorithm>

#include "audit/checks.h"
#include "audit/rows.h"
#include "audit/verdicts.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

using Weight = AuditRow::Weight;

constexpr const char* kOpenPaths[] = {"/livez", "/readyz", "/healthz",
                                      "/api/v1/namespaces/kube-public/configmaps/cluster-info"};
constexpr const char* kPlugins = "enable-admission-plugins";
constexpr const char* kModes = "authorization-mode";

std::string pki(const AuditEvidence& seen, const char* file) { return seen.pki + "/" + file; }

// ---- strangers

/// Probes and joining nodes need these.
constexpr const char* kAnonymousPaths =
    "anonymous:\n  enabled: true\n  conditions:\n  - path: /livez\n  - path: /readyz\n  - path: "
    "/healthz\n  - path: /api/v1/namespaces/kube-public/configmaps/cluster-info\n";

Verdict unmet_anonymous(const AuditEvidence& seen, std::string words) {
  if (seen.authentication)
    return unmet({std::move(words)},
                 "put this into " + seen.authentication->path +
                     " on each control plane, remove --anonymous-auth if it is set, and restart "
                     "the API servers",
                 kAnonymousPaths);
  const std::string path = "/etc/kubernetes/authentication.yaml";
  WantedSettings wanted{"kube-apiserver",
                        {{"authentication-config", path}},
                        {},
                        "authentication",
                        path,
                        std::string("apiVersion: apiserver.config.k8s.io/v1beta1\nkind: "
                                    "AuthenticationConfiguration\n") +
                            kAnonymousPaths};
  if (seen.apiserver.flags.value("anonymous-auth")) wanted.removed_flags = {"anonymous-auth"};
  return unmet_settings({std::move(words)}, wanted);
}

/// A structured configuration that says nothing of strangers leaves them to the flag.
Verdict strangers(const AuditEvidence& seen) {
  const auto& server = seen.apiserver;
  if (!server.fault.empty()) return unknown(server.fault);
  if (seen.authentication && !seen.authentication->fault.empty())
    return unknown(seen.authentication->fault);
  const Json none;
  const Json& document = seen.authentication ? seen.authentication->root : none;
  const auto& anonymous = value_in(document, "/anonymous");
  if (!anonymous.is_object()) {
    const auto flag = flag_seen(server, "anonymous-auth", "true");
    return is_true(flag.value) ? unmet_anonymous(seen, flag.words) : met(flag.words);
  }
  const auto& path = seen.authentication->path;
  if (value_in(anonymous, "/enabled") != true) return met(path + ": anonymous.enabled: false");
  std::vector<std::string> open;
  for (const auto& condition : list_in(anonymous, "/conditions"))
    open.push_back(string_in(condition, "/path"));
  if (open.empty()) return unmet_anonymous(seen, path + ": anonymous.enabled: true for every path");
  for (const auto& each : open)
    if (!std::count(std::begin(kOpenPaths), std::end(kOpenPaths), each))
      return unmet_anonymous(seen, path + ": anonymous requests are allowed for " + each);
  return met(path + ": anonymous requests are allowed for " + join(open, ", ") + " alone");
}

// ---- authorization: by modes, or by a structured configuration that takes their place

std::vector<std::string> authorizers(const AuditEvidence& seen) {
  if (!seen.authorization) return seen.apiserver.flags.list(kModes);
  std::vector<std::string> types;
  for (const auto& each : list_in(seen.authorization->root, "/authorizers"))
    types.push_back(string_in(each, "/type"));
  return types;
}

struct Authorizer {
  const char* type;
  bool wanted;
};

Verdict authorizer(const AuditEvidence& seen, const Authorizer& one) {
  if (!seen.apiserver.fault.empty()) return unknown(seen.apiserver.fault);
  if (!seen.authorization)
    return one.wanted ? list_has(seen.apiserver, kModes, one.type)
           : seen.apiserver.flags.value(kModes)
               ? list_lacks(seen.apiserver, kModes, one.type)
               : unmet_flag(seen.apiserver,
                            "--authorization-mode is not set, which means AlwaysAllow", kModes,
                            "Node,RBAC");
  const auto& [path, fault, root] = *seen.authorization;
  if (!fault.empty()) return unknown(fault);
  const auto types = authorizers(seen);
  const auto words = path + ": " + join(types, ", ");
  const bool has = std::count(types.begin(), types.end(), one.type) > 0;
  if (has == one.wanted) return met(words);
  return unmet(
      {words},
      std::string("in ") + path + " on each control plane " +
          (one.wanted ? "add this to the authorizers" : "remove this from the authorizers") +
          "; the API server reloads it by itself",
      std::string("authorizers:\n- type: ") + one.type + "\n");
}

// ---- admission

bool disabled(const AuditedProgram& server, const char* plugin) {
  const auto off = server.flags.list("disable-admission-plugins");
  return std::count(off.begin(), off.end(), plugin) > 0;
}

/// A plugin that is on unless it is turned off.
Verdict usual_plugin(const AuditedProgram& server, const char* plugin) {
  if (!server.fault.empty()) return unknown(server.fault);
  return list_lacks(server, "disable-admission-plugins", plugin);
}

/// A plugin that is off unless it is turned on.
Verdict extra_plugin(const AuditedProgram& server, const char* plugin) {
  if (!server.fault.empty()) return unknown(server.fault);
  if (disabled(server, plugin)) return list_lacks(server, "disable-admission-plugins", plugin);
  return list_has(server, kPlugins, plugin);
}

/// It limits nothing without a configuration.
Verdict event_limits(const AuditEvidence& seen) {
  auto verdict = extra_plugin(seen.apiserver, "EventRateLimit");
  if (verdict.met != Verdict::Met::no) return verdict;
  verdict.paste +=
      "# also set --admission-control-config-file to a file like this, with a volume for "
      "it:\napiVersion: apiserver.config.k8s.io/v1\nkind: AdmissionConfiguration\nplugins:\n- "
      "name: EventRateLimit\n  configuration:\n    apiVersion: "
      "eventratelimit.admission.k8s.io/v1alpha1\n    kind: Configuration\n    limits:\n    - "
      "{type: Namespace, qps: 50, burst: 100, cacheSize: 2000}\n";
  return verdict;
}

Verdict kubelets_authority(const AuditEvidence& seen) {
  auto verdict =
      texts_given(seen.apiserver, {{"kubelet-certificate-authority", pki(seen, "ca.crt")}});
  if (verdict.met == Verdict::Met::no)
    verdict.remedy =
        "first enable serving certificates signed by the cluster CA for the kubelets "
        "(serverTLSBootstrap, check 4.2.11), or logs and exec stop working; then " +
        verdict.remedy;
  return verdict;
}

constexpr AuditRow kApiServerRows[] = {
    {"1.2.1", "anonymous access is limited to health and cluster-info", Weight::warning, strangers,
     "every path that RBAC grants to everybody by mistake is open to the network as well"},
    {"1.2.2", "no static token file is used", Weight::fail,
     [](auto& s) { return flag_absent(s.apiserver, "token-auth-file"); },
     "static tokens are stored in plain text, never expire, and can only be revoked by a restart"},
    {"1.2.3", "Services cannot set externalIPs", Weight::warning,
     [](auto& s) { return extra_plugin(s.apiserver, "DenyServiceExternalIPs"); },
     "anyone who can create a Service could intercept traffic to other addresses"},
    {"1.2.4", "the API server has a client certificate for kubelets", Weight::fail,
     [](auto& s) {
       return texts_given(s.apiserver,
                          {{"kubelet-client-certificate", pki(s, "apiserver-kubelet-client.crt")},
                           {"kubelet-client-key", pki(s, "apiserver-kubelet-client.key")}});
     },
     "otherwise kubelets cannot distinguish it from anybody else who requests exec or logs"},
    {"1.2.5", "the API server verifies the kubelets' certificates", Weight::fail,
     kubelets_authority,
     "otherwise anyone who takes over a node's address can impersonate its kubelet and read what "
     "exec sends"},
    {"1.2.6", "the authorization mode is not AlwaysAllow", Weight::fail,
     [](auto& s) {
       return authorizer(s, {"AlwaysAllow", false});
     },
     "AlwaysAllow makes every authenticated user an administrator"},
    {"1.2.7", "the Node authorizer is enabled", Weight::fail,
     [](auto& s) {
       return authorizer(s, {"Node", true});
     },
     "it limits a kubelet to the Secrets of its own pods"},
    {"1.2.8", "the RBAC authorizer is enabled", Weight::fail,
     [](auto& s) {
       return authorizer(s, {"RBAC", true});
     },
     "without it the cluster's roles have no effect"},
    {"1.2.9", "the event rate is limited", Weight::warning, event_limits,
     "a crash-looping pod can fill etcd with events"},
    {"1.2.10", "the admission plugin AlwaysAdmit is disabled", Weight::fail,
     [](auto& s) { return list_lacks(s.apiserver, kPlugins, "AlwaysAdmit"); },
     "it accepts every request and is meant for tests only"},
    {"1.2.11", "images are always pulled with the pod's own credentials", Weight::warning,
     [](auto& s) { return extra_plugin(s.apiserver, "AlwaysPullImages"); },
     "otherwise anyone who knows its name can run a private image that is already on a node"},
    {"1.2.12", "the admission plugin ServiceAccount is enabled", Weight::fail,
     [](auto& s) { return usual_plugin(s.apiserver, "ServiceAccount"); },
     "without it pods have no identity"},
    {"1.2.13", "the admission plugin NamespaceLifecycle is enabled", Weight::fail,
     [](auto& s) { return usual_plugin(s.apiserver, "NamespaceLifecycle"); },
     "without it objects can be created in namespaces that are being deleted or do not exist"},
    {"1.2.14", "the admission plugin NodeRestriction is enabled", Weight::fail,
     [](auto& s) { return extra_plugin(s.apiserver, "NodeRestriction"); },
     "without it a kubelet can modify other nodes, and label its own node to attract pods"},
};

}  // namespace

std::span<const AuditRow> apiserver_rows() { return kApiServerRows; }

}  // namespace kcluster
