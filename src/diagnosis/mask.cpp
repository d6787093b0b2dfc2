#include "diagnosis/mask.h"

#include <algorithm>
#include <array>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "diagnosis/mask_words.h"

namespace kcluster {
namespace {

constexpr const char* kLastApplied = "kubectl.kubernetes.io/last-applied-configuration";
/// Of a pod's volumes `secret` and `serviceAccountToken`.
constexpr std::string_view kVolumeFields[] = {"secretName", "defaultMode", "expirationSeconds"};

bool is_secret_object(const Json& object) {
  const auto kind = object.find("kind");
  return kind != object.end() && kind->is_string() && (*kind == "Secret" || *kind == "SecretList");
}

/// All of a value that lies below that secret name.
Json mask_secret(const std::string& name, const Json& value) {
  if (value.is_string() || value.is_number())
    return is_secret_value(name, value.is_string() ? value.get<std::string>() : value.dump())
               ? Json(masked)
               : value;
  if (!value.is_structured()) return value;
  Json out(value.type());
  for (const auto& [key, item] : value.items())
    if (value.is_array())
      out.push_back(mask_secret(name, item));
    else
      out[key] = std::ranges::count(kVolumeFields, key) > 0 ? item : mask_secret("secret", item);
  return out;
}

Json mask_object(const Json& object) {
  if (is_secret_object(object))
    return {{"kind", object["kind"]}, {"metadata", {{"name", masked}}}, {"data", masked}};
  Json out = Json::object();
  for (const auto& [key, value] : object.items()) {
    if (key == kLastApplied) continue;
    // As in {"name": "DB_PASSWORD", "value": …}, and in the flags of kubeadm's configuration.
    const auto name = key == "value" ? string_in(object, "/name") : key;
    const bool is_secret = value.is_object() ? hides_settings_below(name) : is_secret_name(name);
    out[key] = mask_tree(is_secret ? mask_secret(name, value) : value);
  }
  return out;
}

Json mask_list(const Json& list) {
  Json out = Json::array();
  std::string previous;
  for (const auto& item : list) {
    const auto text = string_in(item, "");
    const bool follows_flag = is_secret_flag(previous) && !text.starts_with("--");
    out.push_back(mask_tree(follows_flag ? mask_secret(previous, item) : item));
    previous = text;
  }
  return out;
}

}  // namespace

Json mask_tree(const Json& root) {
  if (root.is_string()) return root == masked ? root : Json(mask_text(root.get<std::string>()));
  if (root.is_object()) return mask_object(root);
  return root.is_array() ? mask_list(root) : root;
}

std::string mask_file(std::string_view text, std::string_view source) {
  if (const auto start = trim(text); start.starts_with("{")) {
    const auto root = parse_json(text);
    if (root.is_object()) return mask_tree(root).dump(2) + "\n";
  }
  const auto documents = attempt([&] { return read_yaml(text, source); });
  if (!documents || documents->empty()) return mask_text(text);
  std::string out;
  for (const auto& document : *documents) {
    if (!document.root.is_object()) return mask_text(text);
    out += (out.empty() ? "" : "---\n") + write_yaml(mask_tree(document.root));
  }
  return out;
}

}  // namespace kcluster
