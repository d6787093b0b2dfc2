#include "phases/volumes/expire.h"

#include <catch2/catch.hpp>

#include "base/error.h"
#include "base/json_in.h"
#include "host/rfc3339.h"
#include "http/memory_http.h"
#include "kubernetes/local_path.h"
#include "status/local_path.h"

namespace kcluster {
namespace {

using namespace std::chrono_literals;
using Names = std::vector<std::string>;
constexpr std::chrono::days kDay{1};

/// It has kept deleted volumes for seven days since long ago.
struct ClusterWithVolumes {
  std::shared_ptr<MemoryHttp> http = std::make_shared<MemoryHttp>();
  Client api{http};
  Time now = Time(20000 * kDay);
  std::string history = "a";

  ClusterWithVolumes() {
    http->put(local_path::class_path, {{"metadata",
                                        {{"name", "local-path"},
                                         {"creationTimestamp", rfc3339(now - 100 * kDay)},
                                         {"annotations", {{local_path::keep_annotation, "7d"}}}}},
                                       {"provisioner", local_path::provisioner},
                                       {"reclaimPolicy", "Retain"}});
    note_volume_history(history, now - 100 * kDay, api);
    node("w1");
    node("w2");
  }

  void node(const std::string& name, const std::optional<DiskReport>& report = {},
            const std::string& ready = "True") {
    Json object{{"metadata", {{"name", name}}}};
    object["status"]["conditions"].push_back({{"type", "Ready"}, {"status", ready}});
    set_disk_report(object, report);
    http->put("/api/v1/nodes/" + name, object);
  }

  /// As the provisioner makes it, and then with the changes of a merge patch.
  void deleted(const std::string& name, Seconds ago, const std::string& patch = "{}",
               const std::string& manager = "local-path-provisioner") {
    auto volume = R"({"apiVersion": "v1", "kind": "PersistentVolume",
      "metadata": {"annotations": {"pv.kubernetes.io/provisioned-by": "rancher.io/local-path",
                                   "local.path.provisioner/selected-node": "w1"},
        "managedFields": [{"fieldsV1": {"f:spec": {"f:persistentVolumeReclaimPolicy": {}}}}]},
      "spec": {"storageClassName": "local-path", "persistentVolumeReclaimPolicy": "Retain",
               "claimRef": {"namespace": "shop", "uid": "1"}},
      "status": {"phase": "Released"}})"_json;
    volume["metadata"]["name"] = volume["spec"]["claimRef"]["name"] = name;
    volume["metadata"]["creationTimestamp"] = rfc3339(now - 50 * kDay);
    volume["metadata"]["managedFields"][0]["manager"] = manager;
    volume["spec"]["local"]["path"] = "/opt/" + name;
    volume["status"]["lastPhaseTransitionTime"] = rfc3339(now - ago);
    volume.merge_patch(parse_json(patch));
    http->put(kVolumesPath + ("/" + name), volume);
  }

  /// One run of the timer. Returns all volumes that the provisioner would then erase.
  Names expire() {
    expire_volumes([&] { return history; }, now, api);
    Names names;
    for (const auto& each : api.list(kVolumesPath))
      if (string_in(each, "/spec/persistentVolumeReclaimPolicy") == "Delete")
        names.push_back(string_in(each, "/metadata/name"));
    return names;
  }

  Names warnings() const { return look_at_local_path(api, now).value().warnings; }
};

}  // namespace

TEST_CASE("keepDeletedVolumes takes one positive number with its unit") {
  CHECK(local_path::keep_time("7d") == 7 * kDay);
  CHECK(local_path::keep_time("36h") == 36h);
  for (const auto* text : {"", "7", "d", "0d", "-1d", "1.5d", "1d12h", "3651d", "99999999999d"})
    CHECK_FALSE(local_path::keep_time(text));
}

TEST_CASE_METHOD(ClusterWithVolumes, "a deleted volume goes when its time is over") {
  deleted("old", 7 * kDay);
  deleted("young", 7 * kDay - 1s);
  CHECK(expire() == Names{"old"});
  CHECK(warnings().empty());
  const auto requests = http->sent().size();
  expire();
  CHECK(http->sent().size() == requests);
  now += 16min;
  REQUIRE(warnings().size() == 2);
  CHECK_THAT(warnings()[0], Catch::Contains("expired volumes of shop/young"));
  CHECK_THAT(warnings()[1], Catch::Contains("has not removed the deleted volume of shop/old"));
}

TEST_CASE_METHOD(ClusterWithVolumes, "a volume that is the user's, or in use, never expires") {
  const auto ago = 30 * kDay;
  deleted("retained-by-hand", ago, "{}", "kubectl-patch");
  deleted("undeleted-without-a-mark", ago, "{}", "kcluster");
  deleted("made-by-hand", ago,
          R"({"metadata": {"annotations": {"pv.kubernetes.io/provisioned-by": null}}})");
  deleted("copied", ago, R"({"metadata": {"annotations": {"kcluster.dev/expires": "true"}}})",
          "kubectl-create");
  deleted("annotated", ago, R"({"metadata": {"annotations": {"kcluster.dev/expires": "no"}}})");
  deleted("of-another-class", ago, R"({"spec": {"storageClassName": "own"}})");
  deleted("of-an-earlier-class", ago,
          R"({"metadata": {"creationTimestamp": "2020-01-01T00:00:00Z"}})");
  deleted("bound-again", ago, R"({"status": {"phase": "Bound"}})");
  deleted("reserved-again", ago, R"({"spec": {"claimRef": {"uid": null}}})");
  deleted("rescued", ago);
  deleted("rescuer", ago,
          R"({"spec": {"storageClassName": "", "local": {"path": "/opt/rescued/db"}}})");
  deleted("rescue", ago);  // its path only begins like theirs
  CHECK(expire() == Names{"rescue"});
}

TEST_CASE_METHOD(ClusterWithVolumes, "an expired volume waits for a node that is off") {
  deleted("old", 8 * kDay);
  node("w1", {}, "Unknown");
  CHECK(expire().empty());
  CHECK(warnings().empty());
  node("w1");
  CHECK(expire() == Names{"old"});
}

TEST_CASE_METHOD(ClusterWithVolumes, "a restore gives each deleted volume its whole time again") {
  deleted("old", 30 * kDay);
  CHECK_THROWS(expire_volumes([]() -> std::string { throw Silence("etcd"); }, now, api));
  history = "b";
  CHECK(expire().empty());
  now += 7 * kDay - 1s;
  CHECK(expire().empty());
  now += 1s;
  CHECK(expire() == Names{"old"});
}

TEST_CASE_METHOD(ClusterWithVolumes,
                 "a short disk loses its oldest volume, and is measured again") {
  deleted("on-another-disk", 4 * kDay);
  deleted("b", 3 * kDay);
  deleted("a", 2 * kDay);
  node("w1", DiskReport{19, {"a", "b"}, now});
  CHECK_THAT(warnings().at(0), Catch::Contains("19 % free, so the deleted volume of shop/b"));
  CHECK(expire() == Names{"b"});
  CHECK(expire() == Names{"b"});
  api.remove(kVolumesPath + std::string("/b"));
  CHECK(expire().empty());
  CHECK_THAT(warnings().at(0), Catch::Contains("removed early: shop/b"));
  node("w1", DiskReport{19, {"a"}, now});
  CHECK(expire() == Names{"a"});
}

TEST_CASE_METHOD(ClusterWithVolumes, "only a disk that is nearly full loses a volume at once") {
  deleted("a", 59min);
  node("w1", DiskReport{10, {"a"}, now});
  CHECK(expire().empty());
  node("w1", DiskReport{9, {"a"}, now});
  CHECK(expire() == Names{"a"});
}

TEST_CASE_METHOD(ClusterWithVolumes, "a disk's report counts only for its node, and not for long") {
  deleted("a", kDay);
  deleted("b", kDay,
          R"({"metadata": {"annotations": {"local.path.provisioner/selected-node": "w2"}}})");
  node("w2", DiskReport{0, {"a"}, now});
  node("w1", DiskReport{0, {"a"}, now + GENERATE(-6min, 6min)});
  CHECK(expire().empty());
  for (const auto* text : {"", "[", "[1]", R"({"freePercent": -1, "volumes": 3, "time": 4})"})
    CHECK_FALSE(disk_report_of(
        {{"metadata", {{"annotations", {{"kcluster.dev/local-path-disk", text}}}}}}, now));
}

}  // namespace kcluster
