// The copy of a surviving member has the writes that only its log has. tests/etcd/replay_test.cpp
// compares the rules with a real etcd's.
#include <fmt/format.h>

#include <catch2/catch.hpp>

#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "manifest/static_pod.h"
#include "phases/restore/survivor.h"
#include "snapshot/crc32c.h"
#include "snapshot/resources.h"
#include "tests/support/snapshot_maker.h"

namespace kcluster {
namespace {

using Catch::Contains;

constexpr const char* kMemberManifest = R"(kind: Pod
spec:
  containers:
  - name: etcd
    command: [etcd, --name=c1, --data-dir=/var/lib/etcd, --initial-advertise-peer-urls=https://c1:2380]
    volumeMounts: [{name: data, mountPath: /var/lib/etcd}]
  volumes: [{name: data, hostPath: {path: /data}}]
)";

/// Its database has the key "old", and the entries up to index 9, of term 2.
class CrashedMember {
 public:
  CrashedMember() {
    files.write(manifest_path("etcd"), kMemberManifest, {0600});
    files.write("/data/member/snap/db", make_database(etcd_buckets({put_entry("old", "1", 2)})),
                {});
    begin_segment(0);
  }

  void begin_segment(std::uint64_t index) {
    segments.emplace_back(index, "");
    add_record(4, "");
  }

  void log_put(std::uint64_t index, const std::string& key, std::uint64_t term = 2) {
    const auto put = MessageWriter().bytes(1, key).bytes(2, std::string(2000, 'v'));
    const auto request = MessageWriter().bytes(4, put.text());
    add_record(2, MessageWriter().number(2, term).number(3, index).bytes(4, request.text()).text());
  }

  /// The keys of the copy.
  std::string copy() {
    for (std::size_t number = 0; const auto& [index, bytes] : segments)
      files.write(fmt::format("/data/member/wal/{:016x}-{:016x}.wal", number++, index),
                  bytes + std::string(4096, '\0'), {});
    Ports ports{files, system_, clock_, report_};
    data = copy_member_database("/copy", ports);
    const auto bytes = files.open("/copy");
    Damages none;
    std::string keys;
    count_resources(
        open_bolt(*bytes, bytes->size(), none).value(),
        [&](std::string_view key, std::string_view) { keys += std::string(key) + " "; });
    CHECK(member_revision(ports) ==
          std::max<std::int64_t>(examine_database(*bytes).contents.revision, 2));
    return keys;
  }

  MemoryFiles files;
  std::vector<std::pair<std::uint64_t, std::string>> segments;  ///< each with its first index
  MemberData data;

 private:
  void add_record(std::uint64_t type, const std::string& bytes) {
    checksum_.add(bytes);
    const auto record =
        MessageWriter().number(1, type).number(2, checksum_.value()).bytes(3, bytes).text();
    const auto padding = (8 - record.size() % 8) % 8;
    auto& segment = segments.back().second;
    add_le(segment, record.size() | (padding == 0 ? 0 : (0x80ULL | padding) << 56U), 8);
    segment += record + std::string(padding, '\0');
  }

  MemorySystem system_;
  MemoryClock clock_;
  Report report_;
  Crc32c checksum_;
};

}  // namespace

TEST_CASE_METHOD(CrashedMember, "a member's copy has the writes of its log, across segments") {
  log_put(9, "applied");
  log_put(10, "a");
  begin_segment(11);
  log_put(11, "b");
  CHECK(copy() == "old a b ");
  CHECK(member_data_text(data) ==
        "2 writes are replayed from the member's log; writes that had not reached this member are "
        "lost");
}

TEST_CASE_METHOD(CrashedMember, "entries that a later leader has replaced are not replayed") {
  log_put(10, "a");
  log_put(11, "given-up");
  log_put(12, "given-up-too");
  log_put(11, "b", 3);
  CHECK(copy() == "old a b ");
}

TEST_CASE_METHOD(CrashedMember, "a last record that the crash has torn is no loss") {
  log_put(10, "a");
  log_put(11, "torn");
  auto& bytes = segments.back().second;
  bytes.resize(bytes.size() - 1200);
  CHECK(copy() == "old a ");
  CHECK(data.log_fault.empty());
}

TEST_CASE_METHOD(CrashedMember, "a log is replayed up to its damage, and the loss is named") {
  log_put(10, "a");
  SECTION("a changed byte") {
    log_put(11, "b");
    auto& bytes = segments.back().second;
    bytes[bytes.size() - 100] = 'x';
  }
  SECTION("a missing entry") {}
  log_put(12, "c");
  CHECK(copy() == "old a ");
  CHECK_THAT(member_data_text(data), Contains("LAST WRITES MAY BE LOST"));
}

TEST_CASE_METHOD(CrashedMember, "a member without a log still gives its database") {
  segments.clear();
  CHECK(copy() == "old ");
  CHECK(data.log_fault == "there is no log in /data/member/wal");
}

}  // namespace kcluster
