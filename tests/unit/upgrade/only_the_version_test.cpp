// An upgrade changes only what the version changes, whatever people have edited before.
#include <fmt/format.h>

#include <catch2/catch.hpp>

#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "config/print.h"
#include "kube/objects.h"
#include "manifest/addons.h"
#include "manifest/kubelet_files.h"
#include "manifest/pod_form.h"
#include "manifest/static_pod.h"
#include "node/cluster_objects.h"
#include "node/core_addons.h"
#include "node/stored_configuration.h"
#include "observe/stored_configuration.h"
#include "observe/upgrade_node.h"
#include "phases/init/bootstrap_token.h"
#include "phases/init/upload_config.h"
#include "phases/upgrade/control_plane.h"
#include "phases/upgrade/diff.h"
#include "phases/upgrade/inspect.h"
#include "phases/upgrade/pods.h"
#include "tests/support/memory_runner.h"
#include "tests/unit/upgrade/leaves.h"
#include "tests/unit/upgrade/random_edits.h"
#include "tests/unit/upgrade/upgrade_world.h"

using namespace kcluster;

namespace {

using Pointer = Json::json_pointer;

constexpr const char* kNodeKubelet = "/var/lib/kubelet/config.yaml";
const std::string kStoredKubelet = system_config_map("kubelet-config");
const std::string kStoredProxy = system_config_map("kube-proxy");
const std::string kStoredDns = system_config_map("coredns");
const std::string kStoredCluster = system_config_map("kubeadm-config");
const std::string kDnsDeployment = "/apis/apps/v1/namespaces/kube-system/deployments/coredns";
const std::string kProxyDaemons = "/apis/apps/v1/namespaces/kube-system/daemonsets/kube-proxy";
const std::string kDnsContainer = "/spec/template/spec/containers/0";

std::string version_of_minor(unsigned minor) {
  return Version{1, minor, find_minor({1, minor})->patch}.text();
}

/// A cluster as init left it, whose files and objects are documents by their paths.
class Inherited {
 public:
  explicit Inherited(unsigned minor) : from_(version_of_minor(minor)), api_(world.api) {
    origin_.cluster.kubernetes_version = origin_.version = from_;
    const Config config = upgraded_config(origin_, from_, {});
    const auto pods = plan_control_plane(config, {});
    for (const auto& pod :
         {pods.apiserver, pods.controller_manager, pods.scheduler, plan_etcd(config, {}).pod})
      world.files.write(manifest_path(pod.name), write_yaml(patched_pod(pod, {})), {0600});
    world.files.write(kNodeKubelet, kubelet_files(plan_kubelet(config, {})).config, {0644});
    api_.remove(kStoredDns);
    api_.remove(kDnsDeployment);
    upload_kubeadm_config(plan_upload_config(config), api_);
    upload_kubelet_config(plan_upload_config(config), api_);
    addon(proxy_objects(plan_proxy(config, {})), api_);
    addon(coredns_objects(plan_coredns(config, {})), api_);
    // Without this one, admin.conf could not even plan the upgrade. So it is no document to edit.
    world.api->put(api_.path_of(cluster_role_binding("kubeadm:cluster-admins", "", {})),
                   {{"a", 1}});
    bootstrap_token({}, paths::admin_conf, world.files, api_, world.clock);
  }

  /// What the upgrade may write, and what it must not; null: it is absent.
  Documents documents() const {
    Documents all;
    for (const auto& component : origin_.pods) all[manifest_path(component)] = nullptr;
    all[kNodeKubelet] = nullptr;
    for (const auto& sent : world.api->sent())
      if (!sent.after.empty()) all[api_.path_of(Json::parse(sent.after))] = nullptr;
    for (auto& [path, document] : all) document = read(path);
    return all;
  }

  /// The YAML in a ConfigMap is opened, so that its fields can be edited and compared.
  Json read(const std::string& path) const {
    if (path.starts_with(paths::manifests))
      return pod_form(*one_mapping(*world.files.read(path), path));
    if (!path.starts_with("/api")) return *one_mapping(*world.files.read(path), path);
    if (path == kStoredCluster) return cluster_configuration_json(stored_configuration(api_));
    auto object = world.api->object(path).value_or(Json());
    if (object.is_null()) return object;
    for (const char* key : {"resourceVersion", "generation", "uid", "creationTimestamp"})
      object["metadata"].erase(key);
    if (path != kStoredKubelet && path != kStoredProxy) return object;
    object["metadata"].erase("annotations");
    for (auto& text : object["data"]) text = *one_mapping(text.get<std::string>(), path);
    return object;
  }

  void edit(const std::string& path, const std::function<void(Json&)>& change) {
    if (path == kStoredCluster) return change_configuration(api_, change);
    auto document = read(path);
    change(document);
    if (!path.starts_with("/api"))
      return void(world.files.write(path, write_yaml(document), {0600}));
    if (path == kStoredKubelet || path == kStoredProxy)
      for (auto& text : document["data"]) text = write_yaml(text);
    world.api->put(path, document);
  }

  void remove(const std::string& path) { api_.remove(path); }

  /// Returns what its plan says of changes made by hand.
  std::vector<ManualChange> upgrade(const std::string& to) {
    BegunUpgrade begun{{"20250101T000000Z", from_, to, world.clock.now()}};
    auto& seen = begun.saved.seen = origin_;
    begun.saved.choices = world.choices;
    seen.manifests = manifests_here(world.files);
    seen.cluster = stored_configuration(api_);
    seen.kubelet = value_in(read(kStoredKubelet), "/data/kubelet");
    seen.kubelet_generated = seen.kubelet.is_null();
    world.plan = plan_on_node(begun.spec, {upgraded_config(seen, to, world.choices), {}}, seen,
                              world.choices, world.files);
    auto changes = manual_changes(world.plan);
    std::ranges::copy(preview_objects(world.plan, world.api).notable, std::back_inserter(changes));
    write_upgrade(begun, world.files);
    auto runner = runner_over(world.ports_over(world.files, world.system, {}), "upgrade apply");
    run_upgrade(begun, world.plan,
                {"",
                 {"preflight", "backup", "control-plane/raft-snapshot", "control-plane/health",
                  "control-plane/verify"}},
                runner);
    return changes;
  }

  UpgradeWorld world;

 private:
  std::string from_;
  UpgradeOrigin origin_ = node_to_upgrade();
  Client api_;
};

void edit_anything(Inherited& cluster, RandomEditor& editor) {
  std::vector<std::string> paths;
  for (const auto& [path, document] : cluster.documents())  // more often what a version changes
    if (!document.is_null() && !path.ends_with("kubelet-client"))  // see its own test
      paths.insert(paths.end(), path.find("rbac") == path.npos ? 4 : 1, path);
  const auto path = editor.one_of(paths);
  if (path == kStoredCluster)
    return cluster.edit(path, [&](Json& root) { editor.make_stale(root); });
  if (path.starts_with("/api") && editor.one_in(5)) {
    editor.log += "deleted " + path + "\n";
    return cluster.remove(path);
  }
  cluster.edit(path, [&](Json& document) { editor.edit_field(path, document); });
  if (path == kNodeKubelet && editor.one_in(2) && !cluster.read(kStoredKubelet).is_null())
    cluster.edit(kStoredKubelet, [&](Json& map) { map["data"]["kubelet"] = cluster.read(path); });
}

const BeforeAndAfter& unedited_upgrade(unsigned minor) {
  static std::map<unsigned, BeforeAndAfter> known;
  if (known.contains(minor)) return known[minor];
  Inherited cluster(minor);
  const auto before = cluster.documents();
  // The last v1.29 has a newer etcd than the last v1.30, and that stays.
  CHECK(cluster.upgrade(version_of_minor(minor + 1)).size() == (minor == 29 ? 1 : 0));
  return known[minor] = {before, cluster.documents()};
}

bool is_in_plan(const std::string& path, const std::vector<ManualChange>& plan) {
  return std::ranges::any_of(plan, [&](const ManualChange& change) {
    return (change.is_conflict || !change.kept) && path.find(change.component) != path.npos;
  });
}

/// CoreDNS and kube-proxy are left out as a whole without their workload, and an edited Corefile
/// has a check of its own.
bool may_stay_behind(const std::string& path, const BeforeAndAfter& edited) {
  return edited.before.at(path).is_null() || path == kStoredDns ||
         (path == kStoredProxy && edited.before.at(kProxyDaemons).is_null());
}

bool follows_other_probe(const std::string& name, const Leaves& pod) {
  const std::string added = "readinessProbe";
  const auto at = name.find(added);
  if (at == name.npos || name.find("httpGet") == name.npos || name.ends_with("path")) return false;
  return std::ranges::any_of(std::array{"livenessProbe", "startupProbe"}, [&](const char* probe) {
    return leaf(pod, name) == leaf(pod, std::string(name).replace(at, added.size(), probe));
  });
}

void check_document(const std::string& path, const BeforeAndAfter& usual,
                    const BeforeAndAfter& edited, const std::vector<ManualChange>& plan) {
  const auto old = leaves_of(usual.before.at(path)), next = leaves_of(usual.after.at(path));
  const auto before = leaves_of(edited.before.at(path)), after = leaves_of(edited.after.at(path));
  Leaves all;
  for (const auto* each : {&old, &next, &before, &after}) all.insert(each->begin(), each->end());
  for (const auto& entry : all) {
    const auto& name = entry.first;
    const auto was = leaf(before, name), is = leaf(after, name);
    if (was.is_null() && follows_other_probe(name, after)) continue;
    const bool version_changes_it = leaf(old, name) != leaf(next, name);
    const bool is_right =
        version_changes_it ? is == leaf(next, name) && was == leaf(old, name) : is == was;
    if (is_right || (is == was && (is == leaf(next, name) || may_stay_behind(path, edited))))
      continue;
    // A setting that was left out of a component's configuration just keeps its default.
    if (is == was && is.is_null() && path.find("/manifests/") == path.npos &&
        path != kDnsDeployment)
      continue;
    INFO(path << " " << name << " was " << was << " and is " << is);
    CHECK((version_changes_it && is_in_plan(path, plan)));
  }
}

void check_random_upgrade(unsigned seed) {
  RandomEditor editor(seed);
  const auto minor = editor.one_of(std::array{29U, 30U, 31U, 33U, 33U, 35U, 36U});
  const auto& usual = unedited_upgrade(minor);
  Inherited cluster(minor);
  for (int i = 0; i < 8; ++i) edit_anything(cluster, editor);
  INFO("seed " << seed << ", from v1." << minor << ":\n" << editor.log);
  BeforeAndAfter edited{cluster.documents(), {}};
  const auto plan = cluster.upgrade(version_of_minor(minor + 1));
  edited.after = cluster.documents();
  CHECK(edited.after.size() == usual.after.size());
  for (const auto& entry : usual.before) check_document(entry.first, usual, edited, plan);
}

}  // namespace

TEST_CASE("an unedited cluster becomes the one that init makes for the new version") {
  const auto minor = GENERATE(29U, 30U, 31U, 33U, 35U, 36U);
  auto made = Inherited(minor + 1).documents();
  if (minor == 29)
    made[manifest_path("etcd")] = unedited_upgrade(minor).before.at(manifest_path("etcd"));
  for (const auto& [path, document] : unedited_upgrade(minor).after) {
    INFO(path << " from v1." << minor);
    CHECK(Json::diff(document, made.at(path)).dump() == "[]");
  }
}

TEST_CASE("every difference that an upgrade makes is the version's, or stood in its plan") {
  for (unsigned seed = 0; seed < 12; ++seed) check_random_upgrade(seed);
}

TEST_CASE("so it is for edits that are drawn with the commit's seed", "[faults]") {
  const auto first = chosen_seed();
  for (unsigned seed = first; seed != first + 30; ++seed) check_random_upgrade(seed);
}

TEST_CASE("an endpoint that only kubeadm-config still names does not reach kube-proxy") {
  Inherited cluster(32);
  cluster.edit(kStoredCluster, [](Json& root) { root["controlPlaneEndpoint"] = "gone:6443"; });
  const auto before = cluster.read(kStoredProxy);
  cluster.upgrade("v1.33.4");
  CHECK(cluster.read(kStoredProxy) == before);
  CHECK(string_in(cluster.read(kProxyDaemons), kDnsContainer + "/image").ends_with("v1.33.4"));
}

TEST_CASE("a kube-proxy that was removed is neither installed nor pulled") {
  Inherited cluster(32);
  cluster.remove(kProxyDaemons);
  cluster.remove(kStoredProxy);
  cluster.upgrade("v1.33.4");
  CHECK(cluster.read(kProxyDaemons).is_null());
  CHECK(cluster.read(kStoredProxy).is_null());
  CHECK(preview_objects(cluster.world.plan, cluster.world.api).addon_images ==
        std::vector<std::string>{"registry.k8s.io/coredns/coredns:v1.12.0"});
}

TEST_CASE("a repository that only kubeadm-config still names is asked for no image") {
  Inherited cluster(32);
  cluster.edit(kStoredCluster, [](Json& root) { root["imageRepository"] = "gone.example"; });
  cluster.upgrade("v1.33.4");
  auto& plan = cluster.world.plan;
  set_addon_images(preview_objects(plan, cluster.world.api).addon_images, plan);
  const auto images = images_of_pods(plan).images;
  CHECK(images.size() == 7);
  for (const auto& image : images) CHECK_THAT(image, Catch::StartsWith("registry.k8s.io/"));
}

TEST_CASE("an upgrade to the running version applies the stored settings, but no cgroup driver") {
  Inherited cluster(32);
  cluster.edit(kStoredCluster, [](Json& root) {
    root["scheduler"]["extraArgs"] = Json::array({{{"name", "v"}, {"value", "3"}}});
  });
  cluster.edit(kStoredKubelet, [](Json& map) {
    map["data"]["kubelet"].update({{"maxPods", 20}, {"cgroupDriver", "cgroupfs"}});
  });
  const bool is_same = GENERATE(false, true);
  CHECK(cluster.upgrade(version_of_minor(is_same ? 32 : 33)).size() == 3);
  CHECK((cluster.read(manifest_path("kube-scheduler")).dump().find("--v=3") != std::string::npos) ==
        is_same);
  CHECK(cluster.read(kNodeKubelet).contains("maxPods") == is_same);
  CHECK(cluster.read(kNodeKubelet)["cgroupDriver"] == "systemd");
}

TEST_CASE("the configuration file that the kubelet's unit names is the one that is upgraded") {
  Inherited cluster(33);
  auto& files = cluster.world.files;
  const char* own = "/etc/kubernetes/kubelet-config.yaml";
  files.make_dir("/etc/systemd/system", 0755);
  files.write("/etc/systemd/system/kubelet.service",
              fmt::format("ExecStart=/usr/local/bin/kubelet --config={} --config-dir=/a\n", own),
              {});
  files.write(own, "kind: KubeletConfiguration\nfeatureGates: {AppArmor: true}\n", {0600});
  const auto unused = files.read(kNodeKubelet);
  cluster.upgrade("v1.34.3");
  CHECK_FALSE(cluster.read(own).contains("featureGates"));
  CHECK(files.look(own)->mode == 0600);
  CHECK(files.read(kNodeKubelet) == unused);
}

TEST_CASE("CoreDNS and kube-proxy catch up with the upgrades that left them out") {
  Inherited behind(31), current(34);
  for (const auto& path : {kDnsDeployment, kStoredDns, kProxyDaemons, kStoredProxy})
    current.edit(path, [&](Json& object) { object = behind.read(path); });
  current.upgrade(version_of_minor(35));
  const Inherited made(35);
  for (const auto& path : {kDnsDeployment, kStoredDns, kProxyDaemons, kStoredProxy})
    CHECK(Json::diff(current.read(path), made.read(path)).dump() == "[]");
}

TEST_CASE("a CoreDNS that is newer than the target's stays, and the plan says so") {
  Inherited cluster(32);
  const Pointer image(kDnsContainer + "/image");
  cluster.edit(kDnsDeployment, [&](Json& live) { live[image] = "coredns/coredns:1.13.0"; });
  const auto plan = cluster.upgrade("v1.33.4");
  CHECK(cluster.read(kDnsDeployment)[image] == "coredns/coredns:1.13.0");
  REQUIRE(plan.size() == 1);
  CHECK(plan.front().is_conflict);
}

TEST_CASE("a Corefile is migrated before another CoreDNS comes, and the one before is kept") {
  Inherited cluster(34);
  const std::string mine = ".:53 {\n    header {\n        set ra\n    }\n}\n";
  const Pointer items("/spec/template/spec/volumes/0/configMap/items");
  cluster.edit(kStoredDns, [&](Json& map) { map["data"]["Corefile"] = mine; });
  cluster.edit(kDnsDeployment, [&](Json& live) {
    live[items].push_back({{"key", "zone"}, {"path", "zone"}});
  });
  const auto mounted = cluster.read(kDnsDeployment)[items];
  if (GENERATE(false, true)) {  // an earlier run was cut off before the new CoreDNS came
    cluster.edit(kStoredDns, [&](Json& map) {
      map["data"] = {{"Corefile", ".:53 {\n    header {\n        response set ra\n    }\n}\n"},
                     {"Corefile-backup", mine}};
    });
    cluster.edit(kDnsDeployment, [&](Json& live) { live[items][0]["key"] = "Corefile-backup"; });
  }
  cluster.upgrade(version_of_minor(35));
  CHECK_THAT(string_in(cluster.read(kStoredDns), "/data/Corefile"),
             Catch::Contains("response set ra"));
  CHECK(cluster.read(kStoredDns)["data"]["Corefile-backup"] == mine);
  CHECK(cluster.read(kDnsDeployment)[items] == mounted);
  CHECK(std::ranges::any_of(cluster.world.api->sent(), [](const Sent& sent) {
    return sent.before && sent.before->find(R"("key":"Corefile-backup")") != std::string::npos;
  }));
}

TEST_CASE("a probe that the new version brings does not ask at an address that is only stored") {
  Inherited cluster(31);
  cluster.edit(kStoredCluster, [](Json& root) {
    root["scheduler"]["extraArgs"] =
        Json::array({{{"name", "bind-address"}, {"value", "10.0.0.9"}}});
  });
  cluster.upgrade("v1.32.3");
  CHECK(string_in(cluster.read(manifest_path("kube-scheduler")),
                  "/spec/containers/0/readinessProbe/httpGet/host") == "127.0.0.1");
}

TEST_CASE("the binding for kubelets is created only for a certificate that is to lose its group") {
  Inherited cluster(36);
  const std::string binding =
      "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/kubeadm:apiserver-kubelet-client";
  cluster.remove(binding);
  auto& files = cluster.world.files;
  const bool has_group = GENERATE(false, true);
  if (!has_group)
    files.write("/etc/kubernetes/pki/apiserver-kubelet-client.crt",
                *files.read("/etc/kubernetes/pki/apiserver.crt"), {0644});
  const auto ports = cluster.world.ports_over(files, cluster.world.system, {});
  const auto access = read_kubeconfig(paths::admin_conf, files);
  const auto diff =
      upgrade_diff_results(look_before_upgrade(access, ports), access, "v1.37.3", {}, ports);
  CHECK((diff.at(1).words.find("kubeadm:apiserver-kubelet-client") != std::string::npos) ==
        has_group);
  cluster.upgrade("v1.37.3");
  CHECK(cluster.read(binding).is_null() != has_group);
}
