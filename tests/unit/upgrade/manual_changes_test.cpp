#include <catch2/catch.hpp>

#include "base/yaml.h"
#include "manifest/pod_items.h"
#include "manifest/static_pod.h"
#include "node/hardening_files.h"
#include "node/rest.h"
#include "phases/encryption/change.h"
#include "phases/init/control_plane.h"
#include "phases/init/etcd_pod.h"
#include "phases/init/hardening.h"
#include "phases/reconfigure/endpoint.h"
#include "phases/upgrade/pods.h"
#include "tests/unit/upgrade/upgrade_world.h"

using namespace kcluster;
using Kind = ManualChange::Kind;

namespace {

constexpr const char* kEtcd = "etcd";
constexpr const char* kServer = "kube-apiserver";

Json pod_here(const std::string& component, const Files& files) {
  return *one_mapping(*files.read(manifest_path(component)), component);
}

void edit(const std::string& component, const PodItem& item, Files& files) {
  auto pod = pod_here(component, files);
  put_item(pod, component, item);
  files.write(manifest_path(component), write_yaml(pod), {0600});
}

Json item_here(const std::string& component, const PodItem& item, const Files& files) {
  const auto items = pod_items(pod_here(component, files), component);
  return item_value(items, item.kind, item.name);
}

void install(UpgradeWorld& w, const EncryptionProviders& providers) {
  EncryptionPlan plan;
  plan.aside = w.plan.aside;
  plan.aside.pods = {kServer};
  plan.rehearsal = true;  // no API server is there that could say it has read the file
  auto ports = w.ports_over(w.files, w.system, {});
  install_encryption({"write", providers}, plan, {ports, ports.http, {}});
}

Config joined() { return upgraded_config(node_to_upgrade(), kUpgradedFrom, {}); }

/// Every command that writes, moves or could write static pod manifests. A new one belongs here.
struct Writer {
  const char* name;
  void (*run)(UpgradeWorld&);
};
constexpr Writer kWriters[] = {
    {"upgrade apply, upgrade node", [](UpgradeWorld& w) { w.upgrade(w.files, w.system); }},
    {"upgrade rollback",
     [](UpgradeWorld& w) {
       w.upgrade(w.files, w.system);
       w.roll_back(w.files, w.system);
     }},
    {"encryption enable, encryption rotate",
     [](UpgradeWorld& w) {
       install(w, {make_encryption_key("secretbox", w.clock.now()), identity_provider()});
     }},
    {"encryption disable", [](UpgradeWorld& w) { install(w, {}); }},
    {"reconfigure endpoint",
     [](UpgradeWorld& w) {
       const std::string pki = "/etc/kubernetes/pki/";
       const auto plan = plan_endpoint("k8s.example.com",
                                       {true, "https://192.168.1.20:6443", pki + "apiserver.crt",
                                        pki + "apiserver.key", pki + "ca.crt"});
       name_in_certificate(plan, w.files, w.clock.now());
       name_in_kubeconfigs(plan, w.files, w.system);
     }},
    {"etcd restore",
     [](UpgradeWorld& w) {
       const auto runtime = [&w]() -> std::shared_ptr<Cri> { return w.cri; };
       set_aside(w.plan.aside, runtime, w.files, w.system, {});
       CHECK_FALSE(w.files.look(kServerPod));
       put_all_back(w.plan.aside, w.files);
     }},
    {"hardening", [](UpgradeWorld& w) { lay_hardening(plan_hardening(joined(), "x"), w.files); }},
    {"join",
     [](UpgradeWorld& w) {
       const auto pods = plan_control_plane(joined(), {});
       apiserver_pod(pods, w.files, PodWriter::join);
       controller_manager_pod(pods, w.files, PodWriter::join);
       scheduler_pod(pods, w.files, PodWriter::join);
       etcd_pod(plan_etcd(joined(), {}), w.files, PodWriter::join);
     }},
};

Json volume(const char* host, const char* mount) {
  return {{"volume", {{"hostPath", {{"path", host}, {"type", "DirectoryOrCreate"}}}}},
          {"mounts", {{{"mountPath", mount}}}}};
}

struct Edit {
  const char* component;
  PodItem item;
};
std::vector<Edit> edits() {
  return {
      {kEtcd, {Kind::volume, "etcd-data", volume("/var/lib/etcd-from-backup", "/var/lib/etcd")}},
      {kEtcd, {Kind::flag, "quota-backend-bytes", {"8589934592"}}},
      {kServer, {Kind::flag, "etcd-prefix", {"/other"}}},
      {kServer, {Kind::flag, "audit-log-maxage", {"30"}}},
      {kServer, {Kind::volume, "audit", volume("/var/log/audit", "/var/log/audit")}},
      {kServer, {Kind::environment, "GOGC", {{"value", "50"}}}},
      {kServer, {Kind::resource, "requests.cpu", "500m"}},
      {kServer, {Kind::other, "spec/dnsPolicy", "ClusterFirstWithHostNet"}}};
}

/// As a command that goes on with the upgrade plans it, `journal` as it was read.
void plan_from(const BegunUpgrade& journal, UpgradeWorld& w) {
  auto seen = journal.saved.seen;
  Manifests here;
  for (const auto& component : seen.pods)
    if (auto text = w.files.read(manifest_path(component))) here[component] = *text;
  seen.manifests = manifests_of(journal, here, w.files);
  const auto& choices = journal.saved.choices;
  w.plan = plan_upgrade(journal.spec, upgraded_config(seen, journal.spec.to, choices), seen, {},
                        choices);
}

}  // namespace

TEST_CASE("no command loses a change that was made by hand in a manifest") {
  for (const auto& writer : kWriters)
    for (const auto& each : edits()) {
      INFO(writer.name << " over " << each.component << " " << each.item.name);
      UpgradeWorld w;
      edit(each.component, each.item, w.files);
      w.begin();
      writer.run(w);
      CHECK(item_here(each.component, each.item, w.files) == each.item.value);
    }
}

TEST_CASE("an etcd that was restored into another directory keeps it there and back") {
  UpgradeWorld w;
  const auto moved = edits().front();
  edit(kEtcd, moved.item, w.files);
  const auto before = w.all();
  w.begin();
  CHECK(etcd_data_here("/var/lib/etcd", w.files) == "/var/lib/etcd-from-backup");
  w.upgrade(w.files, w.system);
  CHECK(w.is_new());
  CHECK(w.files.read(manifest_path(kEtcd))->find("etcd:3.6.8-0") != std::string::npos);
  CHECK(item_here(kEtcd, moved.item, w.files) == moved.item.value);
  REQUIRE(manual_changes(w.plan).size() == 1);
  CHECK(manual_changes(w.plan).front().rule == ChangeRule::data);
  const auto upgraded = w.all();
  w.upgrade(w.files, w.system);
  CHECK(w.all() == upgraded);
  w.roll_back(w.files, w.system);
  CHECK(w.all() == before);
}

TEST_CASE("killed at any change, an upgrade that goes on keeps the same changes", "[faults]") {
  const bool old_journal = GENERATE(false, true);
  for (unsigned last = 2;; last += 4) {
    UpgradeWorld w;
    for (const auto& each : edits()) edit(each.component, each.item, w.files);
    w.begin();
    const auto life = std::make_shared<Life>(last);
    MortalFiles files(w.files, life);
    MortalSystem system(w.system, life);
    if (!crashes([&] { w.upgrade(files, system, life); })) break;
    INFO("change " << last << (old_journal ? ", journal without manifests" : ""));
    auto journal = *read_upgrade(w.files);
    if (old_journal) journal.saved.seen.manifests.clear();
    plan_from(journal, w);
    recover_if_cut_off(w.files, w.system, {});
    w.upgrade(w.files, w.system);
    CHECK(w.is_new());
    for (const auto& each : edits())
      CHECK(item_here(each.component, each.item, w.files) == each.item.value);
  }
}

TEST_CASE("an image from another registry is pulled before anything changes") {
  UpgradeWorld w;
  edit(kServer, {Kind::image, "image", "mirror.local/kube-apiserver:v1.35.4"}, w.files);
  w.begin();
  const auto images = images_of_pods(w.plan).images;
  CHECK(std::count(images.begin(), images.end(), "mirror.local/kube-apiserver:v1.36.3") == 1);
  CHECK(std::count(images.begin(), images.end(), "registry.k8s.io/kube-apiserver:v1.36.3") == 0);
}
