#include <algorithm>

#include "audit/checks.h"
#include "audit/rows.h"
#include "audit/verdicts.h"
#include "base/net.h"
#include "base/text.h"
#include "kubernetes/names.h"
#include "base/shell.h"
#include "base/host_port.h"

namespace kcluster {
namespace {

using Weight = AuditRow::Weight;
using Bound = AuditEvidence::Bound;
using Names = std::vector<std::string>;

constexpr const char* kAdmin = "cluster-admin";

/// The two that every cluster of kubeadm's form has.
bool is_usual(const Bound& bound) {
  return (bound.binding == kAdmin && bound.subject == names::masters) ||
         (bound.binding == names::cluster_admins && bound.subject == names::cluster_admins);
}

std::string subject_of(const Bound& bound) {
  return bound.kind + " " + (bound.space.empty() ? "" : bound.space + "/") + bound.subject;
}

std::string words(const Bound& bound) {
  return bound.binding + " gives " + bound.role + " to " + subject_of(bound);
}

template <class Wrong>
Names those(const std::vector<Bound>& all, const Wrong& wrong) {
  Names found;
  for (const auto& each : all)
    if (wrong(each)) found.push_back(words(each));
  return found;
}

std::string unseen_why(const std::string& why) { return why.empty() ? "it was not queried" : why; }

Verdict few_administrators(const AuditEvidence& seen) {
  const auto& bindings = seen.cluster.bindings;
  if (!bindings) return unknown(unseen_why(bindings.why));
  auto more =
      those(*bindings, [](const Bound& bound) { return bound.role == kAdmin && !is_usual(bound); });
  if (more.empty()) return met("only kubeadm's own two bindings grant cluster-admin");
  return unmet(std::move(more),
               "bind a role with only the permissions they need, and delete these bindings:",
               "kubectl get clusterrolebindings -o wide | grep cluster-admin\n"
               "kubectl delete clusterrolebinding NAME\n");
}

Verdict no_boundless_roles(const AuditEvidence& seen) {
  const auto& roles = seen.cluster.boundless_roles;
  if (!roles) return unknown(unseen_why(roles.why));
  if (roles->empty()) return met("no custom role allows every verb on every resource");
  Names shown;
  for (const auto& role : *roles) shown.push_back(role + ": * on *");
  return unmet(std::move(shown), "list only the verbs and resources that are needed:",
               "kubectl edit clusterrole NAME\n");
}

bool is_default_account(const Bound& bound) {
  return bound.kind == "ServiceAccount" && bound.subject == "default";
}

Verdict default_accounts_rest(const AuditEvidence& seen) {
  const auto& bindings = seen.cluster.bindings;
  const auto& accounts = seen.cluster.default_accounts;
  if (!bindings || !accounts) return unknown(unseen_why(bindings ? accounts.why : bindings.why));
  auto wrong = those(*bindings, is_default_account);
  std::string paste;
  for (const auto& account : *accounts)
    if (account.mounts) {
      wrong.push_back(account.space + "/default: its token is mounted into pods");
      paste += "kubectl -n " + account.space +
               " patch serviceaccount default -p '{\"automountServiceAccountToken\": false}'\n";
    }
  if (wrong.empty()) return met("no role is bound to them, and no pod mounts their tokens");
  return unmet(std::move(wrong),
               "give pods their own service accounts, and delete the bindings of the default ones:",
               std::move(paste));
}

Verdict tokens_where_needed(const AuditEvidence& seen) {
  const auto& pods = seen.cluster.default_pods;
  if (!pods) return unknown(unseen_why(pods.why));
  if (pods->empty()) return met("no pod in kube-system has the default service account's token");
  Names shown;
  for (const auto& pod : *pods)
    shown.push_back("kube-system/" + pod + " has the default service account's token");
  return unmet(std::move(shown), "in the pod template, or with its own service account:",
               "automountServiceAccountToken: false\n");
}

/// Nothing takes permissions from that group, not even the deletion of every binding.
Verdict masters_rest(const AuditEvidence& seen) {
  const auto& bindings = seen.cluster.bindings;
  if (!bindings) return unknown(unseen_why(bindings.why));
  auto wrong = those(*bindings, [](const Bound& bound) {
    return bound.subject == names::masters && !is_usual(bound);
  });
  std::string paste;
  for (const auto& file : seen.masters) {
    wrong.push_back(file + ": its user is in system:masters");
    paste += "mv " + file + " /root/   # or off this node\n";
  }
  if (wrong.empty()) return met("no kubeconfig on this node and no other binding uses it");
  return unmet(std::move(wrong),
               "keep the emergency kubeconfig in a safe place off the node, and use the group "
               "kubeadm:cluster-admins:",
               std::move(paste));
}

Verdict pods_are_held(const AuditEvidence& seen) {
  const auto& spaces = seen.cluster.namespaces;
  if (!spaces) return unknown(unseen_why(spaces.why));
  Names wrong;
  std::string paste;
  for (const auto& each : *spaces)
    if (each.enforced.empty() || each.enforced == "privileged") {
      wrong.push_back(each.name + ": " + (each.enforced.empty() ? "no level" : each.enforced));
      paste += "kubectl label --overwrite namespace " + shell_word(each.name) +
               " pod-security.kubernetes.io/enforce=baseline\n";
    }
  if (wrong.empty()) return met("every user namespace has a Pod Security level");
  return unmet(std::move(wrong),
               "check what would be rejected (append `--dry-run=server`), then:", std::move(paste));
}

Verdict proxy_keeps_to_itself(const AuditEvidence& seen) {
  const auto& told = seen.cluster.proxy_metrics;
  if (!told) return unknown(unseen_why(told.why));
  if (!*told) return unneeded("there is no ConfigMap kube-system/kube-proxy");
  const auto& address = **told;
  if (address.empty()) return met("metricsBindAddress is not set, which means 127.0.0.1:10249");
  const auto words = "metricsBindAddress: " + address;
  const auto ip = parse_ip(split_host_port(address).host);
  if (ip && ip->loopback()) return met(words);
  return unmet_proxy_setting(words, {{"metricsBindAddress", "127.0.0.1:10249"}});
}

Verdict tokens_end(const AuditEvidence& seen) {
  const auto& tokens = seen.cluster.endless_tokens;
  if (!tokens) return unknown(unseen_why(tokens.why));
  if (tokens->empty()) return met("every bootstrap token expires");
  Names shown;
  std::string paste;
  for (const auto& id : *tokens) {
    shown.push_back("bootstrap token " + id + " never expires");
    paste += "kcluster token delete " + id + "\n";
  }
  return unmet(std::move(shown),
               "create a short-lived one with `kcluster token create` when a node joins; now:",
               std::move(paste));
}

constexpr AuditRow own_token_rows[] = {
    {"3.1.3", "bootstrap tokens are only for joining, and expire", Weight::warning, tokens_end,
     "anyone who has one can join a node to the cluster"},
};

constexpr AuditRow own_proxy_rows[] = {
    {"4.3.1", "kube-proxy serves metrics on localhost only", Weight::fail, proxy_keeps_to_itself,
     "they reveal Services and their traffic"},
};

constexpr AuditRow own_rbac_rows[] = {
    {"5.1.1", "cluster-admin is bound to administrators only", Weight::warning, few_administrators,
     "it can read every Secret and run anything on every node"},
    {"5.1.3", "no other role allows everything", Weight::warning, no_boundless_roles,
     "wildcards also allow resources added by later versions"},
    {"5.1.5", "default service accounts are not used", Weight::warning, default_accounts_rest,
     "whatever they allow one pod, they allow every pod in the namespace"},
    {"5.1.6", "pods have service account tokens only if they need one", Weight::warning,
     tokens_where_needed, "a compromised pod can use its token to access the API server"},
    {"5.1.7", "nobody uses the group system:masters", Weight::warning, masters_rest,
     "RBAC does not apply to this group, and its certificates cannot be revoked"},
};

constexpr AuditRow own_pod_security_rows[] = {
    {"5.2.1", "user namespaces have a Pod Security level", Weight::warning, pods_are_held,
     "otherwise anyone who can create a pod there can take over its node"},
};

}  // namespace

std::span<const AuditRow> token_rows() { return own_token_rows; }
std::span<const AuditRow> proxy_rows() { return own_proxy_rows; }
std::span<const AuditRow> rbac_rows() { return own_rbac_rows; }
std::span<const AuditRow> pod_security_rows() { return own_pod_security_rows; }

}  // namespace kcluster
