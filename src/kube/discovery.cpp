#include "kube/discovery.h"

#include "base/json_in.h"
#include "base/text.h"

namespace kcluster {

std::optional<Resource> resource_in(const Json& served, const std::string& api_version,
                                    const std::string& kind) {
  for (const auto& row : list_in(served, "/resources")) {
    const auto name = string_in(row, "/name");
    if (string_in(row, "/kind") != kind || name.find('/') != std::string::npos) continue;
    return Resource{api_version, kind, name,
                    value_in(row, "/namespaced") == true ? Resource::Scope::namespaced
                                                         : Resource::Scope::cluster};
  }
  return std::nullopt;
}

std::string api_group(const Json& object) {
  const auto version = string_in(object, "/apiVersion");
  const auto slash = version.find('/');
  return slash == std::string::npos ? "" : version.substr(0, slash);
}

std::optional<Resource> ServedKinds::find(const Json& object) {
  return find_kind(string_in(object, "/apiVersion"), string_in(object, "/kind"));
}

std::optional<Resource> ServedKinds::find_in_any_version(const Json& object) {
  if (auto own = find(object); own || api_group(object).empty()) return own;
  for (const auto& version : list_in(document("/apis/" + api_group(object)), "/versions"))
    if (auto other = find_kind(string_in(version, "/groupVersion"), string_in(object, "/kind")))
      return other;
  return std::nullopt;
}

std::optional<Resource> ServedKinds::find_kind(const std::string& api_version,
                                               const std::string& kind) {
  if (auto known = known_resource(api_version, kind)) return known;
  return resource_in(document(group_path(api_version)), api_version, kind);
}

const Json& ServedKinds::document(const std::string& path) {
  if (!documents_.contains(path))
    documents_[path] =
        attempt([&] { return api_.get(percent_encoded(path, "/.-")).value_or(Json()); });
  const auto& found = documents_[path];
  if (!found) throw Silence(found.why, "check that API: kubectl get apiservices");
  return *found;
}

}  // namespace kcluster
