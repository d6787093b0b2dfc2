#include "phases/upgrade/etcd_log.h"

#include <algorithm>

#include "base/error.h"
#include "base/parallel.h"
#include "host/stream.h"
#include "manifest/static_pod.h"
#include "node/etcd/identity.h"
#include "phases/upgrade/pods.h"

namespace kcluster {
namespace {

constexpr std::size_t kRequestsPerRound = 500;
constexpr std::size_t kConcurrentRequests = 50;  // which share one fsync
constexpr int kMostRounds = 250;  // a little over 100,000 entries, etcd 3.5's --snapshot-count
constexpr std::uint64_t kStartOfLog = 64 * 1024;

/// The names of etcd's snapshots and log segments sort by age.
std::vector<Path> files_ending_in(std::string_view suffix, const Path& folder, const Files& files) {
  std::vector<Path> found;
  for (const auto& name : files.list(folder).value_or(std::vector<std::string>{}))
    if (name.ends_with(suffix)) found.push_back(folder / name);
  std::ranges::sort(found);
  return found;
}

Path log_folder(const std::string& manifest) {
  const auto own = etcd_folder_of_flag("wal-dir", manifest);
  return own.empty() ? Path(etcd_data_folder(manifest)) / "member/wal" : Path(own);
}

bool is_older_than(unsigned minor, const std::string& manifest) {
  const auto version = etcd_version_in(manifest);
  return version && version->minor < minor;
}

std::vector<Path> snapshots_of(const std::string& manifest, const Files& files) {
  return files_ending_in(".snap", Path(etcd_data_folder(manifest)) / "member/snap", files);
}

/// A snapshot records the cluster's version, except the one that a restore writes.
bool records_version(const Path& snapshot, const std::string& version, const Files& files) {
  return files.read(snapshot).value_or("").find(R"("Value":")" + version) != std::string::npos;
}

bool may_replay_first_entries(const std::string& manifest, const Files& files) {
  const auto snapshots = snapshots_of(manifest, files);
  if (!snapshots.empty()) return !records_version(snapshots.back(), "3.5.0", files);
  return !files_ending_in(".wal", log_folder(manifest), files).empty();
}

bool may_replay_v2_requests(const std::string& manifest, const Files& files) {
  // The cluster's version becomes 3.6 after the last 3.5 has stopped.
  if (const auto snapshots = snapshots_of(manifest, files); !snapshots.empty())
    return !records_version(snapshots.back(), "3.6.0", files);
  const auto segments = files_ending_in(".wal", log_folder(manifest), files);
  if (segments.empty()) return false;
  // One of the first entries that etcd 3.5 writes is a v2 request with its member's name.
  const auto log = files.open(segments.front());
  std::string start(std::min(log->size(), kStartOfLog), '\0');
  log->read(0, start);
  return start.find("/0/members/") != std::string::npos;
}

void await_snapshot(const std::string& reason, const std::string& manifest, const Files& files,
                    const Etcd& etcd, const Tell& sink) {
  tell(sink, {Event::Kind::notice, "etcd", "waiting for a raft snapshot, because " + reason});
  const auto before = snapshots_of(manifest, files);
  for (int round = 0; round < kMostRounds; ++round) {
    in_parallel(kRequestsPerRound, kConcurrentRequests, [&](std::size_t) { etcd.alarms(); });
    if (snapshots_of(manifest, files) != before) return;
  }
  throw Error("etcd has taken no raft snapshot, and " + reason,
              "set --snapshot-count=10000 in " + std::string(manifest_path("etcd")) +
                  ", then run the command again");
}

}  // namespace

bool crosses_to_etcd(unsigned minor, const UpgradePlan& plan) {
  const auto present = plan.here.manifests.find("etcd");
  if (!plan.etcd_upgraded || present == plan.here.manifests.end() ||
      !is_older_than(minor, present->second))
    return false;
  const auto next = etcd_version_in(upgraded_pods(plan).front().text);
  return next && next->minor >= minor;
}

void snapshot_old_etcd_log(const Files& files, const Etcd& etcd, const Tell& sink) {
  const auto manifest = files.read(manifest_path("etcd")).value_or("");
  if (is_older_than(7, manifest) && may_replay_v2_requests(manifest, files))
    await_snapshot("etcd 3.7 cannot read the log of etcd 3.5", manifest, files, etcd, sink);
}

void snapshot_young_etcd_log(const Files& files, const Etcd& etcd, const Tell& sink) {
  const auto manifest = files.read(manifest_path("etcd")).value_or("");
  if (is_older_than(6, manifest) && may_replay_first_entries(manifest, files) &&
      etcd.members(Etcd::Reading::serializable).size() > 1)
    await_snapshot("etcd 3.6 can forget a member without one", manifest, files, etcd, sink);
}

}  // namespace kcluster
