#include "phases/etcd/objects/words.h"

#include <algorithm>
#include <map>
#include <optional>
#include <tuple>

#include "base/text.h"

namespace kcluster {
namespace {

using Kinds = std::vector<const StoredKind*>;

/// "v1.apps" and "v1beta2.example.com" name a group with a version before it.
std::string without_version(const std::string& group) {
  const bool has_version = group.size() > 1 && group[0] == 'v' && std::isdigit(group[1]) != 0;
  if (!has_version) return group;
  const auto dot = group.find('.');
  return dot == std::string::npos ? "" : group.substr(dot + 1);
}

/// The lowest fits best.
using Fit = std::tuple<bool, bool, bool>;

std::optional<Fit> fit_of(const StoredKind& kind, const std::string& type) {
  const auto dot = type.find('.');
  const auto name = type.substr(0, dot);
  const auto group = dot == std::string::npos ? "" : type.substr(dot + 1);
  const bool is_short = std::ranges::count(kind.names, name) == 0;
  if (is_short && std::ranges::count(kind.short_names, name) == 0) return std::nullopt;
  const bool is_whole_group =
      dot == std::string::npos || kind.group() == group || kind.group() == without_version(group);
  if (!is_whole_group && !kind.group().starts_with(group + ".")) return std::nullopt;
  return Fit{!is_whole_group, is_short, kind.is_custom};
}

Kinds kinds_of_type(const std::string& type, const std::vector<StoredKind>& kinds) {
  std::map<Fit, Kinds> by_fit;
  Kinds of_category;
  for (const auto& kind : kinds) {
    if (const auto fit = fit_of(kind, type)) by_fit[*fit].push_back(&kind);
    if (std::ranges::count(kind.categories, type) > 0) of_category.push_back(&kind);
  }
  if (by_fit.empty()) return of_category;
  return by_fit.begin()->second;
}

Kinds required_kinds(const std::string& types, const std::vector<StoredKind>& kinds) {
  Kinds all;
  for (const auto& type : split(lower(types), ',')) {
    const auto found = kinds_of_type(type, kinds);
    if (found.empty())
      throw NotInBackup("the backup has no type for \"" + type + "\"",
                        "name objects as kubectl does, such as configmaps or deployment/web; for "
                        "a whole namespace, use --namespace");
    std::vector<std::string> titles;
    for (const auto* kind : found) titles.push_back(kind->title());
    if (found.size() > 1 && fit_of(*found.front(), type))
      throw Error("\"" + type + "\" fits several types", "name one of: " + join(titles, " "),
                  Exit::usage);
    all.insert(all.end(), found.begin(), found.end());
  }
  return all;
}

}  // namespace

std::vector<ObjectTarget> targets_of(
    const std::vector<std::string>& words, const std::vector<StoredKind>& kinds,
    const std::function<bool(const StoredKind& kind, const std::string& name)>& has) {
  std::vector<ObjectTarget> targets;
  std::optional<ObjectTarget> type;  // the last bare TYPE, which names may follow
  const auto is_name = [&](const std::string& word) {
    if (!type || word.find(',') != std::string::npos) return false;
    return kinds_of_type(lower(word), kinds).empty() ||
           std::ranges::any_of(type->kinds, [&](const auto* kind) { return has(*kind, word); });
  };
  for (const auto& word : words) {
    if (const auto slash = word.find('/'); slash != std::string::npos) {
      targets.push_back(
          {required_kinds(word.substr(0, slash), kinds), word.substr(slash + 1), word});
      type.reset();
    } else if (is_name(word)) {
      if (targets.back().name.empty()) targets.pop_back();
      targets.push_back({type->kinds, word, type->word + "/" + word});
    } else {
      type = targets.emplace_back(ObjectTarget{required_kinds(word, kinds), "", word});
    }
  }
  return targets;
}

}  // namespace kcluster
