#pragma once
#include <string>

#include "base/json.h"
#include "kube/resource.h"

namespace kcluster {

/// An object of a backup, and why it was selected.
struct SavedObject {
  enum class Role {
    suggested,  ///< it may belong to the others, so the user is told if it is missing
    needed,     ///< another one needs it; it is created if it is missing, and never changed
    included,   ///< with its type, namespace, definition, owner or release
    named,
  };
  Json object;
  Resource resource;
  bool is_custom = false;
  Role role = Role::included;

  /// "" for a custom resource, whatever it calls itself.
  std::string kind() const { return is_custom ? "" : resource.kind; }
  std::string name() const;
  std::string space() const;
  std::string uid() const;
  std::string title() const { return object_title(object); }
  std::string path() const { return object_path(resource, object); }
  /// "deployments.apps"; for a custom resource, that is the name of its definition.
  std::string type() const;
  /// The arguments that name it to kubectl and to kcluster.
  std::string arguments() const;
};

/// For the way from a control plane to the computer with the Machines file.
Json saved_object_json(const SavedObject& saved);
SavedObject saved_object_from(Json value);

bool is_being_deleted(const Json& object);
/// "" if it has none of that name.
std::string annotation_in(const Json& object, const std::string& key);

}  // namespace kcluster
