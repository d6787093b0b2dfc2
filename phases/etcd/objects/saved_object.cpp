#include "phases/etcd/objects/saved_object.h"

#include "base/json_in.h"
#include "base/shell.h"
#include "base/text.h"
#include "kube/discovery.h"

namespace kcluster {

std::string SavedObject::name() const { return object.at("metadata").value("name", ""); }
std::string SavedObject::space() const { return object.at("metadata").value("namespace", ""); }
std::string SavedObject::uid() const { return object.at("metadata").value("uid", ""); }

std::string SavedObject::type() const {
  const auto group = api_group(object);
  return resource.plural + (group.empty() ? "" : "." + group);
}

std::string SavedObject::arguments() const {
  const auto word = shell_word((is_custom ? type() : lower(resource.kind)) + "/" + name());
  return space().empty() ? word : "-n " + shell_word(space()) + " " + word;
}

Json saved_object_json(const SavedObject& saved) {
  return {{"object", saved.object},
          {"plural", saved.resource.plural},
          {"isCustom", saved.is_custom},
          {"role", saved.role}};
}

SavedObject saved_object_from(Json value) {
  SavedObject saved{std::move(value.at("object")), {}, value.at("isCustom"), value.at("role")};
  saved.resource = {saved.object.at("apiVersion"), saved.object.at("kind"), value.at("plural"),
                    saved.space().empty() ? Resource::Scope::cluster : Resource::Scope::namespaced};
  return saved;
}

bool is_being_deleted(const Json& object) {
  return !string_in(object, "/metadata/deletionTimestamp").empty();
}

std::string annotation_in(const Json& object, const std::string& key) {
  const auto& all = value_in(object, "/metadata/annotations");
  return all.contains(key) ? string_in(all[key], "") : "";
}

}  // namespace kcluster
