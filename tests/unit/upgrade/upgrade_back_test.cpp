#include <catch2/catch.hpp>
#include <cstdlib>

#include "base/yaml.h"
#include "kube/pod_command.h"
#include "manifest/encryption.h"
#include "node/etcd/identity.h"
#include "node/rest.h"
#include "phases/upgrade/notes.h"
#include "phases/upgrade/table.h"
#include "plan/pods/mounts.h"
#include "tests/unit/node/forgetful_etcd.h"
#include "tests/unit/upgrade/upgrade_world.h"
#include "workflow/history.h"

using namespace kcluster;

namespace {

constexpr const char* kEtcdPod = "/etc/kubernetes/manifests/etcd.yaml";

/// The new etcd starts without the data of the old one.
void lose_data(UpgradeWorld& w) {
  w.etcd = std::make_shared<ForgetfulEtcd>(used_cluster(), [&w] {
    return w.files.read(kEtcdPod).value_or("").find("etcd:3.6.8-0") != std::string::npos;
  });
}

}  // namespace

TEST_CASE("the way back makes files, pods and objects what they were") {
  UpgradeWorld w(true);
  const auto before = w.all();
  w.upgrade(w.files, w.system);
  CHECK(w.all() != before);
  w.roll_back(w.files, w.system);
  CHECK(w.all() == before);
  CHECK(w.system.active("kubelet"));
}

TEST_CASE("certificates alone are put back with a restart of the pods that use them") {
  UpgradeWorld w(true);
  const auto before = w.all();
  w.upgrade(w.files, w.system, {}, "renew-certs");
  CHECK(w.all() != before);
  w.roll_back(w.files, w.system);
  CHECK(w.all() == before);
  CHECK(w.system.active("kubelet"));
}

TEST_CASE("killed at any change, an upgrade run again ends in the new version", "[faults]") {
  // each change with one of the tears, in turn; every sixth of them where time counts
  const unsigned stride = std::getenv("KCLUSTER_TEST_ALL") ? 3 : 18;
  for (const auto tear : {Tear::before, Tear::half, Tear::after})
    for (unsigned last = 1 + static_cast<unsigned>(tear);; last += stride) {
      UpgradeWorld w;
      const auto life = std::make_shared<Life>(last, tear);
      MortalFiles files(w.files, life);
      MortalSystem system(w.system, life);
      if (!crashes([&] { w.upgrade(files, system, life); })) break;
      INFO("change " << last << ", tear " << static_cast<int>(tear));
      recover_if_cut_off(w.files, w.system, {});
      CHECK(w.system.active("kubelet"));
      w.upgrade(w.files, w.system);
      CHECK(w.is_new());
    }
}

TEST_CASE("killed at any change, an upgrade can be put back, and its way back be killed, too",
          "[faults]") {
  for (unsigned last = 2;; last += 5) {
    UpgradeWorld w;
    const auto before = w.all();
    const auto life = std::make_shared<Life>(last);
    MortalFiles files(w.files, life);
    MortalSystem system(w.system, life);
    if (!crashes([&] { w.upgrade(files, system, life); })) break;
    INFO("change " << last);
    const auto second = std::make_shared<Life>(1 + last % 17);
    MortalFiles back(w.files, second);
    MortalSystem machine(w.system, second);
    crashes([&] { w.roll_back(back, machine, second); });
    w.roll_back(w.files, w.system);
    CHECK(w.all() == before);
    CHECK(w.system.active("kubelet"));
    CHECK_FALSE(w.files.look(paths::rest));
  }
}

TEST_CASE("an empty etcd after the swap makes the upgrade roll itself back") {
  UpgradeWorld w;
  lose_data(w);
  const auto before = w.all();
  CHECK_THROWS_WITH(w.upgrade(w.files, w.system),
                    Catch::Contains("its revision is 12, it was 5000") &&
                        Catch::Contains("its data directory is /var/lib/etcd"));
  CHECK(w.all() == before);
  CHECK(read_upgrade(w.files)->state == BegunUpgrade::State::undone);
  CHECK(read_history(w.files).back().state == HistoryEntry::State::rolled_back);
}

TEST_CASE("an upgrade that is continued compares etcd with what it was before the first run") {
  UpgradeWorld w;
  lose_data(w);
  const auto before = w.all();
  w.upgrade(w.files, w.system, {}, "control-plane/swap");
  CHECK_THROWS_WITH(w.upgrade(w.files, w.system), Catch::Contains("it was 5000"));
  CHECK(w.all() == before);
}

TEST_CASE("a manifest that leads etcd to an empty data directory is not put in place") {
  UpgradeWorld w;
  auto text = *w.files.read(kEtcdPod);
  for (auto at = text.find("/var/lib/etcd"); at != text.npos;
       at = text.find("/var/lib/etcd", at + 9))
    text.replace(at, 13, "/data/etcd");
  w.files.write(kEtcdPod, text, {0600});
  CHECK_THROWS_WITH(w.upgrade(w.files, w.system), Catch::Contains("which is in /data/etcd"));
  CHECK(w.system.changes().empty());
  CHECK(w.files.read(kEtcdPod) == text);
}

TEST_CASE("a finished upgrade is rolled back to what etcd has by then") {
  UpgradeWorld w;
  w.etcd->cluster = used_cluster();
  w.upgrade(w.files, w.system);
  w.etcd->cluster.keys.clear();  // months later, or restored from a snapshot
  w.etcd->cluster.id = 0xc2;
  w.etcd->cluster.revision = 90;
  CHECK_NOTHROW(w.roll_back(w.files, w.system));
}

TEST_CASE("what others changed since an upgrade survives its rollback, and is named") {
  UpgradeWorld w;
  w.upgrade(w.files, w.system);
  w.warnings.clear();
  const char* map = "/api/v1/namespaces/kube-system/configmaps/kubeadm-config";
  Client(w.api).change(map, [](Json& live) { live["data"]["mine"] = "x"; });
  w.files.write(kServerPod, "# mine\n" + *w.files.read(kServerPod), {0600});
  w.roll_back(w.files, w.system);
  CHECK(w.api->object(map)->at("data").value("mine", "") == "x");
  CHECK(w.files.read(kServerPod) == files_to_upgrade().read(kServerPod));
  REQUIRE(w.warnings.size() == 2);
  const auto copy = w.warnings.front().substr(w.warnings.front().rfind(' ') + 1);
  CHECK(w.files.read(copy)->starts_with("# mine"));
  CHECK_THAT(w.warnings.back(),
             Catch::Contains("kubectl -n kube-system get configmaps kubeadm-config -o yaml"));
}

TEST_CASE("a rollback keeps the flags, certificates and kubelet settings that came later") {
  UpgradeWorld w(true);
  const auto pod = [](const Files& files) { return *one_mapping(*files.read(kServerPod), "it"); };
  const auto before = pod(w.files);
  w.upgrade(w.files, w.system);
  SECTION("with a journal of today") {}
  SECTION("with one of the first release, which does not say what it wrote") {
    const auto names = *w.files.list(upgrade_folder::files);
    for (const auto& name : names) {
      const auto path = Path(upgrade_folder::files) / name;
      auto note = Json::parse(*w.files.read(path));
      if (!note["path"].get<std::string>().starts_with(paths::pki)) note.erase("written");
      w.files.write(path, note.dump(), {0600});
    }
  }
  w.files.write(kServerPod, write_yaml(encrypting_pod(pod(w.files))), {0600});
  w.files.write(paths::kubelet_config, *w.files.read(paths::kubelet_config) + "maxPods: 7\n",
                {0600});
  const auto certificate = Path(paths::pki) / "apiserver.crt",
             key = Path(paths::pki) / "apiserver.key";
  const auto renewed = *w.files.read(certificate) + "\n";
  const auto its_key = w.files.read(key);
  w.files.write(certificate, renewed, {0644});

  w.roll_back(w.files, w.system);
  CHECK_THAT(*pod_command(pod(w.files), "kube-apiserver"),
             Catch::UnorderedEquals(*pod_command(encrypting_pod(before), "kube-apiserver")));
  CHECK(pod_image(pod(w.files), "kube-apiserver") == pod_image(before, "kube-apiserver"));
  CHECK(host_path(pod(w.files), "kube-apiserver", paths::encryption_config) ==
        paths::encryption_config);
  CHECK_THAT(*w.files.read(paths::kubelet_config), Catch::Contains("maxPods: 7"));
  CHECK(w.files.read(certificate) == renewed);
  CHECK(w.files.read(key) == its_key);
}
