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

constexpr int kFirstMinorWithoutV2 = 7;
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

bool reads_v2(const std::string& manifest) {
  const auto version = etcd_version_in(manifest);
  return version && version->minor < kFirstMinorWithoutV2;
}

bool may_replay_v2_requests(const std::string& manifest, const Files& files) {
  const auto member = Path(etcd_data_folder(manifest)) / "member";
  // A snapshot records the cluster's version, which becomes 3.6 after the last 3.5 has stopped.
  if (const auto snapshots = files_ending_in(".snap", member / "snap", files); !snapshots.empty())
    return files.read(snapshots.back()).value_or("").find(R"("Value":"3.6.0")") ==
           std::string::npos;
  const auto segments = files_ending_in(".wal", log_folder(manifest), files);
  if (segments.empty()) return false;
  // One of the first entries that etcd 3.5 writes is a v2 request with its member's name.
  const auto log = files.open(segments.front());
  std::string start(std::min(log->size(), kStartOfLog), '\0');
  log->read(0, start);
  return start.find("/0/members/") != std::string::npos;
}

}  // namespace

bool crosses_to_etcd_3_7(const UpgradePlan& plan) {
  const auto present = plan.here.manifests.find("etcd");
  if (!plan.etcd_upgraded || present == plan.here.manifests.end() || !reads_v2(present->second))
    return false;
  const auto next = etcd_version_in(upgraded_pods(plan).front().text);
  return next && next->minor >= kFirstMinorWithoutV2;
}

void snapshot_old_etcd_log(const Files& files, const Etcd& etcd, const Tell& sink) {
  const auto manifest = files.read(manifest_path("etcd")).value_or("");
  if (!reads_v2(manifest) || !may_replay_v2_requests(manifest, files)) return;

  const auto member = Path(etcd_data_folder(manifest)) / "member";
  tell(sink, {Event::Kind::notice, "etcd",
              "waiting for a raft snapshot, because etcd 3.7 cannot read the log of etcd 3.5"});
  const auto before = files_ending_in(".snap", member / "snap", files);
  for (int round = 0; round < kMostRounds; ++round) {
    in_parallel(kRequestsPerRound, kConcurrentRequests, [&](std::size_t) { etcd.alarms(); });
    if (files_ending_in(".snap", member / "snap", files) != before) return;
  }
  throw Error("etcd has taken no raft snapshot since it ran 3.5, and etcd 3.7 cannot read its log",
              "set --snapshot-count=10000 in " + std::string(manifest_path("etcd")) +
                  ", then run the command again");
}

}  // namespace kcluster
