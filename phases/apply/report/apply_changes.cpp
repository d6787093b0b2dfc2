#include "phases/apply/report/apply_changes.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "diagnosis/mask.h"
#include "kube/resource.h"
#include "plan/machines/few_names.h"
#include "report/diff.h"

namespace kcluster {
namespace {

using Effect = ObjectChange::Kind;
constexpr std::size_t kContextLines = 3;

/// In the order of ObjectChange::Kind.
struct EffectWords {
  const char *json, *count;
};
constexpr EffectWords kEffects[] = {
    {"add", "to add"},         {"change", "to change"},     {"takeOver", "to take over"},
    {"replace", "to replace"}, {"delete", "to delete"},     {"keep", "to keep"},
    {"runHook", "to run"},     {"unknown", "not known yet"}};

/// Of a Secret there remain its keys, and which of their values differ from those of `other`.
std::string shown_text(const Json& object, const Json& other, const char* differing) {
  if (object.is_null()) return {};
  auto shown = without_bookkeeping(object);
  if (string_in(shown, "/kind") != "Secret") return write_yaml(mask_tree(shown));
  shown.erase("kind");
  shown.erase("data");
  shown.erase("stringData");
  shown = mask_tree(shown);
  shown["kind"] = "Secret";
  const auto& others = value_in(other, "/data");
  for (const auto& each : value_in(object, "/data").items())
    shown["data"][each.key()] =
        others.contains(each.key()) && others[each.key()] != each.value() ? differing : masked;
  return write_yaml(shown);
}

std::string object_diff(const ObjectChange& change) {
  if (change.kind == Effect::keep || change.kind == Effect::run_hook || change.implied) return {};
  // Without the server's answer, its defaults would all look removed.
  const auto& before = change.after.is_null() && !change.deletes() ? Json() : change.before;
  const auto& after =
      change.after.is_null() && change.kind != Effect::remove ? change.object : change.after;
  const auto title = object_title(change.object);
  auto text =
      unified_diff({title + " (cluster)", shown_text(before, after, "(masked, old)")},
                   {title + " (file)", shown_text(after, before, "(masked, new)")}, kContextLines);
  if (text.empty() && without_bookkeeping(before) != without_bookkeeping(after))
    return "(only masked values change)\n";
  return text;
}

std::string indented(const std::string& text, std::string_view indent) {
  std::string lines;
  for (const auto& line : split(text, '\n'))
    if (!line.empty()) lines += fmt::format("{}{}\n", indent, line);
  return lines;
}

std::string counts_text(const AddonChange& step) {
  std::vector<std::string> counts;
  for (std::size_t i = 0; i < std::size(kEffects); ++i)
    if (const auto count =
            std::ranges::count(step.objects, static_cast<Effect>(i), &ObjectChange::kind))
      counts.push_back(fmt::format("{} {}", count, kEffects[i].count));
  return counts.empty() ? "no object changes" : join(counts, ", ");
}

}  // namespace

Result addon_changes_result(const AddonPlan& plan, Diffs diffs) {
  Result result{"addons", Json::array(), ""};
  for (const auto& step : plan.changes) {
    Json objects = Json::array();
    if (!step.objects.empty() || !step.notes.empty())
      result.words += fmt::format("add-on {}: {}\n", step.name, counts_text(step));
    for (const auto& note : step.notes) result.words += indented(note, "  ");
    for (const auto& each : step.objects) {
      auto& row =
          objects.emplace_back(Json{{"action", kEffects[static_cast<std::size_t>(each.kind)].json},
                                    {"apiVersion", string_in(each.object, "/apiVersion")},
                                    {"kind", string_in(each.object, "/kind")},
                                    {"namespace", string_in(each.object, "/metadata/namespace")},
                                    {"name", string_in(each.object, "/metadata/name")},
                                    {"note", each.note}});
      result.words +=
          fmt::format("  {:<9}  {}{}\n", change_verb(each.kind), object_title(each.object),
                      each.note.empty() ? "" : ": " + each.note);
      if (diffs == Diffs::left_out) continue;
      row["diff"] = object_diff(each);
      result.words += indented(string_in(row, "/diff"), "    ");
    }
    result.value.push_back({{"name", step.name}, {"notes", step.notes}, {"objects", objects}});
  }
  return result;
}

Result file_changes_result(const Survey& survey, Diffs diffs) {
  Result result{"files", Json::array(), ""};
  std::map<std::string, std::vector<std::string>> machines_by_diff;
  for (const auto& machine : survey.machines)
    for (const auto& entry : machine.due_file_sets) {
      auto set = entry.second;
      for (const auto& path : set.paths) {
        auto& row = result.value.emplace_back(
            Json{{"machine", machine.spec.name},
                 {"path", path},
                 {"action", std::ranges::count(set.removed, path) > 0 ? "remove" : "write"},
                 {"note", set.notes[path]}});
        if (diffs == Diffs::left_out) continue;
        row["diff"] = set.diffs[path];
        machines_by_diff[path + "\n" + indented(set.diffs[path], "    ")].push_back(
            machine.spec.name);
      }
    }
  for (const auto& [text, machines] : machines_by_diff)
    result.words += fmt::format("file on {}: {}", few_names(machines), text);
  return result;
}

}  // namespace kcluster
