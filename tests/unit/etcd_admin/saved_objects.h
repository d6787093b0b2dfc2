#pragma once
#include <string>

#include "base/text.h"
#include "base/yaml.h"
#include "phases/etcd/objects/saved_object.h"

namespace kcluster {

/// `rest` and `metadata` are YAML. A kind of example.com is custom. The UID is "old-" and the name.
inline SavedObject saved_as(const std::string& kind, const std::string& name,
                            const std::string& rest = "", const std::string& metadata = "",
                            const std::string& version = "v1") {
  const bool has_no_space = kind == "Namespace" || kind == "PersistentVolume" || kind == "Tier" ||
                            kind == "CustomResourceDefinition" || kind.starts_with("Cluster");
  auto object =
      one_mapping("{apiVersion: " + version + ", kind: " + kind + ", metadata: {name: " + name +
                      ", uid: old-" + name + ", " + metadata + "}, " + rest + "}",
                  "test")
          .value();
  if (!has_no_space) object["metadata"]["namespace"] = "shop";
  const auto plural = replace_text(lower(kind) + "s", "policys", "policies");
  return {object,
          {version, kind, plural,
           has_no_space ? Resource::Scope::cluster : Resource::Scope::namespaced},
          version.starts_with("example.com/") || version.starts_with("crd.")};
}

inline SavedObject with_role(SavedObject saved, SavedObject::Role role) {
  saved.role = role;
  return saved;
}

/// The object after somebody has made it again, with that change.
inline Json remade(const SavedObject& saved, const std::string& change = "{}") {
  auto live = saved.object;
  live["metadata"]["uid"] = "new-" + saved.name();
  live.merge_patch(one_mapping(change, "test").value());
  return live;
}

}  // namespace kcluster
