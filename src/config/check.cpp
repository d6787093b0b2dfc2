#include "config/check.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "base/look_alikes.h"
#include "base/program.h"
#include "base/text.h"
#include "base/yaml_scalar.h"
#include "config/duration.h"
#include "config/machines.h"
#include "config/migrate.h"
#include "kubernetes/versions.h"

namespace kcluster {
namespace {

struct Expectation {
  Type type;
  std::string_view text;
};
constexpr Expectation kExpected[] = {
    {Type::text, "a string"},
    {Type::boolean, "true or false"},
    {Type::integer, "a whole number"},
    {Type::duration, "a duration such as 4m0s"},
    {Type::texts, "a list of strings"},
    {Type::text_or_texts, "a string or a list of strings"},
    {Type::object, "a mapping"},
    {Type::objects, "a list of objects"},
    {Type::texts_or_objects, "a list"},
    {Type::mapping, "a mapping"},
    {Type::text_map, "a map of strings"},
    {Type::boolean_map, "a map of true/false values"},
};

std::string_view expected(Type type) {
  for (const auto& row : kExpected)
    if (row.type == type) return row.text;
  return "a value";
}

std::string_view found(const Json& value) {
  if (value.is_null()) return "nothing";
  if (value.is_boolean()) return "true or false";
  if (value.is_number()) return "a number";
  if (value.is_string()) return "a string";
  return value.is_array() ? "a list" : "a mapping";
}

/// The type of an element of a list or of a map with free keys.
Type element_of(Type type) {
  if (type == Type::objects) return Type::object;
  return type == Type::boolean_map ? Type::boolean : Type::text;
}

/// A character at an end of a text that its author did not see; in the middle one may be meant.
const LookAlike* unseen_at_end(std::string_view text) {
  const auto* first = look_alike(text);
  if (first != nullptr && first->plain != '-') return first;
  for (auto at = find_look_alike(text); at != text.npos; at = find_look_alike(text, at + 1)) {
    const auto* odd = look_alike(text.substr(at));
    if (at + odd->bytes.size() == text.size() && odd->plain != '-') return odd;
  }
  return nullptr;
}

/// v1beta4's list of extra arguments, which v1beta3 has as a mapping.
bool is_argument_list(const Field& field) {
  return field.type == Type::objects && field.fields.size() == 2 &&
         field.fields[0].name == "name" && field.fields[1].name == "value";
}

/// Keys that v1beta4 has at another place.
struct Moved {
  std::string_view pointer, now;
};
constexpr Moved kMoved[] = {
    {"/apiServer/timeoutForControlPlane",
     "timeouts.controlPlaneComponentHealthCheck of the InitConfiguration"},
    {"/discovery/timeout", "timeouts.discovery"},
};

/// What other tools call a key. It only counts where the key on the right exists.
struct Synonym {
  std::string_view typed, key;
};
constexpr Synonym kSynonyms[] = {
    {"hosts", "machines"},   {"nodes", "machines"},      {"servers", "machines"},
    {"names", "machines"},   {"host", "address"},        {"ip", "address"},
    {"hostname", "name"},    {"roles", "role"},          {"username", "user"},
    {"key", "identityFile"}, {"keyPath", "identityFile"}, {"cni", "podNetwork"},
    {"network", "podNetwork"}, {"containerRuntime", "runtime"}, {"vip", "virtualIP"},
    {"command", "run"},      {"script", "run"},          {"src", "source"},
    {"dest", "path"},        {"permissions", "mode"},
};

std::optional<std::string> meant_key(std::string_view key, const std::vector<std::string>& known) {
  for (const auto& row : kSynonyms)
    if (row.typed == key && std::ranges::count(known, row.key) > 0) return std::string(row.key);
  return did_you_mean(key, known);
}

/// Whether the value at the end of that path, below those fields, is to be a string.
bool takes_text(Fields fields, std::span<const std::string> path) {
  const auto field = std::ranges::find(fields, path.front(), &Field::name);
  if (field == fields.end()) return false;
  const auto is = [&](auto... types) { return ((field->type == types) || ...); };
  if (path.size() == 1) return is(Type::text, Type::text_or_texts);
  if (is(Type::object)) return takes_text(field->fields, path.subspan(1));
  if (path.size() == 2) return is(Type::texts, Type::text_or_texts, Type::text_map);
  return is(Type::objects, Type::texts_or_objects) && takes_text(field->fields, path.subspan(2));
}

/// The kubelet does not start if one of these settings is negative.
constexpr const char* kKubeletCounts[] = {"eventBurst",  "eventRecordQPS", "kubeAPIBurst",
                                          "kubeAPIQPS",  "maxOpenFiles",   "maxPods",
                                          "podsPerCore", "registryBurst",  "registryPullQPS"};

/// These are warnings, because the kubelet's flags and a node's patches can override the values.
void check_kubelet_values(const YamlDocument& yaml, Faults& faults) {
  for (const auto* key : kKubeletCounts) {
    const auto pointer = std::string("/") + key;
    if (const auto value = value_in(yaml.root, pointer); value.is_number_integer() && value < 0)
      faults.warning(yaml, pointer, "the kubelet does not start with a negative value",
                     "use a positive number, or remove the key");
  }
  const auto driver = string_in(yaml.root, "/cgroupDriver");
  if (!driver.empty() && driver != "systemd" && driver != "cgroupfs")
    faults.warning(yaml, "/cgroupDriver", fmt::format("invalid cgroup driver \"{}\"", driver),
                   "use systemd or cgroupfs");
}

class Checker {
 public:
  Checker(const Kind& kind, const YamlDocument& yaml, Faults& faults)
      : kind_(kind), yaml_(yaml), faults_(faults) {}

  void object(const Json& value, Fields fields, const std::string& pointer) {
    for (auto item = value.begin(); item != value.end(); ++item) {
      const std::string& key = item.key();
      const std::string below = pointer + "/" + escape(key);
      if (pointer.empty() && (key == "apiVersion" || key == "kind")) continue;
      const auto field = std::find_if(fields.begin(), fields.end(),
                                      [&](const Field& row) { return row.name == key; });
      if (field == fields.end())
        unknown_key(key, fields, below);
      else
        check_value(*item, *field, below);
    }
  }

 private:
  static std::string escape(const std::string& key) {
    std::string out;
    for (const char c : key) out += c == '~' ? "~0" : c == '/' ? "~1" : std::string(1, c);
    return out;
  }

  void unknown_key(std::string_view key, Fields fields, const std::string& pointer) {
    std::vector<std::string> known;
    for (const auto& field : fields) known.emplace_back(field.name);
    const auto near =
        kind_.api_version == kMachinesApi ? meant_key(key, known) : did_you_mean(key, known);
    if (const auto odd = find_look_alike(key); odd != key.npos)
      return faults_.error(yaml_, pointer,
                           fmt::format("the key contains {}", look_alike(key.substr(odd))->name),
                           "write it with plain characters, and indent it with spaces");
    for (const auto& row : kMoved)
      if (row.pointer == pointer && kind_.api_version == kCurrentApi && !called_as_kubeadm())
        return faults_.error(yaml_, pointer, "unknown key: this is the v1beta3 format",
                             fmt::format("write it as {}", row.now));
    const auto remedy = near
                            ? fmt::format("did you mean {}?", *near)
                            : fmt::format("remove it; known keys here: {}", fmt::join(known, ", "));
    if (kind_.unknown == Unknown::refused && called_as_kubeadm())
      faults_.warning(yaml_, pointer, kUnknownKey, remedy);
    else if (kind_.unknown == Unknown::refused)
      faults_.error(yaml_, pointer, kUnknownKey, remedy);
    else
      faults_.warning(yaml_, pointer, fmt::format("unknown key of {}, kept", kind_.name),
                      near ? remedy : "");
  }

  void check_value(const Json& value, const Field& field, const std::string& pointer) {
    if (value.is_null()) return;  // not given, as Go's decoder has it
    switch (field.type) {
      case Type::text:
        if (field.name == "kubernetesVersion" && value.is_number())  // quotes would not help
          return note_inexact_version(yaml_, pointer, faults_);
        require(value.is_string(), value, field.type, pointer);
        return check_ends(value, field, pointer);
      case Type::boolean:
        return require(value.is_boolean(), value, field.type, pointer);
      case Type::integer:
        return require(value.is_number_integer(), value, field.type, pointer);
      case Type::duration:
        return check_duration(value, pointer);
      case Type::object:
        require(value.is_object(), value, field.type, pointer);
        if (value.is_object()) object(value, field.fields, pointer);
        return;
      case Type::text_or_texts:
        return value.is_string() ? check_ends(value, field, pointer) : list(value, field, pointer);
      case Type::texts:
      case Type::objects:
      case Type::texts_or_objects:
        return list(value, field, pointer);
      case Type::text_map:
      case Type::boolean_map:
        return map(value, field, pointer);
      case Type::mapping:
        return require(value.is_object(), value, field.type, pointer);
      case Type::anything:
        return;
    }
  }

  void check_ends(const Json& value, const Field& field, const std::string& pointer) {
    if (!value.is_string() || field.name == "description" || field.name == "content") return;
    if (const auto* odd = unseen_at_end(value.get_ref<const std::string&>()))
      faults_.error(yaml_, pointer, fmt::format("the value begins or ends with {}", odd->name),
                    "remove that character");
  }

  /// A file whose apiVersion alone was changed.
  void old_arguments(const Json& value, const std::string& pointer) {
    const auto example = value.empty() ? Json{{"v", "4"}} : value;
    const auto first = example.begin();
    faults_.error(
        yaml_, pointer, "expected a list of objects, found the mapping of v1beta3",
        fmt::format("write `- name: {}` and below it `  value: {}`; or set apiVersion to "
                    "{} and run {}",
                    first.key(), first->dump(), kOldApi, migrate_command(faults_.source())));
  }

  void require(bool fits, const Json& value, Type type, const std::string& pointer) {
    if (fits) return;
    const bool quotes = type == Type::text && (value.is_number() || value.is_boolean());
    const auto text = value.is_string() ? value.get<std::string>() : "";
    const bool bare = value.is_string() && (type == Type::boolean || type == Type::integer ||
                                            text.starts_with('[') || text.starts_with('{'));
    const bool machine = type == Type::object && value.is_string() &&
                         kind_.api_version == kMachinesApi && pointer.starts_with("/machines/") &&
                         std::ranges::count(pointer, '/') == 2;
    faults_.wrong_type(yaml_, pointer,
                       fmt::format("expected {}, found {}", expected(type), found(value)),
                       quotes    ? "put the value in quotes"
                       : bare    ? "remove the quotes"
                       : machine ? "write it as {name: NAME, address: IP, role: control-plane or worker}"
                                 : "");
  }

  void check_duration(const Json& value, const std::string& pointer) {
    const auto text = string_in(value, "");
    if (const auto duration = parse_duration(text)) {
      // kubeadm and the components must be able to read their own kinds.
      if (text.find('d') != text.npos && string_in(yaml_.root, "/apiVersion").find(".k8s.io/") != text.npos)
        faults_.error(yaml_, pointer, "Kubernetes' own formats have no unit for days",
                      "write " + duration_text(*duration));
      return;
    }
    faults_.error(yaml_, pointer, fmt::format("expected {}", expected(Type::duration)),
                  "use hours, minutes and seconds with their units: 8760h, 1h30m, 90s");
  }

  void list(const Json& value, const Field& field, const std::string& pointer) {
    if (value.is_object() && is_argument_list(field)) return old_arguments(value, pointer);
    require(value.is_array(), value, field.type, pointer);
    if (!value.is_array()) return;
    std::size_t index = 0;
    for (const auto& item : value) element(item, field, pointer + "/" + std::to_string(index++));
  }

  void map(const Json& value, const Field& field, const std::string& pointer) {
    require(value.is_object(), value, field.type, pointer);
    if (!value.is_object()) return;
    for (const auto& [key, item] : value.items()) element(item, field, pointer + "/" + escape(key));
  }

  void element(const Json& item, const Field& field, const std::string& pointer) {
    const bool is_object = field.type == Type::texts_or_objects && !item.is_string();
    const Type type = is_object ? Type::object : element_of(field.type);
    if (item.is_null()) return require(false, item, type, pointer);
    check_value(item, {field.name, type, field.fields}, pointer);
  }

  const Kind& kind_;
  const YamlDocument& yaml_;
  Faults& faults_;
};

}  // namespace

void check(const Kind& kind, const YamlDocument& yaml, Faults& faults) {
  Checker(kind, yaml, faults).object(yaml.root, kind.fields, "");
  if (kind.role == Role::kubelet) check_kubelet_values(yaml, faults);
}

void take_scalars_as_written(const Kind& kind, YamlDocument& yaml) {
  for (const auto& [pointer, text] : yaml.spellings)
    // A value that "<<" has brought in may have been overridden.
    if (takes_text(kind.fields, split(pointer.substr(1), '/')) &&
        resolve_scalar(text) == std::optional(value_in(yaml.root, pointer)))
      yaml.root[Json::json_pointer(pointer)] = text;
}

void note_inexact_version(const YamlDocument& yaml, const std::string& pointer, Faults& faults) {
  const auto given =
      yaml.spellings.contains(pointer) ? yaml.spellings.at(pointer) : string_in(yaml.root, pointer);
  faults.error(yaml, pointer,
               given.empty() ? "is missing" : "\"" + given + "\" is not an exact version",
               "name a patch release, such as " + suggested_version(given));
}

}  // namespace kcluster
