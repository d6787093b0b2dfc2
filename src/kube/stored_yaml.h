#pragma once
#include <optional>
#include <string>

#include "base/json_in.h"
#include "base/yaml.h"
#include "kube/client.h"

namespace kcluster {

/// The YAML under that key of a ConfigMap in kube-system; nullopt: there is no such ConfigMap.
inline std::optional<Json> stored_yaml(const std::string& name, const std::string& key,
                                       const Client& api) {
  const auto map = api.get_if_allowed("/api/v1/namespaces/kube-system/configmaps/" + name);
  if (!map) return std::nullopt;
  return one_mapping(string_in(*map, "/data/" + key), name + "'s " + key).value_or(Json());
}

}  // namespace kcluster
