#pragma once
#include <string>
#include <vector>

#include "kube/access/access_list.h"
#include "kube/client.h"

/// The bindings that give each credential its rights. The functions throw as Client does.
namespace kcluster {

/// Its value is the credential's ID.
inline constexpr const char* kCredentialLabel = "kcluster.dev/credential";
inline constexpr const char* kAccessMap = "kcluster-access";  ///< in kube-system

/// How the cluster differs from the list.
struct BindingChanges {
  std::vector<Json> to_delete, to_create;
};

/// A binding in a namespace that does not exist is not due yet.
BindingChanges due_bindings(const AccessList& list, const Client& api, Time now);

/// The deletions come first.
void make_binding_changes(const BindingChanges& changes, Client& api);

/// The ID of the credential that such a binding is for; "": it is another object.
std::string credential_of(const Json& binding);

}  // namespace kcluster
