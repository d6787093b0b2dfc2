#include "phases/etcd/objects/accident.h"

#include <catch2/catch.hpp>

namespace kcluster {
namespace {

/// A change of etcd's key below /registry. A second has ten revisions.
KeyChange deletion_at(std::int64_t revision, const std::string& key, std::int64_t last_write = 1) {
  return {"/registry/" + key, revision, last_write, Time(Seconds(revision / 10)), true, true};
}

KeyChange terminating_at(std::int64_t revision, const std::string& key) {
  auto change = deletion_at(revision, key);
  change.is_deletion = false;
  return change;
}

KeyChange end_at(std::int64_t revision, const std::string& key) {
  auto change = deletion_at(revision, key);
  change.begins_deletion = false;
  return change;
}

/// "REVISION", or "REVISION, EARLIER".
std::string accident_of(const std::vector<KeyChange>& changes,
                        const std::vector<std::string>& words = {},
                        const std::string& space = "shop") {
  const std::vector<StoredKind> kinds{{{"v1", "ConfigMap", "configmaps"}, {"configmap"}},
                                      {{"v1", "Service", "services"}, {"service"}},
                                      {{"v1", "Namespace", "namespaces"}, {"namespace"}}};
  const KeyFilter filter({space, words}, kinds);
  AccidentFinder finder(filter);
  for (int source = 0; source < 2; ++source)  // saved changes and etcd's history overlap
    for (const auto& each : changes) finder.add(each);
  const auto found = finder.find();
  if (!found) return "none";
  return std::to_string(found->first.revision) +
         (found->earlier ? ", " + std::to_string(found->earlier->revision) : "");
}

}  // namespace

TEST_CASE("a namespace's deletion begins when it terminates, however long that takes") {
  const std::vector changes{
      terminating_at(100, "namespaces/shop"), deletion_at(110, "configmaps/shop/a"),
      deletion_at(5000, "services/specs/shop/web", 4000), end_at(5010, "namespaces/shop"),
      deletion_at(6000, "configmaps/other/a")};
  CHECK(accident_of(changes) == "100");
  CHECK(accident_of(changes, {"service", "web"}) == "100");
  CHECK(accident_of(changes, {"namespace/shop"}, "") == "100");
  CHECK(accident_of(changes, {"configmap/b"}) == "none");
}

TEST_CASE("deletions in a row are one accident, unless that would lose a change") {
  const auto first = deletion_at(100, "configmaps/shop/a");
  CHECK(accident_of({first, deletion_at(300, "configmaps/shop/b")}) == "100");
  CHECK(accident_of({first, deletion_at(300, "configmaps/shop/b")}, {"configmap/b"}) == "100");
  CHECK(accident_of({first, deletion_at(9000, "configmaps/shop/b")}) == "9000, 100");
  CHECK(accident_of({first, deletion_at(300, "configmaps/shop/b", 200)}) == "300, 100");
  CHECK(accident_of({first, terminating_at(300, "namespaces/shop"),
                     deletion_at(310, "configmaps/shop/new", 200)}) == "300, 100");
}

TEST_CASE("what controllers delete all day does not hide an accident") {
  auto owned = deletion_at(9000, "cert-manager.io/certificaterequests/shop/a");
  owned.was_owned = true;
  CHECK(accident_of({deletion_at(100, "configmaps/shop/a"), deletion_at(8000, "pods/shop/a"), owned,
                     deletion_at(9500, "secrets/shop/sh.helm.release.v1.db.v1")}) == "100");
}

TEST_CASE("deleting the empty successor of a claim is no new accident") {
  const auto claim = "persistentvolumeclaims/shop/data";
  CHECK(accident_of({deletion_at(100, claim), deletion_at(9000, claim, 200)}) == "100");
  CHECK(accident_of({deletion_at(100, claim), deletion_at(90000, claim, 200)}) == "90000, 100");
}

TEST_CASE("of several named objects, the one that was deleted first decides") {
  const std::vector changes{deletion_at(100, "configmaps/shop/a"),
                            deletion_at(2000, "configmaps/shop/a", 150),
                            deletion_at(9000, "configmaps/shop/b")};
  CHECK(accident_of(changes, {"configmap", "a", "b"}) == "2000, 100");
}

}  // namespace kcluster
