#include "manifest/merge.h"

#include <algorithm>
#include <set>

#include "base/json_in.h"

namespace kcluster {
namespace {

constexpr const char* kNamedLists[] = {"containers", "initContainers", "volumes",
                                       "env",        "ports",          "imagePullSecrets"};

/// "": the items of this list have no names.
std::string item_name(const std::string& list, const Json& item) {
  if (list == "volumeMounts") return string_in(item, "/mountPath");
  if (std::ranges::count(kNamedLists, list) > 0) return string_in(item, "/name");
  const auto word = list == "command" || list == "args" ? string_in(item, "") : "";
  return word.substr(0, word.find('='));
}

bool has_named_items(const std::string& list, const Json& items) {
  std::set<std::string> names{""};
  return items.is_null() || (items.is_array() && std::ranges::all_of(items, [&](const Json& item) {
                               return names.insert(item_name(list, item)).second;
                             }));
}

template <class List>
auto find_named(const std::string& list, List& items, const std::string& name) {
  return std::find_if(items.begin(), items.end(),
                      [&](const Json& item) { return item_name(list, item) == name; });
}

/// What a version removes is not taken apart: the user's rest of it might not be valid alone.
bool is_mapping(const ThreeWay& at) {
  if (!at.live.is_object()) return false;
  return at.after.is_object() ? at.before.is_object() || at.before.is_null()
                              : at.after.is_null() && at.before.is_null();
}

/// A list that somebody removed still gets a version's new items: other fields may name them.
bool is_named_list(const ThreeWay& at, const std::string& key) {
  if (at.live.is_null() && at.before == at.after) return false;
  return has_named_items(key, at.before) && has_named_items(key, at.after) &&
         has_named_items(key, at.live) && !(at.live.empty() && at.after.empty());
}

class DifferenceMerge {
 public:
  explicit DifferenceMerge(OnConflict conflict) : conflict_(conflict) {}

  Json value(const ThreeWay& at, const std::string& key) {
    if (at.live == at.before || at.live == at.after) return at.after;
    if (is_mapping(at)) return mapping(at);
    return is_named_list(at, key) ? list(at, key) : whole(at);
  }

  std::vector<LiveEdit> edits;

 private:
  Json whole(const ThreeWay& at) {
    edits.push_back({path_, at});
    return edits.back().is_conflict() && conflict_ == OnConflict::take_after ? at.after : at.live;
  }

  Json mapping(const ThreeWay& at) {
    std::set<std::string> keys;
    for (const auto* side : {&at.before, &at.after, &at.live})
      for (const auto& entry : side->items()) keys.insert(entry.key());
    Json merged = at.live;
    for (const auto& key : keys) {
      const auto pick = [&](const Json& side) { return side.contains(key) ? side[key] : Json(); };
      const ThreeWay inner{pick(at.before), pick(at.after), pick(at.live)};
      path_.push_back(key);
      auto next = value(inner, key);
      path_.pop_back();
      if (!next.is_null())
        merged[key] = std::move(next);
      else if (!inner.live.is_null())
        merged.erase(key);
    }
    return merged;
  }

  Json item(const ThreeWay& at, const std::string& list, const std::string& name) {
    const auto pick = [&](const Json& items) {
      const auto found = find_named(list, items, name);
      return found == items.end() ? Json() : *found;
    };
    const ThreeWay inner{pick(at.before), pick(at.after), pick(at.live)};
    path_.push_back(name);
    auto next = inner.before.is_null() && inner.after.is_null() ? whole(inner) : value(inner, "");
    path_.pop_back();
    return next;
  }

  /// The live items keep their order. A new one follows its predecessor in the new rendering.
  Json list(const ThreeWay& at, const std::string& key) {
    Json merged = Json::array();
    for (const auto& each : at.live)
      if (auto next = item(at, key, item_name(key, each)); !next.is_null())
        merged.push_back(std::move(next));
    auto place = merged.begin();
    for (const auto& each : at.after) {
      const auto name = item_name(key, each);
      if (const auto found = find_named(key, merged, name); found != merged.end())
        place = found + 1;
      else if (auto next = item(at, key, name); !next.is_null())
        place = merged.insert(place, std::move(next)) + 1;
    }
    return merged.empty() && at.live != merged ? Json() : merged;
  }

  OnConflict conflict_;
  std::vector<std::string> path_;
};

}  // namespace

Merged apply_difference(const ThreeWay& document, OnConflict conflict, const std::string& key) {
  DifferenceMerge merge(conflict);
  auto value = merge.value(document, key);
  return {std::move(value), std::move(merge.edits)};
}

}  // namespace kcluster
