#include "phases/repair/reversion.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <set>

#include "base/error.h"
#include "diagnosis/suspects.h"
#include "node/reach.h"
#include "observe/tracked_files.h"
#include "report/diff.h"

namespace kcluster {
namespace {

constexpr std::size_t kWholeFile = 0;

/// The path or the object's name, and the line.
std::pair<std::string, std::size_t> parse_target(const std::string& target,
                                                 const Examination& seen) {
  auto path = target;
  std::size_t line = kWholeFile;
  if (const auto colon = target.rfind(':'); colon != target.npos) {
    const auto* end = target.data() + target.size();
    const auto [rest, fault] = std::from_chars(target.data() + colon + 1, end, line);
    if (fault != std::errc() || rest != end || line == kWholeFile)
      throw Error(fmt::format("invalid line number in \"{}\"", target),
                  "write FILE or FILE:LINE, as kcluster doctor prints it", Exit::usage);
    path.resize(colon);
  }
  return {seen.api.workloads.objects.contains(path) ? path : absolute(path), line};
}

void require_tracked(const std::string& path, const Examination& seen, const Files& files) {
  if (seen.api.workloads.objects.contains(path) || tracked_files(files).contains(path)) return;
  throw Error("kcluster has no earlier version of " + path,
              "name a manifest, a kubeconfig, or a file of the kubelet, the runtime or the pod "
              "network; an object such as configmap/coredns needs a control plane whose API server "
              "responds",
              Exit::usage);
}

std::optional<std::string> reverted_text(const ChangedFile& file,
                                         const std::set<std::size_t>& lines) {
  if (lines.contains(kWholeFile) || !file.present) return file.reference;
  auto chosen = line_differences(file.reference.value_or(""), *file.present);
  for (const auto line : lines)
    if (std::ranges::count(chosen, line, &Difference::line) == 0)
      throw Error(fmt::format("no difference begins at line {} of {}", line, file.path),
                  "`kcluster doctor` prints the lines that differ", Exit::usage);
  std::erase_if(chosen, [&](const Difference& each) { return !lines.contains(each.line); });
  return without_differences(*file.present, chosen);
}

std::vector<std::string> blamed_targets(const Examination& seen) {
  std::vector<std::string> targets;
  for (const auto& each : find_suspects(seen)) targets.push_back(each.target());
  for (const auto& each : seen.changed)
    if (!each.present && seen.manifest(each.reader)) targets.push_back(each.path);
  return targets;
}

}  // namespace

std::vector<Reversion> plan_reversions(std::vector<std::string> targets, const Examination& seen,
                                       const Files& files) {
  if (targets.empty()) targets = blamed_targets(seen);
  std::map<std::string, std::set<std::size_t>> lines;
  for (const auto& target : targets) {
    const auto [path, line] = parse_target(target, seen);
    lines[path].insert(line);
  }
  std::vector<Reversion> reversions;
  for (const auto& [path, chosen] : lines) {
    const auto file = std::ranges::find(seen.changed, path, &ChangedFile::path);
    if (file == seen.changed.end())
      require_tracked(path, seen, files);
    else if (!file->needs_pointer || !chosen.contains(kWholeFile))
      reversions.push_back({*file, reverted_text(*file, chosen)});
  }
  return reversions;
}

Result reversions_result(const std::vector<Reversion>& reversions) {
  constexpr std::size_t kContext = 2;
  Result result{"reverted", Json::array(), ""};
  for (const auto& [file, text] : reversions) {
    const bool is_recorded = file.source == ChangedFile::Source::record;
    const auto difference =
        unified_diff({file.path + " (now)", file.present.value_or("")},
                     {file.path + (is_recorded ? " (last seen healthy)" : " (configuration)"),
                      text.value_or("")},
                     kContext);
    result.value.push_back({{"path", file.path},
                            {"source", is_recorded ? "record" : "configuration"},
                            {"difference", difference}});
    result.words += difference;
  }
  return result;
}

}  // namespace kcluster
