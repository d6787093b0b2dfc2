#include "phases/upgrade/etcd_log.h"

#include <catch2/catch.hpp>

#include <atomic>

#include "etcd/memory_etcd.h"
#include "host/memory_files.h"
#include "manifest/static_pod.h"

using namespace kcluster;

namespace {

std::string etcd_manifest(const std::string& tag) {
  return "{spec: {containers: [{name: etcd, image: 'etcd:" + tag +
         "', command: [etcd, --data-dir=/data], volumeMounts: [{name: data, mountPath: /data}]}], "
         "volumes: [{name: data, hostPath: {path: /srv/etcd}}]}}";
}

/// Takes a raft snapshot after `snapshot_count` requests.
struct SnapshottingEtcd : MemoryEtcd {
  mutable MemoryFiles files;
  mutable std::atomic<int> requests = 0;
  int snapshot_count = 1200;
  std::string version = "3.6.0";  ///< of the cluster

  SnapshottingEtcd() { put(manifest_path("etcd"), etcd_manifest("3.6.8-0")); }
  void put(const Path& path, const std::string& bytes) const {
    files.make_dir(path.parent_path(), 0700);
    files.write(path, bytes, {0600});
  }
  void save_snapshot(const std::string& name, const std::string& recorded) const {
    put("/srv/etcd/member/snap/" + name, R"({"Path":"/0/version","Value":")" + recorded + "\"}");
  }
  std::vector<EtcdAlarm> alarms() const override {
    if (++requests == snapshot_count) save_snapshot("02-09.snap", version);
    return {};
  }
  /// Returns the number of requests that it took.
  int prepare(decltype(&snapshot_old_etcd_log) snapshot = snapshot_old_etcd_log) {
    requests = 0;
    snapshot(files, *this, {});
    return requests;
  }
};

}  // namespace

TEST_CASE("a member whose log goes back to etcd 3.5 takes one snapshot before etcd 3.7") {
  SnapshottingEtcd etcd;
  SECTION("its last snapshot is of that time") { etcd.save_snapshot("02-01.snap", "3.5.0"); }
  SECTION("it has never taken one") {
    etcd.put("/srv/etcd/member/wal/00-00.wal", "PUT /0/members/a1/attributes");
  }
  SECTION("it has never taken one, and its log is on another disk") {
    etcd.put(manifest_path("etcd"),
             "{spec: {containers: [{name: etcd, image: 'etcd:3.6.8-0', "
             "command: [etcd, --data-dir=/srv/etcd, --wal-dir=/fast]}]}}");
    etcd.put("/fast/00-00.wal", "PUT /0/members/a1/attributes");
  }
  CHECK(etcd.prepare() >= etcd.snapshot_count);
  CHECK(etcd.prepare() == 0);
}

TEST_CASE("a member that began on etcd 3.6 needs no snapshot before etcd 3.7") {
  SnapshottingEtcd etcd;
  etcd.put("/srv/etcd/member/wal/00-00.wal", "/registry/namespaces/default");
  CHECK(etcd.prepare() == 0);
}

TEST_CASE("an upgrade that has replaced etcd already takes no snapshot when it is continued") {
  SnapshottingEtcd etcd;
  etcd.save_snapshot("02-01.snap", "3.5.0");
  etcd.put(manifest_path("etcd"), etcd_manifest("3.7.0-0"));
  CHECK(etcd.prepare() == 0);
}

TEST_CASE("a member that takes no snapshot is not upgraded to etcd 3.7") {
  SnapshottingEtcd etcd;
  etcd.save_snapshot("02-01.snap", "3.5.0");
  etcd.snapshot_count = 0;
  CHECK_THROWS_WITH(etcd.prepare(), Catch::Contains("no raft snapshot"));
}

TEST_CASE("a member of etcd 3.5 takes its first snapshot before etcd 3.6, if it has peers") {
  SnapshottingEtcd etcd;
  etcd.version = "3.5.0";
  etcd.put(manifest_path("etcd"), etcd_manifest("3.5.32-0"));
  SECTION("it has never taken one") { etcd.put("/srv/etcd/member/wal/00-00.wal", "entries"); }
  SECTION("it has only that of a restore") { etcd.put("/srv/etcd/member/snap/01-03.snap", "{}"); }
  etcd.cluster.members.resize(1);
  CHECK(etcd.prepare(snapshot_young_etcd_log) == 0);
  etcd.cluster.members.resize(3);
  CHECK(etcd.prepare(snapshot_young_etcd_log) >= etcd.snapshot_count);
  CHECK(etcd.prepare(snapshot_young_etcd_log) == 0);
}
