#include "phases/apply/file_record.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "kube/objects.h"
#include "kubernetes/names.h"
#include "node/access_keeper.h"
#include "node/cluster_objects.h"
#include "node/reach.h"
#include "pki/digest.h"

namespace kcluster {
namespace {

constexpr const char* kRecord = "kcluster-applied";
constexpr std::size_t kShortCommit = 7;

/// In the directory of that file. nullopt: it has failed, or there is no git.
std::optional<std::string> ask_git(const std::string& file, std::vector<std::string> words,
                                   const System& system) {
  words.insert(words.begin(), {"git", "--no-optional-locks", "-C", Path(file).parent_path()});
  const auto outcome = attempt([&] { return system.ask(words); });
  if (!outcome || outcome->exit != 0) return std::nullopt;
  return std::string(trim(outcome->out));
}

bool is_commit(const std::string& text) {
  return !text.empty() && text.find_first_not_of("0123456789abcdef") == std::string::npos;
}

/// A shallow clone, as CI makes them, lacks commits that it is not behind.
bool lacks_commit(const FileVersion& own, const std::string& commit, const System& system) {
  return !own.commit.empty() && is_commit(commit) &&
         ask_git(own.path, {"rev-parse", "--is-shallow-repository"}, system) == "false" &&
         !ask_git(own.path, {"merge-base", "--is-ancestor", commit, "HEAD"}, system);
}

std::vector<FileVersion> versions_in(const Json& map) {
  std::vector<FileVersion> versions;
  const auto stored = parse_json(string_in(map, "/data/versions"));
  for (const auto& each : list_in(stored, ""))
    versions.push_back({string_in(each, "/digest"), string_in(each, "/path"),
                        string_in(each, "/by"),
                        parse_time(string_in(each, "/time")).value_or(Time()),
                        string_in(each, "/commit"), value_in(each, "/committed") == true});
  return versions;
}

std::string versions_text(const std::vector<FileVersion>& versions) {
  auto list = Json::array();
  for (const auto& each : versions)
    list.push_back({{"digest", each.digest},
                    {"path", each.path},
                    {"by", each.by},
                    {"time", rfc3339(each.time)},
                    {"commit", each.commit},
                    {"committed", each.is_committed}});
  return list.dump(1, ' ', false, Json::error_handler_t::replace);
}

}  // namespace

std::string FileVersion::title() const {
  auto name = path == "-" ? "standard input" : Path(path).filename().string();
  if (commit.empty()) return name;
  return fmt::format("{} (commit {}{})", name, commit.substr(0, kShortCommit),
                     is_committed ? "" : " and uncommitted changes");
}

FileVersion version_of(const MachinesFile& file, const Ports& ports) {
  FileVersion version{
      hex(sha256(file.content ? file.content->reveal() : "")),
      file.source == "-" ? "-" : ports.files.resolved(absolute(file.source)).string(),
      user_and_host(ports), ports.clock.now()};
  if (version.path == "-") return version;
  const auto& path = version.path;
  const auto commit = ask_git(path, {"log", "-1", "--format=%H", "--", path}, ports.system);
  if (!commit || !is_commit(*commit)) return version;
  version.commit = *commit;
  version.is_committed = ask_git(path, {"status", "--porcelain", "--", path}, ports.system) == "";
  return version;
}

std::vector<FileVersion> applied_versions(const Client& api) {
  return versions_in(api.get(system_config_map(kRecord)).value_or(Json()));
}

void record_version(const FileVersion& version, Client& api) {
  constexpr std::size_t kKept = 100;
  if (!api.get(system_config_map(kRecord)))
    api.create_or_keep(config_map(names::kube_system, kRecord, {{"versions", "[]"}}));
  api.change(system_config_map(kRecord), [&](Json& map) {
    auto versions = versions_in(map);
    if (!versions.empty() && versions.back().digest == version.digest) {
      if (!version.is_committed) return;
      versions.back().commit = version.commit;  // it was committed or merged since
      versions.back().is_committed = true;
    } else {
      std::erase_if(versions,
                    [&](const FileVersion& each) { return each.digest == version.digest; });
      versions.push_back(version);
    }
    if (versions.size() > kKept) versions.erase(versions.begin());
    map["data"]["versions"] = versions_text(versions);
  });
}

std::string why_stale(const FileVersion& own, const std::vector<FileVersion>& applied,
                      const System& system) {
  if (applied.empty() || applied.back().digest == own.digest) return {};
  const auto& last = applied.back();
  const bool is_own_edit = !own.is_committed && own.by == last.by && own.path == last.path;
  const auto same = std::ranges::find(applied, own.digest, &FileVersion::digest);
  if (same != applied.end() && !is_own_edit)
    return fmt::format("it is an earlier version than the cluster's: {} applied it at {}", same->by,
                       rfc3339(same->time));
  if (lacks_commit(own, last.commit, system))
    return "this checkout lacks the commit " + last.commit.substr(0, kShortCommit) +
           ", which the cluster has";
  return {};
}

}  // namespace kcluster
