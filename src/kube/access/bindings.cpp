#include "kube/access/bindings.h"

#include <algorithm>
#include <array>

#include "base/json_in.h"
#include "base/text.h"
#include "kube/objects.h"

namespace kcluster {
namespace {

constexpr const char* kRbac = "/apis/rbac.authorization.k8s.io/v1/";

/// `space` is "" for the whole cluster.
Json binding_of(const IssuedCredential& credential, const std::string& role,
                const std::string& space) {
  auto binding = cluster_role_binding("kcluster:credential:" + credential.id, role,
                                      {"User", credential.identity()});
  binding["metadata"]["labels"][kCredentialLabel] = credential.id;
  if (space.empty()) return binding;
  binding["kind"] = "RoleBinding";
  binding["metadata"]["namespace"] = space;
  return binding;
}

std::vector<Json> wanted_bindings(const AccessList& list, Time now) {
  std::vector<Json> wanted;
  for (const auto& [id, credential] : list.credentials) {
    auto grant = list.grant_of(credential, now);
    if (!grant) continue;
    if (grant->namespaces.empty()) grant->namespaces = {""};
    for (const auto& space : grant->namespaces)
      wanted.push_back(binding_of(credential, grant->role, space));
  }
  return wanted;
}

bool is_same(const Json& live, const Json& wanted) {
  const auto agrees = [&](const char* pointer) {
    return string_in(live, pointer) == string_in(wanted, pointer);
  };
  return list_in(live, "/subjects").size() == 1 &&
         std::ranges::all_of(std::array{"/metadata/name", "/metadata/namespace", "/roleRef/kind",
                                        "/roleRef/name", "/subjects/0/kind", "/subjects/0/name"},
                             agrees);
}

bool can_be_created(const Json& binding, const Client& api) {
  const auto space = string_in(binding, "/metadata/namespace");
  if (space.empty()) return true;
  const auto live = api.get("/api/v1/namespaces/" + percent_encoded(space, "-"));
  return live && value_in(*live, "/metadata/deletionTimestamp").is_null();
}

}  // namespace

BindingChanges due_bindings(const AccessList& list, const Client& api, Time now) {
  BindingChanges changes{{}, wanted_bindings(list, now)};
  for (const std::string kind : {"ClusterRoleBinding", "RoleBinding"})
    for (auto live : api.list(kRbac + lower(kind) +
                              "s?labelSelector=" + percent_encoded(kCredentialLabel, "."))) {
      live["apiVersion"] = "rbac.authorization.k8s.io/v1";
      live["kind"] = kind;
      if (std::erase_if(changes.to_create, [&](auto& each) { return is_same(live, each); }) == 0)
        changes.to_delete.push_back(std::move(live));
    }
  std::erase_if(changes.to_create, [&](const Json& each) { return !can_be_created(each, api); });
  return changes;
}

void make_binding_changes(const BindingChanges& changes, Client& api) {
  for (const auto& each : changes.to_delete) {
    const auto path = api.path_of(each);
    if (!list_in(each, "/metadata/finalizers").empty())  // it would keep the rights alive
      api.change(path, [](Json& live) { live["metadata"].erase("finalizers"); });
    api.remove(path);
  }
  for (const auto& each : changes.to_create) api.create_or_update(each);
}

std::string credential_of(const Json& binding) {
  return string_in(binding, "/metadata/labels/kcluster.dev~1credential");
}

}  // namespace kcluster
