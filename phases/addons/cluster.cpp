#include "phases/addons/cluster.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "plan/machines/addons.h"

namespace kcluster {

std::optional<std::string> AddonCluster::path_of(const Json& object) {
  const auto resource = kinds_.find(object);
  return resource ? std::optional(object_path(*resource, object)) : std::nullopt;
}

std::optional<std::string> AddonCluster::locate(const Json& object) {
  const auto resource = kinds_.find_in_any_version(object);
  return resource ? std::optional(object_path(*resource, object)) : std::nullopt;
}

Json AddonCluster::placed(Json object) {
  const auto resource =
      attempt([&] { return kinds_.find_in_any_version(object); }).value.value_or(std::nullopt);
  if (resource && resource->scope == Resource::Scope::cluster)
    object["metadata"].erase("namespace");
  else if (resource && string_in(object, "/metadata/namespace").empty())
    object["metadata"]["namespace"] = "default";
  return object;
}

std::string AddonCluster::key_of(const Json& object) {
  return api_group(object) + " " + object_title(placed(object_identity(object)));
}

std::vector<Json> AddonCluster::read_all(const std::vector<Json>& objects) {
  std::vector<std::string> paths;
  for (const auto& object : objects) paths.push_back(locate(object).value_or(""));
  const auto listed = list_collections_of(paths);
  std::vector<Json> found(objects.size());
  std::vector<Request> requests;
  std::vector<std::size_t> places;
  for (std::size_t i = 0; i < paths.size(); ++i) {
    if (listed.contains(paths[i])) {
      found[i] = listed.at(paths[i]);
    } else if (!paths[i].empty()) {
      requests.push_back({"GET", paths[i]});
      places.push_back(i);
    }
  }
  const auto responses = leader_.send_to_api(requests);
  for (std::size_t i = 0; i < responses.size(); ++i)
    found[places[i]] = object_in(responses[i], requests[i].path);
  return found;
}

/// The limit keeps a few objects in a huge collection cheap. Secrets are never listed, so that
/// those of others stay in the cluster.
std::map<std::string, Json> AddonCluster::list_collections_of(
    const std::vector<std::string>& paths) {
  constexpr std::size_t kWorthAList = 10;
  std::map<std::string, std::size_t> counts;
  for (const auto& path : paths) ++counts[path.substr(0, path.rfind('/'))];
  std::vector<Request> requests;
  for (const auto& [collection, count] : counts)
    if (count >= kWorthAList && !collection.empty() && !collection.ends_with("/secrets"))
      requests.push_back({"GET", collection + "?limit=" + std::to_string(2 * count)});
  std::map<std::string, Json> listed;
  const auto responses = leader_.send_to_api(requests);
  for (std::size_t i = 0; i < responses.size(); ++i) {
    const auto list = parse_json(responses[i].body);
    const auto collection = requests[i].path.substr(0, requests[i].path.find('?'));
    const auto kind = string_in(list, "/kind");
    for (auto item : list_in(list, "/items")) {
      // The items of Kubernetes' own kinds lack these two.
      item.emplace("apiVersion", string_in(list, "/apiVersion"));
      item.emplace("kind", kind.substr(0, kind.rfind("List")));
      const auto path = collection + "/" + string_in(item, "/metadata/name");
      listed[path] = std::move(item);
    }
  }
  return listed;
}

Json AddonCluster::object_in(const Response& response, const std::string& path) {
  constexpr int kNotFound = 404;
  if (response.status == kNotFound) return nullptr;
  auto object = parse_json(response.body);
  return response.ok() && object.is_object() ? object : api_.get(path).value_or(Json());
}

std::vector<Json> AddonCluster::list_metadata(const std::string& path) {
  const Request request{
      .path = path, .accept = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"};
  return list_in(object_in(leader_.send_to_api({request}).front(), path), "/items");
}

bool is_custom_resource(const Json& object) {
  constexpr std::string_view kBuiltIn[] = {"admissionregistration",
                                           "apiextensions",
                                           "apiregistration",
                                           "certificates",
                                           "coordination",
                                           "discovery",
                                           "events",
                                           "flowcontrol.apiserver",
                                           "networking",
                                           "node",
                                           "rbac.authorization",
                                           "resource",
                                           "scheduling",
                                           "storage"};
  const auto group = api_group(object);
  return group.find('.') != std::string::npos &&
         std::ranges::none_of(kBuiltIn, [&](std::string_view each) {
           return group == std::string(each) + ".k8s.io";
         });
}

}  // namespace kcluster
