#include "report/manual_changes.h"

#include <fmt/format.h>

#include <algorithm>

#include "diagnosis/mask.h"
#include "diagnosis/mask_words.h"

namespace kcluster {
namespace {

using Kind = ManualChange::Kind;
using Value = std::optional<std::string>;

constexpr std::string_view kKinds[] = {"flag",  "volume",   "environment",
                                       "image", "resource", "other"};
constexpr std::string_view kRules[] = {"data", "identity", "stays", "moves", "removed", "made"};

Value shown(const ManualChange& change, const Value& value) {
  if (!value) return value;
  if (is_secret_name(change.name) && is_secret_value(change.name, *value)) return masked;
  return mask_text(*value);
}

/// "~1" is how a field's name has a slash.
std::string field(std::string name) {
  for (auto at = name.find("~1"); at != name.npos; at = name.find("~1", at))
    name.replace(at, 2, "/");
  return name;
}

std::string subject(const ManualChange& change) {
  switch (change.kind) {
    case Kind::flag:
      return "--" + change.name;
    case Kind::volume:
      return "volume " + change.name;
    case Kind::environment:
      return "environment variable " + change.name;
    case Kind::image:
      return change.name;
    case Kind::resource:
      return "resources." + change.name;
    case Kind::other:
      return field(change.name);
  }
  return change.name;
}

bool is_never_changed(const ManualChange& change) {
  return change.kept && !change.why.empty() && change.rule != ChangeRule::made;
}

}  // namespace

std::string change_subject(const ManualChange& change) {
  return change.component + " " + subject(change);
}

std::string change_words(const ManualChange& change) {
  const auto here = shown(change, change.here), configured = shown(change, change.configured);
  const char* sign = change.kind == Kind::flag || change.kind == Kind::environment ? "=" : " ";
  return fmt::format("{}{} (configuration: {})", change_subject(change),
                     here ? sign + *here : " not set", configured ? *configured : "not set");
}

std::string conflict_words(const ManualChange& change) {
  return change.kind == Kind::image ? change.why : "the new version changes this setting too";
}

std::string change_lines(std::span<const ManualChange> changes) {
  std::string lines;
  for (const auto& change : changes) {
    const char* what = change.is_conflict                   ? "kept"
                       : change.kept                        ? "kept on this node"
                       : change.rule == ChangeRule::removed ? "removed"
                                                            : "set as configured";
    lines += fmt::format("{}: {}", what, change_words(change));
    if (change.is_conflict)
      lines += "; " + conflict_words(change);
    else if (is_never_changed(change))
      lines += "; never changed by an upgrade: " + change.why;
    else if (!change.kept)
      lines += "; reason: " + change.why;
    lines += "\n";
  }
  return lines;
}

void warn_of_changes(std::span<const ManualChange> changes, const Tell& sink) {
  for (const auto& change : changes)
    if (!change.kept || change.is_conflict)
      tell(sink,
           {Event::Kind::warning, kLostChanges,
            fmt::format("the upgrade {} {}: {}", change.kept ? "keeps" : "does not keep",
                        change_words(change), change.kept ? conflict_words(change) : change.why)});
}

Json to_json(std::span<const ManualChange> changes) {
  Json list = Json::array();
  for (const auto& change : changes) {
    const auto value = [&](const Value& text) {
      const auto clean = shown(change, text);
      return clean ? Json(*clean) : Json();
    };
    list.push_back({{"component", change.component},
                    {"kind", kKinds[static_cast<std::size_t>(change.kind)]},
                    {"name", field(change.name)},
                    {"configured", value(change.configured)},
                    {"onNode", value(change.here)},
                    {"rule", kRules[static_cast<std::size_t>(change.rule)]},
                    {"kept", change.kept},
                    {"conflict", change.is_conflict},
                    {"reason", change.why}});
  }
  return list;
}

Result manual_changes_result(std::span<const ManualChange> changes) {
  return {"manualChanges", to_json(changes), change_lines(changes)};
}

}  // namespace kcluster
