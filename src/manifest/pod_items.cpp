#include "manifest/pod_items.h"

#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "plan/pods/mounts.h"

namespace kcluster {
namespace {

using Kind = ManualChange::Kind;
using Items = std::vector<PodItem>;
using Words = std::vector<std::string>;

constexpr const char* kVolume = "volume";
constexpr const char* kMounts = "mounts";
constexpr const char* kContainer = "container ";
/// Fields of a container that are items of their own.
constexpr std::string_view kOwn[] = {"name",  "command",      "args",     "env",
                                     "image", "volumeMounts", "resources"};

Words words_of(const Json& container) {
  Words words;
  for (const char* list : {"/command", "/args"})
    for (const auto& word : list_in(container, list))
      if (word.is_string()) words.push_back(word.get<std::string>());
  return words;
}

struct Flag {
  std::string name, value;
};

/// "--name=value", "-name value", "--name"; the components read _ as -.
Flag flag_of(const std::string& word) {
  const auto begin = word.find_first_not_of('-');
  if (begin == word.npos) return {};
  const auto equals = word.find('=');
  Flag flag{word.substr(begin, equals == word.npos ? word.npos : equals - begin),
            equals == word.npos ? "true" : word.substr(equals + 1)};
  std::replace(flag.name.begin(), flag.name.end(), '_', '-');
  return flag;
}

bool is_flag(const std::string& word) { return word.starts_with('-') && word.size() > 1; }

/// nullopt: it is another program, or has words that are no flags.
std::optional<std::vector<Flag>> flags_of(const Words& words, const std::string& component) {
  std::vector<Flag> flags;
  if (words.empty() || words[0].substr(words[0].rfind('/') + 1) != component) return std::nullopt;
  for (std::size_t i = 1; i < words.size(); ++i) {
    if (!is_flag(words[i])) return std::nullopt;
    auto flag = flag_of(words[i]);
    const bool next = i + 1 < words.size() && !is_flag(words[i + 1]);
    if (next && words[i].find('=') == std::string::npos) flag.value = words[++i];
    flags.push_back(std::move(flag));
  }
  return flags;
}

Json& item(Items& items, Kind kind, const std::string& name) {
  for (auto& each : items)
    if (each.kind == kind && each.name == name) return each.value;
  return items.emplace_back(PodItem{kind, name, Json()}).value;
}

Json nameless(Json object) {
  if (object.is_object()) object.erase("name");
  return object;
}

void take_flags(const Json& container, const std::string& component, Items& items) {
  const auto words = words_of(container);
  const auto flags = flags_of(words, component);
  if (!flags) return void(item(items, Kind::other, whole_command) = words);
  for (const auto& flag : *flags) item(items, Kind::flag, flag.name).push_back(flag.value);
}

void take_volumes(const Json& pod, const Json& container, Items& items) {
  for (const auto& volume : list_in(pod, "/spec/volumes"))
    item(items, Kind::volume, string_in(volume, "/name"))[kVolume] = nameless(volume);
  for (const auto& mount : list_in(container, "/volumeMounts"))
    item(items, Kind::volume, string_in(mount, "/name"))[kMounts].push_back(nameless(mount));
}

/// Every field below that is no mapping, by its JSON pointer without the first slash.
void take_fields(const Json& node, const std::string& where, Items& items) {
  if (!node.is_object()) return void(item(items, Kind::other, where) = node);
  for (const auto& [key, value] : node.items()) {
    Json::json_pointer pointer;
    pointer.push_back(key);
    take_fields(value, where.empty() ? pointer.to_string().substr(1) : where + pointer.to_string(),
                items);
  }
}

void take_resources(const Json& container, Items& items) {
  for (const auto& [list, amounts] : value_in(container, "/resources").items())
    if (amounts.is_object())
      for (const auto& [name, amount] : amounts.items())
        item(items, Kind::resource, list + "." + name) = amount;
}

void take_rest(const Json& pod, const Json& container, Items& items) {
  Json rest = container;
  for (const auto name : kOwn) rest.erase(std::string(name));
  for (const auto& [key, value] : value_in(container, "/resources").items())
    if (!value.is_object()) rest["resources"][key] = value;  // such as claims
  take_fields(rest, "", items);
  Json spec = value_in(pod, "/spec");
  for (const auto& each : list_in(spec, "/containers"))
    if (string_in(each, "/name") != string_in(container, "/name"))
      item(items, Kind::other, kContainer + string_in(each, "/name")) = nameless(each);
  for (const char* name : {"containers", "volumes"}) spec.erase(name);
  take_fields(spec, "spec", items);
  take_fields(value_in(pod, "/metadata"), "metadata", items);
}

Json& container_in(Json& pod, const std::string& component) {
  auto& containers = pod["spec"]["containers"];
  for (auto& each : containers)
    if (string_in(each, "/name") == component) return each;
  return containers[0];
}

/// The named objects of a list replaced at their place, else put in by their name's order.
void replace_named(Json& holder, const char* list, const std::string& name, const Json& objects) {
  Json& all = holder[list];
  if (!all.is_array()) all = Json::array();
  const auto place = std::find_if(
      all.begin(), all.end(), [&](const Json& each) { return string_in(each, "/name") >= name; });
  const auto same = std::find_if(
      all.begin(), all.end(), [&](const Json& each) { return string_in(each, "/name") == name; });
  auto at = (same == all.end() ? place : same) - all.begin();
  Json made = Json::array();
  const auto put = [&] {
    for (Json object : objects) {
      object["name"] = name;
      made.push_back(std::move(object));
    }
  };
  for (const auto& each : all) {
    if (at-- == 0) put();
    if (string_in(each, "/name") != name) made.push_back(each);
  }
  if (at >= 0) put();
  all = std::move(made);
  if (all.empty()) holder.erase(list);
}

Json one_or_none(const Json& value) {
  return value.is_null() ? Json::array() : Json::array({value});
}

void put_flag(Json& container, const std::string& name, const Json& values) {
  Json made = Json::array();
  bool put = false;
  const auto put_all = [&] {
    if (!std::exchange(put, true))
      for (const auto& value : values) made.push_back("--" + name + "=" + value.get<std::string>());
  };
  const auto words = words_of(container);
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (!is_flag(words[i]) || flag_of(words[i]).name != name) {
      made.push_back(words[i]);
      continue;
    }
    put_all();
    const bool value_follows = i + 1 < words.size() && !is_flag(words[i + 1]);
    if (value_follows && words[i].find('=') == std::string::npos) ++i;
  }
  put_all();
  container["command"] = std::move(made);
  container.erase("args");
}

void put_resource(Json& container, const std::string& name, const Json& value) {
  const auto dot = name.find('.');
  auto& amounts = container["resources"][name.substr(0, dot)];
  if (value.is_null())
    amounts.erase(name.substr(dot + 1));
  else
    amounts[name.substr(dot + 1)] = value;
}

void put_field(Json& root, const std::string& name, const Json& value) {
  const Json::json_pointer where("/" + name);
  if (!value.is_null()) return void(root[where] = value);
  // A mapping that this leaves empty goes too: half of a probe or of a hook is not valid.
  for (auto at = where; !at.empty() && root.contains(at) && (at == where || root[at].empty());
       at.pop_back())
    root[at.parent_pointer()].erase(at.back());
}

void put_other(Json& pod, Json& container, const PodItem& item) {
  if (item.name == whole_command) {
    if (!item.value.is_null()) container["command"] = item.value;
    container.erase("args");
  } else if (item.name.starts_with(kContainer)) {
    replace_named(pod["spec"], "containers", item.name.substr(std::string(kContainer).size()),
                  one_or_none(item.value));
  } else {
    const bool of_pod = item.name.starts_with("spec/") || item.name.starts_with("metadata/");
    put_field(of_pod ? pod : container, item.name, item.value);
  }
}

std::string volume_text(const Json& value) {
  const auto path = string_in(value, "/volume/hostPath/path");
  std::string text = path.empty() ? value_in(value, "/volume").dump() : path;
  for (const auto& mount : list_in(value, "/mounts")) {
    text += " at " + string_in(mount, "/mountPath");
    if (value_in(mount, "/readOnly") == true) text += " (read-only)";
  }
  return text;
}

}  // namespace

std::vector<PodItem> pod_items(const Json& pod, const std::string& component) {
  Items items;
  const auto& container = pod_container(pod, component);
  take_flags(container, component, items);
  take_volumes(pod, container, items);
  for (const auto& variable : list_in(container, "/env"))
    item(items, Kind::environment, string_in(variable, "/name")) = nameless(variable);
  item(items, Kind::image, "image") = value_in(container, "/image");
  take_resources(container, items);
  take_rest(pod, container, items);
  return items;
}

const Json& item_value(const std::vector<PodItem>& items, Kind kind, const std::string& name) {
  static const Json none;
  const auto found = std::find_if(items.begin(), items.end(), [&](const PodItem& each) {
    return each.kind == kind && each.name == name;
  });
  return found == items.end() ? none : found->value;
}

void put_item(Json& pod, const std::string& component, const PodItem& item) {
  Json& container = container_in(pod, component);
  switch (item.kind) {
    case Kind::flag:
      return put_flag(container, item.name, item.value);
    case Kind::volume:
      replace_named(container, "volumeMounts", item.name, list_in(item.value, "/mounts"));
      return replace_named(pod["spec"], "volumes", item.name,
                           one_or_none(value_in(item.value, "/volume")));
    case Kind::environment:
      return replace_named(container, "env", item.name, one_or_none(item.value));
    case Kind::image:
      return void(container["image"] = item.value);
    case Kind::resource:
      return put_resource(container, item.name, item.value);
    case Kind::other:
      return put_other(pod, container, item);
  }
}

std::string item_text(const PodItem& item) {
  const auto& value = item.value;
  if (item.kind == Kind::volume) return volume_text(value);
  if (item.kind == Kind::environment && !value.contains("valueFrom"))
    return string_in(value, "/value");
  if (item.kind == Kind::flag || item.name == whole_command) {
    Words words;
    for (const auto& each : value) words.push_back(each.get<std::string>());
    return join(words, item.kind == Kind::flag ? "," : " ");
  }
  return value.is_string() ? value.get<std::string>() : value.dump();
}

}  // namespace kcluster
