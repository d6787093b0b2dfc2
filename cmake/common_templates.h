// Uses the templates that nearly every file uses, so that clang instantiates and compiles them
// once, with the precompiled header (cmake/precompile.cmake). Nothing calls these functions.
#pragma once
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <future>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <thread>
#include <vector>

#include "base/json.h"

namespace kcluster_precompiled {

using kcluster::Json;
using Texts = std::vector<std::string>;
using TextMap = std::map<std::string, std::string>;

inline Json build_json(const Json& json, const std::string& text, const Texts& texts,
                       const TextMap& map) {
  return {{"text", text},
          {"temporary", text + text},
          {"view", std::string_view(text)},
          {"numbers", {1, std::size_t{1}, std::int64_t{1}, 1.5}},
          {"others", {true, nullptr, texts, map, json, Json::array(), Json::object()}}};
}

inline void edit_json(Json& json, const Json& other, const std::string& key) {
  json["a"] = json == other;
  json[key] = json != "a";
  json[0] = other.at("a").at(key).at(Json::json_pointer(key)).dump();
  json.push_back(Json::parse(key));
  json.emplace(key, other);
  json.update(other);
  json.merge_patch(other);
  json.erase("a");
  json.erase(key);
  for (const auto& [name, value] : other.items()) json[name] = value;
  for (const auto& [name, value] : json.items()) value = name;
  for (const Json& each : other) json.push_back(each);
  for (Json& each : json) each = other.contains("a") || other.contains(key);
}

inline Json read_json(const Json& json, const std::string& text) {
  return {json.value("a", "b"), json.value("a", text), json.value("a", json),
          json.value("a", 1),   json.value("a", true), json.get<std::string>(),
          json.get<Texts>(),    json.get<TextMap>(),   json.find(text) != json.end()};
}

template <class Container>
void copy_and_move(Container& container) {
  Container copy = container;
  Container moved = std::move(copy);
  container = moved;
  container = std::move(moved);
}

template <class T>
void use_vector(std::vector<T> values, const T& value) {
  values = {value, value};
  values.push_back(value);
  values.push_back(T(value));
  values.insert(values.end(), values.begin(), values.end());
  std::erase(values, value);
  copy_and_move(values);
}

template <class T>
void use_optional(std::optional<T> optional, const T& value) {
  optional = value;
  optional = optional.value_or(value);
  optional = optional ? std::optional<T>(*optional) : std::nullopt;
  copy_and_move(optional);
}

inline bool use_containers(const std::string& text, Texts texts, TextMap map,
                           std::set<std::string> set) {
  use_vector(texts, text);
  use_vector<Json>({}, text);
  use_vector<std::string_view>({}, text);
  use_optional({}, text);
  use_optional<Json>({}, text);
  use_optional({}, 1);
  use_optional({}, true);
  texts.emplace_back("a");
  std::ranges::sort(texts);
  map = {{text, text}};
  map[text] = map[text + text] = map.at(text);
  map.emplace(text, text);
  map.erase(text);
  copy_and_move(map);
  set.insert(text);
  set.insert(text + text);
  set.insert(texts.begin(), texts.end());
  copy_and_move(set);
  return std::ranges::find(texts, text) != texts.end() || std::ranges::count(texts, text) > 0 ||
         set.contains(text) || map.contains(text);
}

inline std::string use_format(const std::string& text, std::span<const std::string> texts,
                              const Texts& more) {
  return fmt::format("{}{}{}{}{}", text, 1, "a", std::string_view(text), texts.size()) +
         fmt::format("{}{}", fmt::join(more, ","), std::to_string(more.size()));
}

inline void use_threads(const std::function<void()>& work) {
  std::async(std::launch::async, work).get();
  std::this_thread::sleep_for(std::chrono::milliseconds(1));
}

}  // namespace kcluster_precompiled
