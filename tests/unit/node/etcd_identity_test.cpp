#include "node/etcd/identity.h"

#include <catch2/catch.hpp>

#include "base/error.h"
#include "base/json.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "manifest/static_pod.h"
#include "tests/support/mortal_files.h"
#include "tests/unit/node/forgetful_etcd.h"

using namespace kcluster;

namespace {

constexpr const char* kNote = "/var/lib/kcluster/upgrade/etcd.json";

std::string etcd_pod(const std::string& folder, const std::string& host) {
  return "kind: Pod\nspec:\n  containers:\n  - name: etcd\n    command: [etcd, --data-dir=" +
         folder + "]\n    volumeMounts:\n    - {name: certs, mountPath: /etc/kubernetes}\n" +
         "    - {name: data, mountPath: /var/lib/etcd}\n  volumes:\n" +
         "  - {name: data, hostPath: {path: " + host + "}}\n";
}

struct EtcdIdentityNode {
  MemoryFiles files;
  MemoryEtcd etcd{used_cluster()};
  EtcdIdentityNode() {
    files.write(manifest_path("etcd"), etcd_pod("/var/lib/etcd", "/data/etcd"), {0600});
  }
  void note() { note_etcd_identity(kNote, etcd, files); }
  void prove() { prove_etcd_identity(kNote, etcd, files); }
};

}  // namespace

TEST_CASE("etcd's data directory is the one on the host") {
  CHECK(etcd_data_folder(etcd_pod("/var/lib/etcd", "/data/etcd")) == "/data/etcd");
  CHECK(etcd_data_folder(etcd_pod("/var/lib/etcd/deep", "/data/etcd")) == "/data/etcd/deep");
  CHECK(etcd_data_folder(etcd_pod("/var/lib/etcd-2", "/data/etcd")) == "/var/lib/etcd-2");
  CHECK(etcd_data_folder("").empty());
}

TEST_CASE("a living cluster is the same after a restart") {
  EtcdIdentityNode n;
  n.prove();  // without a note there is nothing to compare
  n.note();
  n.etcd.cluster.revision += 100;
  for (int i = 0; i < 150; ++i)
    n.etcd.cluster.keys.erase("/registry/configmaps/default/" + std::to_string(i));
  std::erase_if(n.etcd.cluster.keys,
                [](const auto& key) { return key.starts_with("/registry/events/"); });
  CHECK_FALSE(is_another_etcd(kNote, n.etcd, n.files));
  n.prove();
  CHECK(n.files.look(kNote)->mode == 0600);
}

TEST_CASE("another cluster, another member, older data and an empty etcd are told apart") {
  struct Case {
    void (*change)(EtcdCluster&);
    const char* said;
    bool by_ids;
  };
  const Case cases[] = {
      {[](auto& c) { c.id = 0xbad; }, "its cluster ID is bad, it was c1", true},
      {[](auto& c) { c.members.front().id = c.leader = 0xa2; }, "its member ID is a2, it was a1",
       true},
      {[](auto& c) { c.revision = 4999; }, "its revision is 4999, it was 5000", false},
      {[](auto& c) { c.keys.clear(); }, "it has 0 keys of the API server, it had 400", false},
  };
  for (const auto& each : cases) {
    EtcdIdentityNode n;
    n.note();
    each.change(n.etcd.cluster);
    n.files.write(manifest_path("etcd"), etcd_pod("/var/lib/etcd", "/var/lib/etcd"), {0600});
    INFO(each.said);
    CHECK(is_another_etcd(kNote, n.etcd, n.files) == each.by_ids);
    CHECK_THROWS_WITH(n.prove(), Catch::Contains(each.said) &&
                                     Catch::Contains("is /var/lib/etcd, it was /data/etcd"));
  }
}

TEST_CASE("what an interrupted run noted first is what a later one compares with") {
  for (const auto tear : {Tear::before, Tear::half, Tear::after})
    for (unsigned last = 1;; ++last) {
      EtcdIdentityNode n;
      MortalFiles files(n.files, std::make_shared<Life>(last, tear));
      const bool crashed = crashes([&] { note_etcd_identity(kNote, n.etcd, files); });
      const bool noted = n.files.look(kNote).has_value();
      n.etcd.cluster.revision = 7;
      n.note();
      INFO("change " << last << ", tear " << static_cast<int>(tear));
      if (noted)
        CHECK_THROWS_AS(n.prove(), Error);
      else
        CHECK_NOTHROW(n.prove());
      if (!crashed) break;
    }
}

TEST_CASE("of an external etcd any member may answer, and its prefix is the API server's") {
  EtcdIdentityNode n;
  n.files.remove(manifest_path("etcd"));
  n.files.write(manifest_path("kube-apiserver"),
                "kind: Pod\nspec:\n  containers:\n  - name: kube-apiserver\n"
                "    command: [kube-apiserver, --etcd-prefix=/mine]\n",
                {0600});
  n.etcd.cluster.members.push_back(
      {0xb2, "second", {"https://192.168.1.23:2380"}, {"https://192.168.1.23:2379"}, false});
  n.etcd.cluster.keys.insert({"/mine/a", "/mine/b", "/mine/events/c"});
  n.note();
  CHECK(look_at_etcd_identity(n.etcd, n.files).keys == 2);
  n.etcd.cluster.silent = {0xa1};
  n.etcd.cluster.leader = 0xb2;
  n.prove();
  n.etcd.cluster.silent = {0xa1, 0xb2};
  CHECK_THROWS_AS(n.prove(), Silence);
}

TEST_CASE("a damaged note is no proof, and names what to do") {
  EtcdIdentityNode n;
  n.files.write(kNote, "{}", {0600});
  CHECK_THROWS_WITH(n.prove(), Catch::Contains(kNote));
}

TEST_CASE("restarts for new certificates compare where etcd answered before") {
  EtcdIdentityNode n;
  const MemoryClock clock;
  auto etcd = std::make_shared<MemoryEtcd>(used_cluster());
  const ReopenEtcd open = [&] { return etcd; };
  etcd->cluster.silent = {0xa1};  // its certificate has expired
  begin_restarts(open, n.files);
  etcd->cluster.silent.clear();
  end_restarts(open, n.files, clock);
  begin_restarts(open, n.files);
  end_restarts(open, n.files, clock);
  begin_restarts(open, n.files);
  etcd->cluster.revision = 3;
  CHECK_THROWS_AS(end_restarts(open, n.files, clock), Error);
  CHECK_THROWS_AS(end_restarts(open, n.files, clock), Error);
  forget_etcd_identity(n.files);  // as a restore does
  CHECK_NOTHROW(end_restarts(open, n.files, clock));
}
