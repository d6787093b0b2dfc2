#include "config/settings.h"

#include <fmt/format.h>
#include <algorithm>
#include <optional>
#include <vector>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "config/faults.h"
#include "config/join.h"
#include "config/load.h"
#include "config/schema.h"

namespace kcluster {
namespace {

constexpr const char* kNewConfiguration = "the new configuration";

std::string without_index(const std::string& path) { return path.substr(0, path.find('[')); }

bool is_named_list(std::string_view key) {
  return key == "extraArgs" || key == "extraEnvs" || key == "extraVolumes";
}

Fields fields_of(Role role) { return std::ranges::find(known_kinds(), role, &Kind::role)->fields; }

const Field& field_named(Fields fields, const std::string& name, const std::string& key) {
  std::vector<std::string> known;
  for (const auto& field : fields) {
    if (field.name == name) return field;
    known.emplace_back(field.name);
  }
  const auto near = did_you_mean(name, known);
  throw Error(fmt::format("unknown key \"{}\" in {}", name, key),
              near ? "did you mean " + *near + "?" : "known keys here: " + join(known, ", "),
              Exit::usage);
}

Json typed(Type type, const std::string& text, const std::string& key) {
  if (type == Type::text || type == Type::duration) return text;
  if (type == Type::texts && !text.starts_with('['))
    return text.empty() ? Json::array() : Json(split(text, ','));
  const auto documents = read_yaml(text, key);
  if (documents.size() == 1 && type == Type::object && !documents.front().root.is_object())
    throw Error(key + " takes a mapping", "write it as {key: value, key: value}", Exit::usage);
  if (documents.size() == 1) return documents.front().root;
  throw Error(key + " needs a value", "to remove it: --unset " + key, Exit::usage);
}

/// Keeps the position of an item that exists; null removes it.
void put_named(Json& list, const std::string& name, Json item) {
  if (!item.is_null()) item["name"] = name;
  Json updated = Json::array();
  for (const auto& each : list) {
    if (string_in(each, "/name") != name)
      updated.push_back(each);
    else if (!item.is_null())
      updated.push_back(std::exchange(item, nullptr));
  }
  if (!item.is_null()) updated.push_back(item);
  list = updated;
}

struct Assignment {
  std::string key;
  std::optional<std::string> value;  ///< nullopt: unset

  void put(Json& parent, const std::string& name, Type type) const {
    if (value)
      parent[name] = typed(type, *value, key);
    else if (parent.is_object())
      parent.erase(name);
  }

  Json item(std::string_view list) const {
    if (!value) return nullptr;
    if (list != "extraVolumes") return {{"value", *value}};
    return typed(Type::object, *value, key);
  }

  /// The schema says where the key ends: names in maps may contain dots.
  void descend(Json& parent, Fields fields, const std::string& rest) const {
    const auto dot = rest.find('.');
    const auto name = rest.substr(0, dot);
    const auto& field = field_named(fields, name, key);
    if (!parent.is_object()) parent = Json::object();
    if (dot == rest.npos) return put(parent, name, field.type);
    const auto below = rest.substr(dot + 1);
    auto& child = parent[name];
    if (is_named_list(name)) return put_named(child, below, item(name));
    if (field.type == Type::object) return descend(child, field.fields, below);
    if (field.type != Type::text_map && field.type != Type::boolean_map)
      throw Error(fmt::format("{} has no key \"{}\"", name, below), "set " + name + " as a whole",
                  Exit::usage);
    if (!child.is_object()) child = Json::object();
    put(child, below, field.type == Type::text_map ? Type::text : Type::boolean);
  }

  void apply(Json& settings) const {
    const auto cluster = fields_of(Role::cluster);
    std::vector<Field> top(cluster.begin(), cluster.end());
    top.push_back({kKubeletSettings, Type::object, fields_of(Role::kubelet)});
    top.push_back({kProxySettings, Type::object, fields_of(Role::proxy)});
    descend(settings, top, key);
  }
};

void flatten_named(const Json& list, const std::string& prefix, std::map<std::string, Json>& flat) {
  std::map<std::string, Json> values;  // a flag may repeat
  for (auto item : list) {
    const auto name = string_in(item, "/name");
    item.erase("name");
    values[name].push_back(item.value("value", item));
  }
  for (const auto& [name, all] : values) flat[prefix + name] = all.size() == 1 ? all[0] : all;
}

void flatten(const Json& node, const std::string& prefix, std::map<std::string, Json>& flat) {
  for (const auto& [key, value] : node.items()) {
    if (value.is_object())
      flatten(value, prefix + key + ".", flat);
    else if (is_named_list(key))
      flatten_named(value, prefix + key + ".", flat);
    else if (!value.is_null())
      flat[prefix + key] = value;
  }
}

}  // namespace

void set_setting(Json& settings, const std::string& assignment) {
  const auto equals = assignment.find('=');
  if (equals == assignment.npos)
    throw Error("--set takes KEY=VALUE",
                "for example: --set apiServer.extraArgs.audit-log-maxage=30", Exit::usage);
  Assignment{assignment.substr(0, equals), assignment.substr(equals + 1)}.apply(settings);
}

void unset_setting(Json& settings, const std::string& key) {
  Assignment{key, std::nullopt}.apply(settings);
}

std::map<std::string, Json> flat_settings(const Json& settings) {
  std::map<std::string, Json> flat;
  flatten(settings, "", flat);
  return flat;
}

Json cluster_document(Json settings) {
  settings.erase(kKubeletSettings);
  settings.erase(kProxySettings);
  return settings;
}

void check_settings(const Json& settings, const Json& before) {
  auto text = write_yaml(cluster_document(settings));
  for (const auto* part : {kKubeletSettings, kProxySettings})
    if (settings.contains(part)) text += "---\n" + write_yaml(settings[part]);
  try {
    check_configuration(text, kNewConfiguration);
  } catch (Error& error) {
    for (auto& finding : error.findings) finding.place.clear();  // nobody has seen these lines
    throw;
  }
  const auto faults_of = [](const Json& each) {
    return faults_of_new_cluster(
        load_stored_cluster(write_yaml(cluster_document(each)), kNewConfiguration));
  };
  auto faults = faults_of(settings);
  if (faults.empty()) return;
  for (const auto& old : faults_of(before))
    std::erase_if(faults, [&](const Finding& each) {
      return each.what == old.what && without_index(each.name) == without_index(old.name);
    });
  if (!faults.empty()) throw_faults(kNewConfiguration, std::move(faults));
}

}  // namespace kcluster
