#pragma once
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/json.h"

/// Reads metadata.managedFields, in which the API server records who has set which field.
namespace kcluster {

/// The steps to a field, as fieldsV1 writes them: "f:spec", "k:{"name":"web"}".
using FieldPath = std::vector<std::string>;
using FieldSet = std::set<FieldPath>;

/// The fields of one entry of managedFields.
FieldSet owned_fields(const Json& entry);

/// "spec.template.spec.containers[name=web].image"
std::string field_name(const FieldPath& path);

/// Whether the set has that field, or one inside it.
bool reaches_into(const FieldSet& fields, const FieldPath& path);

/// Returns the value that the field had; nullopt: the object lacks it.
std::optional<Json> erase_field(Json& object, const FieldPath& path);

/// Whether that manager is a controller, which sets a field again after someone else has changed
/// it. The others are tools that people run.
bool is_controller(const std::string& manager);

/// Whether the entry comes from `kubectl apply`, on the client or on the server.
bool is_kubectl_apply(const Json& entry);

/// Gives the fields of those entries to `manager`, as `kubectl apply --server-side` does. The
/// manager's next apply then removes the ones that it does not name.
void inherit_from_kubectl(Json& object, const std::string& manager);

}  // namespace kcluster
