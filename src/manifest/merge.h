#pragma once
#include <optional>
#include <string>
#include <vector>

#include "base/json.h"

/// The rule of every upgrade: a file or an object is rendered for the old version and for the new
/// one, and only that difference is applied to what is really there.
namespace kcluster {

/// One document, or one place in it, in three forms. null means that it is absent.
struct ThreeWay {
  Json before, after;  ///< the two renderings
  Json live;
};

/// A place where the live document differs from both renderings.
struct LiveEdit {
  std::vector<std::string> path;  ///< keys, and the names of list items
  ThreeWay values;

  /// The renderings differ here too.
  bool is_conflict() const { return values.before != values.after; }
};

/// For messages; nullopt: it is absent.
inline std::optional<std::string> value_text(const Json& value) {
  if (value.is_null()) return std::nullopt;
  return value.is_string() ? value.get<std::string>() : value.dump();
}

enum class OnConflict { keep_live, take_after };

struct Merged {
  Json value;
  std::vector<LiveEdit> edits;
};

/// Pure. Mappings are merged key by key, and Kubernetes' lists of named items (containers, ports,
/// arguments) item by item; any other list is one value. `key`: under which the document stands, if
/// it is such a list itself.
Merged apply_difference(const ThreeWay& document, OnConflict conflict = OnConflict::keep_live,
                        const std::string& key = "");

}  // namespace kcluster
