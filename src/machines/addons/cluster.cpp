#include "machines/addons/cluster.h"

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
  std::vector<Request> requests;
  std::vector<std::size_t> places;
  for (std::size_t i = 0; i < objects.size(); ++i)
    if (const auto path = locate(objects[i])) {
      requests.push_back({"GET", *path});
      places.push_back(i);
    }
  std::vector<Json> found(objects.size());
  const auto responses = leader_.send_to_api(requests);
  for (std::size_t i = 0; i < responses.size(); ++i)
    found[places[i]] = object_in(responses[i], requests[i].path);
  return found;
}

Json AddonCluster::object_in(const Response& response, const std::string& path) {
  constexpr int kNotFound = 404;
  if (response.status == kNotFound) return nullptr;
  auto object = Json::parse(response.body, nullptr, false);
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
