#include "kube/managed_fields.h"

#include <algorithm>
#include <span>

#include "base/json_in.h"
#include "base/text.h"

namespace kcluster {
namespace {

void add_fields(const Json& tree, FieldPath& path, FieldSet& fields) {
  if (!path.empty() && (tree.empty() || tree.contains("."))) fields.insert(path);
  if (!tree.is_object()) return;
  for (const auto& step : tree.items()) {
    if (step.key().size() < 2) continue;
    path.push_back(step.key());
    add_fields(step.value(), path, fields);
    path.pop_back();
  }
}

/// A manifest may leave out a key that has a default, such as a port's protocol.
bool is_item(const Json& item, const std::string& step) {
  const auto wanted = parse_json(step.substr(2));
  if (step.starts_with("v:")) return item == wanted;
  if (!step.starts_with("k:") || !wanted.is_object() || !item.is_object()) return false;
  for (const auto& key : wanted.items())
    if (item.contains(key.key()) && item[key.key()] != key.value()) return false;
  return true;
}

std::optional<Json> erase_below(Json& parent, std::span<const std::string> steps) {
  const auto& step = steps.front();
  auto found = parent.end();
  if (parent.is_object() && step.starts_with("f:")) found = parent.find(step.substr(2));
  if (parent.is_array())
    found = std::find_if(parent.begin(), parent.end(),
                         [&](const Json& item) { return is_item(item, step); });
  if (found == parent.end()) return std::nullopt;
  if (steps.size() > 1) return erase_below(*found, steps.subspan(1));
  std::optional<Json> value(std::in_place, std::move(*found));
  parent.erase(found);
  return value;
}

std::string item_name(const std::string& step) {
  const auto key = parse_json(step.substr(2));
  const auto text = [](const Json& value) {
    return value.is_string() ? value.get<std::string>() : value.dump();
  };
  if (!key.is_object()) return step.substr(2);
  std::vector<std::string> parts;
  for (const auto& each : key.items()) parts.push_back(each.key() + "=" + text(each.value()));
  return join(parts, ",");
}

}  // namespace

FieldSet owned_fields(const Json& entry) {
  FieldSet fields;
  FieldPath path;
  add_fields(value_in(entry, "/fieldsV1"), path, fields);
  return fields;
}

std::string field_name(const FieldPath& path) {
  std::string name;
  for (const auto& step : path)
    name += step.starts_with("f:") ? (name.empty() ? "" : ".") + step.substr(2)
                                   : "[" + item_name(step) + "]";
  return name;
}

bool reaches_into(const FieldSet& fields, const FieldPath& path) {
  const auto next = fields.lower_bound(path);
  return next != fields.end() && next->size() >= path.size() &&
         std::equal(path.begin(), path.end(), next->begin());
}

std::optional<Json> erase_field(Json& object, const FieldPath& path) {
  return path.empty() ? std::optional<Json>() : erase_below(object, path);
}

/// A client that names no manager is recorded by the first word of its User-Agent.
bool is_controller(const std::string& manager) {
  constexpr std::string_view kTools[] = {
      "kcluster", "kubeadm", "helm",       "k9s",       "headlamp",          "dashboard",
      "mozilla",  "curl",    "node-fetch", "terraform", "openapi-generator", "before-first-apply"};
  return !manager.starts_with("kubectl") && std::ranges::count(kTools, lower(manager)) == 0;
}

bool is_kubectl_apply(const Json& entry) {
  const auto manager = string_in(entry, "/manager");
  if (!string_in(entry, "/subresource").empty()) return false;
  if (string_in(entry, "/operation") == "Apply") return manager == "kubectl";
  return manager == "kubectl-client-side-apply" ||
         (manager.starts_with("kubectl") &&
          value_in(entry, "/fieldsV1/f:metadata/f:annotations")
              .contains("f:kubectl.kubernetes.io/last-applied-configuration"));
}

void inherit_from_kubectl(Json& object, const std::string& manager) {
  const auto& entries = list_in(object, "/metadata/managedFields");
  if (std::none_of(entries.begin(), entries.end(), is_kubectl_apply)) return;
  Json others = Json::array(), heir;
  for (const auto& entry : entries) {
    const bool own =
        string_in(entry, "/manager") == manager && string_in(entry, "/operation") == "Apply";
    if (!own && !is_kubectl_apply(entry))
      others.push_back(entry);
    else if (heir.is_null())
      heir = entry;
    else
      heir["fieldsV1"].merge_patch(value_in(entry, "/fieldsV1"));
  }
  heir["manager"] = manager;
  heir["operation"] = "Apply";
  others.push_back(heir);
  object["metadata"]["managedFields"] = others;
}

}  // namespace kcluster
