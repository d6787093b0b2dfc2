#include "phases/restore/clients.h"

#include <fmt/format.h>
#include <set>

#include "base/json_in.h"
#include "base/text.h"
#include "config/syntax.h"
#include "kubernetes/names.h"

namespace kcluster {
namespace {

constexpr const char* kRestoredAnnotation =
    "/spec/template/metadata/annotations/kcluster~1restored";

constexpr std::string_view kNamespaceGroup = "system:serviceaccounts:";

/// "namespace/name", or "namespace/" for all of a namespace. Without a role, a service account has
/// nothing to watch.
std::set<std::string> accounts_with_roles(const Client& api) {
  std::set<std::string> accounts;
  for (const std::string kind : {"clusterrolebindings", "rolebindings"})
    for (const auto& binding : api.list("/apis/rbac.authorization.k8s.io/v1/" + kind))
      for (const auto& subject : list_in(binding, "/subjects")) {
        const auto name = string_in(subject, "/name");
        if (string_in(subject, "/kind") == "Group" && name.starts_with(kNamespaceGroup))
          accounts.insert(name.substr(kNamespaceGroup.size()) + "/");
        if (string_in(subject, "/kind") != "ServiceAccount") continue;
        auto space = string_in(subject, "/namespace");
        if (space.empty()) space = string_in(binding, "/metadata/namespace");
        accounts.insert(space + "/" + name);
      }
  return accounts;
}

std::string account_of(const Json& workload) {
  const auto name = string_in(workload, "/spec/template/spec/serviceAccountName");
  return string_in(workload, "/metadata/namespace") + "/" + (name.empty() ? "default" : name);
}

}  // namespace

void restart_api_clients(const std::string& id, const std::string& why, Client& api,
                         const Tell& sink) {
  const auto accounts = accounts_with_roles(api);
  std::vector<std::string> restarted;
  std::string commands;
  for (const auto* kind : {"daemonset", "deployment", "statefulset"})
    for (const auto& workload : api.list(fmt::format("/apis/apps/v1/{}s", kind))) {
      const auto space = string_in(workload, "/metadata/namespace");
      const auto name = string_in(workload, "/metadata/name");
      if (!accounts.contains(account_of(workload)) && !accounts.contains(space + "/")) continue;
      if (!is_dns_label(space) || !is_dns_subdomain(name)) continue;  // they end up in commands
      if (space != names::kube_system) {
        commands += fmt::format("\n  kubectl -n {} rollout restart {}/{}", space, kind, name);
      } else if (api.change(
                     fmt::format("/apis/apps/v1/namespaces/{}/{}s/{}", space, kind, name),
                     [&](Json& live) { live[Json::json_pointer(kRestoredAnnotation)] = id; })) {
        restarted.push_back(name);
      }
    }
  if (!restarted.empty())
    tell(sink, {Event::Kind::notice, "kube-system",
                fmt::format("restarting {}, because {}", join(restarted, ", "), why)});
  if (!commands.empty())
    tell(sink, {Event::Kind::warning, "",
                fmt::format("restart the other workloads that use the API, because {}:{}", why,
                            commands)});
}

}  // namespace kcluster
