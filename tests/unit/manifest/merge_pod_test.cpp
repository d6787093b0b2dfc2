#include "manifest/merge_pod.h"

#include <catch2/catch.hpp>

#include "base/json_in.h"
#include "base/yaml.h"
#include "manifest/pod_items.h"
#include "manifest/static_pod.h"
#include "plan/pods/control_plane.h"
#include "plan/pods/etcd.h"

using namespace kcluster;
using Kind = ManualChange::Kind;

namespace {

constexpr const char* kFrom = "v1.35.4";
constexpr const char* kTo = "v1.36.3";

Config config(const std::string& version) {
  Config out;
  out.cluster.kubernetes_version = version;
  out.init.node.name = "one";
  out.init.local_api.advertise_address = "10.0.0.1";
  return out;
}

std::map<std::string, StaticPodPlan> pods(const Config& c, const Surroundings& around = {}) {
  const auto plan = plan_control_plane(c, around);
  return {{"etcd", plan_etcd(c, around).pod},
          {"kube-apiserver", plan.apiserver},
          {"kube-controller-manager", plan.controller_manager},
          {"kube-scheduler", plan.scheduler}};
}

/// A control plane as init makes it, in which somebody edits.
struct Node {
  Config stored = config(kFrom);
  Manifests manifests;
  bool reset = false;
  std::vector<PatchFile> patches;

  explicit Node(const Config& made = config(kFrom)) : stored(made) {
    for (const auto& [name, pod] : pods(made)) manifests[name] = write_yaml(static_pod(pod));
  }
  Json pod(const std::string& component) const { return *one_mapping(manifests.at(component), ""); }
  void edit(const std::string& component, const PodItem& item) {
    auto changed = pod(component);
    put_item(changed, component, item);
    manifests[component] = write_yaml(changed);
  }
  void replace(const std::string& component, const std::string& old, const std::string& by) {
    auto& text = manifests[component];
    REQUIRE(text.find(old) != text.npos);
    text.replace(text.find(old), old.size(), by);
  }
  MergedPod upgraded(const std::string& component, const std::string& version = kTo) const {
    auto aim = stored;
    aim.cluster.kubernetes_version = version;
    auto here = plan_pods_here(manifests, aim, {}, reset);
    here.applies_configuration = version == stored.cluster.kubernetes_version.text();
    return merged_pod(pods(aim).at(component), patches, here, version);
  }
};

Json item(const Json& pod, const std::string& component, Kind kind, const std::string& name) {
  const auto items = pod_items(pod, component);
  return item_value(items, kind, name);
}

}  // namespace

TEST_CASE("a manifest that nobody edited becomes the target's, and nothing is said") {
  const Node node;
  for (const auto& [name, pod] : pods(config(kTo))) {
    INFO(name);
    const auto merged = node.upgraded(name);
    CHECK(merged.changes.empty());
    CHECK(merged.pod == patched_pod(pod, {}));
  }
}

TEST_CASE(
    "a flag added to etcd by hand goes with the etcd that lacks it, whatever Kubernetes runs") {
  Node node(config("v1.36.8"));
  node.replace("etcd", "    - etcd\n", "    - etcd\n    - --experimental-memory-mlock=true\n");
  const auto next = node.upgraded("etcd", "v1.37.3");
  CHECK(next.changes.at(0).why == "removed in etcd 3.7");
  CHECK(item(next.pod, "etcd", Kind::flag, "experimental-memory-mlock").is_null());
  node.stored.cluster.local_etcd.image_tag = "3.6.11-0";
  CHECK(node.upgraded("etcd", "v1.37.3").changes.at(0).kept);
}

TEST_CASE("an etcd that is pinned to a digest loses the flags that its version lacks") {
  Node node(config("v1.36.8"));
  node.replace("etcd", "    - etcd\n", "    - etcd\n    - --experimental-memory-mlock=true\n");
  node.stored.cluster.local_etcd.image_tag = "3.7.0-0@sha256:ab";
  const auto next = node.upgraded("etcd", "v1.37.3");
  CHECK(item(next.pod, "etcd", Kind::flag, "experimental-memory-mlock").is_null());
}

TEST_CASE("an etcd that is pinned to a digest gets the flags of its version") {
  auto pinned = config("v1.34.3");
  pinned.cluster.local_etcd.image_tag = GENERATE("3.6.5-0@sha256:ab", "v3.6.5@sha256:ab");
  CHECK_THAT(Node(pinned).manifests.at("etcd"), Catch::Contains("InitialCorruptCheck=true"));
}

TEST_CASE("how flags are written is no change") {
  Node node;
  auto pod = node.pod("kube-apiserver");
  auto& container = pod["spec"]["containers"][0];
  Json words = Json::array();
  for (const auto& word : container["command"]) {
    const auto text = word.get<std::string>();
    const auto equals = text.find('=');
    if (equals == text.npos) continue;
    words.insert(words.begin(), text.substr(equals + 1));
    words.insert(words.begin(), text.substr(0, equals));
  }
  container["command"] = {"kube-apiserver"};
  container["args"] = words;
  node.manifests["kube-apiserver"] = write_yaml(pod);
  const auto merged = node.upgraded("kube-apiserver");
  CHECK(merged.changes.empty());
  CHECK(merged.pod == patched_pod(pods(config(kTo)).at("kube-apiserver"), {}));
}

TEST_CASE("manifests of an older kubeadm, and of another patch release's etcd, look unedited") {
  const auto from = GENERATE(as<std::string>{}, "v1.34.2", "v1.35.0", "v1.36.0");
  Node node(config(from));
  INFO(from);
  for (const char* name : {"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"})
    CHECK(node.upgraded(name).changes.empty());
  node.replace("etcd", "/etcd:3.6", "/etcd:3.5");
  CHECK(node.upgraded("etcd").changes.empty());
}

TEST_CASE("a restored etcd keeps its directory, whichever way it was named") {
  const bool reset = GENERATE(false, true);
  Node node;
  SECTION("the host's path alone") {
    node.replace("etcd", "path: /var/lib/etcd\n", "path: /var/lib/etcd-from-backup\n");
  }
  SECTION("flag, mount and host's path") {
    node.replace("etcd", "--data-dir=/var/lib/etcd", "--data-dir=/var/lib/etcd-from-backup");
    node.replace("etcd", "mountPath: /var/lib/etcd\n", "mountPath: /var/lib/etcd-from-backup\n");
    node.replace("etcd", "path: /var/lib/etcd\n", "path: /var/lib/etcd-from-backup\n");
  }
  SECTION("a volume of its own") {
    node.replace("etcd", "--data-dir=/var/lib/etcd", "--data-dir=/restored/data");
    node.edit("etcd", {Kind::volume,
                       "restored",
                       {{"volume", {{"hostPath", {{"path", "/var/lib/etcd-from-backup"}}}}},
                        {"mounts", {{{"mountPath", "/restored/data"}}}}}});
  }
  node.reset = reset;
  const auto merged = node.upgraded("etcd");
  const auto text = write_yaml(merged.pod);
  INFO(text);
  CHECK(text.find("path: /var/lib/etcd-from-backup") != text.npos);
  CHECK(text.find("etcd:3.6.8-0") != text.npos);
  CHECK(item(merged.pod, "etcd", Kind::flag, "data-dir") ==
        item(node.pod("etcd"), "etcd", Kind::flag, "data-dir"));
  REQUIRE_FALSE(merged.changes.empty());
  for (const auto& change : merged.changes) {
    CHECK(change.rule == ChangeRule::data);
    CHECK(change.kept);
    CHECK_FALSE(change.why.empty());
  }
}

TEST_CASE("an encryption configuration stays with its volume and that of its plugin") {
  Node node;
  const auto volume = [](const char* path) {
    return Json{{"volume", {{"hostPath", {{"path", path}}}}}, {"mounts", {{{"mountPath", path}}}}};
  };
  node.edit("kube-apiserver", {Kind::flag, "encryption-provider-config", {"/etc/enc/enc.yaml"}});
  node.edit("kube-apiserver", {Kind::volume, "enc", volume("/etc/enc")});
  node.edit("kube-apiserver", {Kind::volume, "kms", volume("/var/run/kms")});
  node.reset = GENERATE(false, true);
  const auto merged = node.upgraded("kube-apiserver");
  CHECK(merged.changes.size() == 3);
  for (const auto& change : merged.changes) CHECK(change.kept);
  const auto text = write_yaml(merged.pod);
  for (const char* kept : {"--encryption-provider-config=/etc/enc/enc.yaml", "path: /etc/enc",
                           "path: /var/run/kms", "kube-apiserver:v1.36.3"})
    CHECK(text.find(kept) != text.npos);
}

TEST_CASE("every other kind of change stays, and goes when the configuration is asked for") {
  const auto edit = GENERATE(
      PodItem{Kind::flag, "audit-log-maxage", {"30"}}, PodItem{Kind::flag, "v", {"2"}},
      PodItem{Kind::flag, "enable-admission-plugins", {"NodeRestriction,AlwaysPullImages"}},
      PodItem{Kind::flag, "profiling", {"false"}},
      PodItem{Kind::volume, "logs", Json::parse(R"({"volume": {"hostPath": {"path": "/var/log"}},
                                                    "mounts": [{"mountPath": "/var/log"}]})")},
      PodItem{Kind::environment, "GOGC", {{"value", "50"}}},
      PodItem{Kind::resource, "requests.cpu", "500m"},
      PodItem{Kind::resource, "limits.memory", "4Gi"},
      PodItem{Kind::other, "spec/dnsPolicy", "None"},
      PodItem{Kind::other, "resources/claims", Json::array({{{"name", "gpu"}}})},
      PodItem{Kind::other, "livenessProbe/failureThreshold", 30},
      PodItem{
          Kind::other, "container sidecar", {{"image", "proxy:1"}, {"resources", Json::object()}}},
      PodItem{Kind::flag, "enable-bootstrap-token-auth", Json()});
  INFO(edit.name);
  Node node;
  node.edit("kube-apiserver", edit);
  const auto merged = node.upgraded("kube-apiserver");
  REQUIRE(merged.changes.size() == 1);
  CHECK(merged.changes.front().kept);
  CHECK(merged.changes.front().kind == edit.kind);
  CHECK(item(merged.pod, "kube-apiserver", edit.kind, edit.name) == edit.value);
  SECTION("a second upgrade writes the same") {
    node.manifests["kube-apiserver"] = write_yaml(merged.pod);
    CHECK(write_yaml(node.upgraded("kube-apiserver").pod) == write_yaml(merged.pod));
  }
  SECTION("--reset-manual-changes") {
    node.reset = true;
    const auto reset = node.upgraded("kube-apiserver");
    REQUIRE(reset.changes.size() == 1);
    CHECK_FALSE(reset.changes.front().kept);
    CHECK(reset.pod == patched_pod(pods(config(kTo)).at("kube-apiserver"), {}));
  }
}

TEST_CASE("an image keeps its repository and moves with the version; no etcd becomes older") {
  Node node;
  node.replace("kube-apiserver", "registry.k8s.io/", "registry.local:5000/k8s/");
  const auto merged = node.upgraded("kube-apiserver");
  CHECK(item(merged.pod, "kube-apiserver", Kind::image, "image") ==
        "registry.local:5000/k8s/kube-apiserver:v1.36.3");
  REQUIRE(merged.changes.size() == 1);
  node.replace("etcd", "/etcd:3.6.6-0", "/etcd:3.6.11-0");
  node.reset = true;
  CHECK(item(node.upgraded("etcd").pod, "etcd", Kind::image, "image") ==
        "registry.k8s.io/etcd:3.6.11-0");
  CHECK(node.upgraded("kube-apiserver").pod["spec"]["containers"][0]["image"] ==
        "registry.k8s.io/kube-apiserver:v1.36.3");
}

TEST_CASE("a feature gate that the target does not start with goes and is told") {
  Node node;
  node.edit("kube-apiserver",
            {Kind::flag, "feature-gates", {"MemoryManager=true,ContextualLogging=true"}});
  const auto merged = node.upgraded("kube-apiserver");
  CHECK(item(merged.pod, "kube-apiserver", Kind::flag, "feature-gates") ==
        Json{"ContextualLogging=true"});
  REQUIRE(merged.changes.size() == 2);
  CHECK(merged.changes[0].rule == ChangeRule::removed);
  CHECK(merged.changes[0].here == "MemoryManager=true");
  node.edit("kube-apiserver", {Kind::flag, "feature-gates", {"MemoryManager=true"}});
  CHECK(item(node.upgraded("kube-apiserver").pod, "kube-apiserver", Kind::flag, "feature-gates")
            .is_null());
}

TEST_CASE("an admission plugin that the target lacks leaves its list, and the others stay") {
  Node node;
  const auto* flag = "enable-admission-plugins";
  node.edit(
      "kube-apiserver",
      {Kind::flag, flag, Json::array({"NodeRestriction", "SecurityContextDeny,AlwaysPullImages"})});
  const auto merged = node.upgraded("kube-apiserver");
  CHECK(item(merged.pod, "kube-apiserver", Kind::flag, flag) ==
        Json{"NodeRestriction,AlwaysPullImages"});
  CHECK(merged.changes.at(0).here == "SecurityContextDeny");
  CHECK_FALSE(merged.changes.at(0).kept);
}

TEST_CASE("so does an API version in --runtime-config, unless the target still knows it") {
  Node node;
  const std::string unknown =
      "resource.k8s.io/v1alpha2=true,networking.k8s.io/v1alpha1/ipaddresses";
  const std::string known = "api/beta=false,flowcontrol.apiserver.k8s.io/v1beta3=true";
  node.edit("kube-apiserver", {Kind::flag, "runtime-config", Json::array({unknown + "," + known})});
  const auto merged = node.upgraded("kube-apiserver");
  CHECK(item(merged.pod, "kube-apiserver", Kind::flag, "runtime-config") == Json{known});
  CHECK(merged.changes.at(0).here == unknown);
}

TEST_CASE("the running version takes what the configuration sets since; any takes a patch") {
  Node node;
  node.stored.cluster.api_server.extra_args = {{"v", "4"}};
  CHECK(item(node.upgraded("kube-apiserver").pod, "kube-apiserver", Kind::flag, "v").is_null());
  auto merged = node.upgraded("kube-apiserver", kFrom);
  CHECK(item(merged.pod, "kube-apiserver", Kind::flag, "v") == Json{"4"});
  REQUIRE(merged.changes.size() == 1);
  CHECK_FALSE(merged.changes.front().kept);
  node.edit("kube-scheduler", {Kind::resource, "requests.cpu", "300m"});
  node.patches = {
      {"/p/kube-scheduler.yaml",
       "spec: {containers: [{name: kube-scheduler, resources: {requests: {cpu: 1}}}]}"}};
  merged = node.upgraded("kube-scheduler");
  CHECK(item(merged.pod, "kube-scheduler", Kind::resource, "requests.cpu") == "1");
}

TEST_CASE("a port of one's own does not keep the probes from getting theirs") {
  Node node(config("v1.33.4"));
  node.edit("kube-scheduler",
            {Kind::other, "ports", Json::parse(R"([{"name": "m", "containerPort": 1}])")});
  const auto merged = node.upgraded("kube-scheduler", "v1.34.3");
  CHECK(item(merged.pod, "kube-scheduler", Kind::other, "livenessProbe/httpGet/port") ==
        "probe-port");
  CHECK(item(merged.pod, "kube-scheduler", Kind::other, "ports").size() == 2);
}

TEST_CASE("a probe of one's own is not mixed with the one that the new version brings") {
  Node node(config("v1.31.4"));
  node.edit("kube-scheduler", {Kind::other, "readinessProbe/tcpSocket/port", 10259});
  const auto merged = node.upgraded("kube-scheduler", "v1.32.3");
  CHECK(merged.pod["spec"]["containers"][0]["readinessProbe"] ==
        Json{{"tcpSocket", {{"port", 10259}}}});
  CHECK(std::ranges::any_of(merged.changes, &ManualChange::is_conflict));
}

TEST_CASE("an experimental flag of etcd does not stay beside its successor, which etcd refuses") {
  Node node(config("v1.33.4"));
  node.replace("etcd", "notify-interval=5s", "notify-interval=9s");
  const auto merged = node.upgraded("etcd", "v1.34.3");
  CHECK(write_yaml(merged.pod).find("--experimental") == std::string::npos);
  CHECK_FALSE(merged.changes.at(0).kept);
}

TEST_CASE("variables keep their order, since one may refer to an earlier one") {
  Node node;
  auto pod = node.pod("kube-scheduler");
  const auto env = pod["spec"]["containers"][0]["env"] =
      Json::parse(R"json([{"name": "B", "value": "1"}, {"name": "A", "value": "$(B)"}])json");
  node.manifests["kube-scheduler"] = write_yaml(pod);
  CHECK(node.upgraded("kube-scheduler").pod["spec"]["containers"][0]["env"] == env);
}

TEST_CASE("members that a join named stay, and are no change") {
  Node node;
  const std::vector<InitialMember> members{{"one", "https://10.0.0.1:2380"},
                                           {"two", "https://10.0.0.2:2380"}};
  node.manifests["etcd"] = write_yaml(static_pod(plan_etcd(config(kFrom), {}, members).pod));
  const auto merged = node.upgraded("etcd");
  CHECK(merged.changes.empty());
  CHECK(item(merged.pod, "etcd", Kind::flag, "initial-cluster-state") == Json{"existing"});
}

TEST_CASE("a command whose flags cannot be told apart stays whole") {
  Node node;
  node.edit("kube-apiserver",
            {Kind::other, whole_command, {"sh", "-c", "exec kube-apiserver --etcd-prefix=/x"}});
  node.reset = true;
  const auto merged = node.upgraded("kube-apiserver");
  REQUIRE(merged.changes.size() == 1);
  CHECK(merged.changes.front().kept);
  CHECK(merged.pod["spec"]["containers"][0]["command"][0] == "sh");
}
