#include "snapshot/verify.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <future>

#include "base/error.h"
#include "base/text.h"
#include "pki/digest.h"

namespace kcluster {
namespace {

constexpr std::uint64_t kDigest = 32, kSector = 512, kBlock = 1 << 20;
constexpr const char* kNoDigest =
    "there is no SHA-256 after the database: the file is truncated, or a copy of a member's own "
    "database";

/// A part of a work that has two of the same length.
Advance half(const Advance& pace, std::uint64_t before) {
  if (!pace) return {};
  return
      [&pace, before](std::uint64_t done, std::uint64_t total) { pace(before + done, 2 * total); };
}

// a thread is started only where there is something to share out
std::launch aside(std::uint64_t size) {
  return size > kBlock ? std::launch::async : std::launch::deferred;
}

using TakeBlock = std::function<void(std::string_view)>;

/// Gives every block on; while one core sums it up another writes it and reads the next one.
std::string digest_of(const FileBytes& bytes, std::uint64_t size, const TakeBlock& take,
                      const Advance& pace) {
  Sha256 sum;
  std::string block, next;
  const auto read = [&](std::uint64_t from) {
    next.resize(std::min(kBlock, size - from));
    bytes.read(from, next);
  };
  read(0);
  for (std::uint64_t done = 0; done < size;) {
    block.swap(next);
    done += block.size();
    auto summed = std::async(aside(size), [&] { sum.add(block); });
    if (take) take(block);
    read(done);
    summed.get();
    if (pace) pace(done, size);
  }
  return sum.finish();
}

SnapshotReport begin_report(const FileBytes& bytes) {
  SnapshotReport report;
  report.file_size = bytes.size();
  report.has_digest = digest_bytes(report.file_size) != 0;
  report.size = report.file_size - digest_bytes(report.file_size);
  if (report.file_size == 0) report.damages.add("", "it is empty");
  return report;
}

void check_digest(const FileBytes& bytes, Digest digest, const std::string& sum,
                  SnapshotReport& report) {
  report.sha256 = hex(sum);
  if (!report.has_digest) {
    if (digest == Digest::required) report.damages.add("", kNoDigest);
    return;
  }
  std::string said(kDigest, '\0');
  bytes.read(report.file_size - kDigest, said);
  if (said != sum)
    report.damages.add("", "its SHA-256 does not match the one at its end: the file was changed");
}

// a member's own file has room behind its last page
void take_size(const BoltFile& file, SnapshotReport& report) {
  const auto used = file.meta.pages * file.meta.page_size;
  if (report.has_digest && used != file.size)
    report.damages.add("", fmt::format("{} bytes follow the last page", file.size - used));
  report.size = used;
  report.page_size = file.meta.page_size;
}

void check_contents(const BoltFile& file, const Advance& pace, SnapshotReport& report,
                    KvHash kv_hash = KvHash::wanted) {
  report.contents = read_contents(file, report.damages, half(pace, file.size), kv_hash);
  if (!report.damages.none()) return;
  for (const char* bucket : {"key", "meta"})
    if (!report.contents.buckets.count(bucket))
      report.damages.add(
          "", fmt::format("there is no bucket {}: this is not an etcd database", bucket));
}

void check_database(const FileBytes& bytes, const Advance& pace, SnapshotReport& report) {
  const auto file = open_bolt(bytes, report.size, report.damages);
  if (!file) return;
  take_size(*file, report);
  check_contents(*file, pace, report);
}

std::string copied(const FileBytes& from, std::uint64_t size, NewFile& copy, const Advance& pace) {
  return digest_of(from, size, [&copy](std::string_view block) { copy.append(block); }, pace);
}

SnapshotReport walk_when_copied(const BoltFile& source, Digest digest, NewFile& copy,
                                const Advance& pace, SnapshotReport report) {
  const auto sum = copied(*source.bytes, report.size, copy, half(pace, 0));
  check_digest(*source.bytes, digest, sum, report);
  Damages same;  // its notes are there already
  if (const auto file = open_bolt(copy, copy.size(), same))
    check_contents(*file, pace, report, KvHash::left_out);
  else
    report.damages.add("", "it was changed while it was copied");
  return report;
}

/// Walks on another core while this one hashes, and returns the hash. The walk's pace only ends it
/// when the hashing has failed.
std::string hash_beside(const std::function<void(const Advance&)>& walk,
                        const std::function<std::string()>& hash, std::uint64_t size) {
  std::atomic<bool> has_failed = false;
  const Advance stop_on_failure = [&](std::uint64_t, std::uint64_t) {
    if (has_failed) throw Error("the snapshot could not be hashed");
  };
  auto walking = std::async(aside(size), [&] { walk(stop_on_failure); });
  std::string sum;
  try {
    sum = hash();
  } catch (...) {
    has_failed = true;  // the future's destructor waits for the thread
    throw;
  }
  walking.get();
  return sum;
}

// that what was walked is what was copied is said by the digest, which is of the copied bytes
SnapshotReport walk_while_copied(const BoltFile& source, NewFile& copy, const Advance& pace,
                                 SnapshotReport report) {
  const auto size = report.size;
  const auto sum = hash_beside(
      [&](const Advance& own) { check_contents(source, own, report, KvHash::left_out); },
      [&] { return copied(*source.bytes, size, copy, pace); }, size);
  check_digest(*source.bytes, Digest::required, sum, report);
  return report;
}

/// On this thread alone, in blocks that fit into the processor's cache.
std::string plain_digest(const FileBytes& bytes, std::uint64_t size, const Advance& pace) {
  Sha256 sum;
  std::string block;
  for (std::uint64_t done = 0; done < size;) {
    block.resize(std::min(kBlock / 4, size - done));
    bytes.read(done, block);
    sum.add(block);
    done += block.size();
    if (pace) pace(done, size);
  }
  return sum.finish();
}

}  // namespace

std::uint64_t digest_bytes(std::uint64_t file_size) {
  return file_size % kSector == kDigest ? kDigest : 0;
}

SnapshotReport examine_snapshot(const FileBytes& bytes, Digest digest, const Advance& pace) {
  auto report = begin_report(bytes);
  if (!report.damages.none()) return report;
  // the sum of a member's own file ends with its last page, as that of a copy does
  Damages told_later;
  const auto own = report.has_digest ? std::nullopt : open_bolt(bytes, report.size, told_later);
  const auto summed = own ? own->meta.pages * own->meta.page_size : report.size;
  if (!bytes.is_shareable()) {
    check_digest(bytes, digest, digest_of(bytes, summed, {}, half(pace, 0)), report);
    check_database(bytes, pace, report);
    return report;
  }
  auto walked = report;
  const auto sum = hash_beside([&](const Advance& own) { check_database(bytes, own, walked); },
                               [&] { return plain_digest(bytes, summed, pace); }, summed);
  check_digest(bytes, digest, sum, report);
  walked.sha256 = report.sha256;
  walked.damages.add_first(report.damages);
  return walked;
}

SnapshotReport examine_database(const FileBytes& bytes, const Advance& pace) {
  auto report = begin_report(bytes);
  if (report.damages.none()) check_database(bytes, pace, report);
  return report;
}

SnapshotReport examine_written(const FileBytes& bytes, const std::string& sum,
                               const Advance& pace) {
  auto report = begin_report(bytes);
  if (!report.damages.none()) return report;
  check_digest(bytes, Digest::required, sum, report);
  check_database(bytes, pace, report);
  return report;
}

SnapshotReport copy_snapshot(const FileBytes& from, Digest digest, NewFile& copy,
                             const Advance& pace) {
  auto report = begin_report(from);
  if (!report.damages.none()) return report;
  const auto source = open_bolt(from, report.size, report.damages);
  if (!source) return report;
  take_size(*source, report);
  const bool at_once = report.has_digest && from.is_shareable();
  return at_once ? walk_while_copied(*source, copy, pace, std::move(report))
                 : walk_when_copied(*source, digest, copy, pace, std::move(report));
}

void require_sound(const SnapshotReport& report, const std::string& name) {
  if (report.damages.none()) return;
  const auto count = report.damages.count();
  if (name.ends_with(".part"))
    throw Error(name + " is unfinished: etcdctl and browsers use .part until a file is complete",
                "use the file without .part; if there is none, the save or download failed");
  if (count == 1 && report.damages.listed().front().what == kNoDigest)
    throw Error(
        name + " has no SHA-256 at its end, but is intact: it is a copy of a member's own database",
        "use it with --skip-hash-check; it may lack that member's last writes");
  Error error(fmt::format("the snapshot {} is damaged", name),
              "use another backup; `kcluster etcd verify` shows which ones are valid");
  for (const auto& each : report.damages.listed())
    error.findings.push_back({Finding::Weight::error, "snapshot", each.place, each.what, {}});
  if (count > report.damages.listed().size())
    error.findings.push_back({Finding::Weight::error,
                              "snapshot",
                              {},
                              fmt::format("and {} more", count - report.damages.listed().size()),
                              {}});
  throw error;
}

}  // namespace kcluster
