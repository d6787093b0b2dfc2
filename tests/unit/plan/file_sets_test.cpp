#include "plan/machines/file_sets.h"

#include <catch2/catch.hpp>
#include <fstream>

#include "base/text.h"

using namespace kcluster;

namespace {

MachinesFile file_with_keys(const std::string& keys, const std::string& settings = {}) {
  return load_machines(R"(apiVersion: kcluster.dev/v1alpha1
kind: Machines
podNetwork: bridge
machines:
- {name: c, address: 192.168.1.20, role: control-plane}
- {name: w, address: 192.168.1.21, role: worker, labels: {size: large}, taints: ["a=b:NoSchedule", "c:NoExecute"]}
)" + keys + R"(
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.37.3
)" + settings,
                       "/cluster.yaml");
}

std::string text_in(const FileSet& set, const std::string& path) {
  const auto file = std::ranges::find(set.files, path, &ManagedFile::path);
  return file == set.files.end() ? "" : file->content->reveal();
}

MachinesFile with_docker_hub_mirror() {
  auto file = file_with_keys(R"(registries:
- name: docker.io
  credentials: {username: me, passwordEnv: P}
  mirrors: [{url: "https://harbor:8443/v2/hub/", caFile: ca.crt}, {url: "http://cache"}])");
  auto& registry = file.setup.registries.front();
  registry.upstream.credentials->password = std::make_shared<const Secret>("pw");
  registry.mirrors.front().ca = "PEM";
  return file;
}

}  // namespace

TEST_CASE("a taint may be written as kubectl takes it") {
  CHECK(
      file_with_keys("").machines[1].taints ==
      R"([{"key": "a", "value": "b", "effect": "NoSchedule"}, {"key": "c", "effect": "NoExecute"}])"_json);
}

TEST_CASE("containerd knows Docker Hub by its real host") {
  const auto set = registries_set(with_docker_hub_mirror(), socket_of_runtime("containerd"));
  const auto hosts = text_in(set, "/etc/containerd/certs.d/docker.io/hosts.toml");
  CHECK_THAT(hosts, Catch::Contains(R"(server = "https://registry-1.docker.io")"));
  CHECK(hosts.find(R"([host."https://harbor:8443/v2/hub"])") <
        hosts.find(R"([host."http://cache"])"));
  CHECK(set.containerd_logins.at("registry-1.docker.io")->reveal() == "me:pw");
  CHECK(set.test_images.empty());
}

TEST_CASE("CRI-O gets mirrors, CAs and a login that only root reads") {
  const auto set = registries_set(with_docker_hub_mirror(), socket_of_runtime("cri-o"));
  CHECK(text_in(set, "/etc/containers/registries.conf.d/90-kcluster.conf") ==
        R"(# Written by kcluster apply.

[[registry]]
location = "docker.io"
insecure = false

[[registry.mirror]]
location = "harbor:8443/hub"
insecure = false

[[registry.mirror]]
location = "cache"
insecure = true
)");
  CHECK(text_in(set, "/etc/containers/certs.d/harbor:8443/kcluster.crt") == "PEM");
  const auto logins =
      std::ranges::find(set.files, "/etc/crio/kcluster-auth.json", &ManagedFile::path);
  REQUIRE(logins != set.files.end());
  CHECK(logins->mode == 0600);
  CHECK(Json::parse(logins->content->reveal())["auths"]["docker.io"]["auth"] == base64("me:pw"));
  CHECK_THROWS_WITH(registries_set(with_docker_hub_mirror(), "unix:///run/cri-dockerd.sock"),
                    Catch::Contains("cri-dockerd"));
}

// tests/live/other_sources_test.py pulls with these files, through the library that CRI-O uses.
TEST_CASE("CRI-O's files for the lab's registries are those that are tested with skopeo") {
  auto file = file_with_keys(R"(registries:
- name: registry.k8s.io
  mirrors:
  - {url: "https://192.168.1.1:5443/platform", caFile: c, credentials: {username: robot$puller, passwordEnv: P}}
- {name: "192.168.1.1:5000", plainHTTP: true})");
  auto& mirror = file.setup.registries.front().mirrors.front();
  mirror.credentials->password = std::make_shared<const Secret>(R"(not a "real" p@ss:word)");
  mirror.ca = "PEM";
  const auto set = registries_set(file, socket_of_runtime("cri-o"));
  const auto golden = [](const std::string& name) {
    std::ifstream text("tests/golden/cri-o/" + name);
    return std::string(std::istreambuf_iterator<char>(text), {});
  };
  CHECK(text_in(set, "/etc/containers/registries.conf.d/90-kcluster.conf") ==
        golden("registries.conf"));
  CHECK(text_in(set, "/etc/crio/kcluster-auth.json") == golden("auth.json"));
  CHECK(text_in(set, "/etc/containers/certs.d/192.168.1.1:5443/kcluster.crt") == "PEM");
}

TEST_CASE(
    "the proxy is bypassed for the cluster's ranges, the machine's network and listed domains") {
  auto file = file_with_keys(R"(proxy: {http: "http://p:3128", noProxy: "*.corp, lan",
  credentials: {username: 'corp\me', passwordEnv: P}})");
  file.setup.proxy->credentials->password = std::make_shared<const Secret>("it's @");
  const auto direct = proxy_exceptions(file, "192.168.1.21", {"172.17.0.0/16", "192.168.1.0/24"});
  for (const auto* url : {"https://10.96.0.1", "https://10.244.3.4:5000", "https://192.168.1.99",
                          "https://r.ns.svc", "https://a.corp", "https://lan", "https://a.lan"})
    CHECK(proxy_to(url, file, direct) == nullptr);
  for (const auto* url : {"https://172.17.0.2", "https://milan", "https://registry.k8s.io"})
    CHECK(proxy_to(url, file, direct)->reveal() == "http://corp%5Cme:it%27s%20%40@p:3128");
}

TEST_CASE("kubelet settings of later entries override earlier ones, key by key") {
  const auto file = file_with_keys(R"(kubelet:
- {settings: {maxPods: 50, systemReserved: {cpu: "1"}}}
- {labels: {size: large}, settings: {maxPods: 200, systemReserved: {memory: 1Gi}}})");
  CHECK(file.machines[0].kubelet["maxPods"] == 50);
  CHECK(file.machines[1].kubelet ==
        R"({"maxPods": 200, "systemReserved": {"cpu": "1", "memory": "1Gi"}})"_json);
}

TEST_CASE("a volume is added for each file that a flag leads to, and no wider than it must be") {
  auto file = file_with_keys(R"(files:
- {path: /etc/admission.yaml, content: "path: /opt/limits.yaml"}
- {path: /opt/limits.yaml, content: ""}
- {path: /etc/kubernetes/authn.yaml, content: ""}
- {path: /etc/kubernetes/auth/authz.yaml, content: ""}
- {path: /etc/kubernetes/pki/oidc.crt, content: ""}
- {path: /etc/motd, content: ""})",
                             R"(apiServer:
  extraArgs:
  - {name: admission-control-config-file, value: /etc/admission.yaml}
  - {name: authentication-config, value: /etc/kubernetes/authn.yaml}
  - {name: authorization-config, value: /etc/kubernetes/auth/authz.yaml}
  - {name: oidc-ca-file, value: /etc/kubernetes/pki/oidc.crt})");
  add_file_volumes(file);
  std::vector<std::string> mounted;
  for (const auto& volume : file.config.cluster.api_server.extra_volumes)
    mounted.push_back(volume.host_path);
  CHECK(join(mounted, " ") ==
        "/etc/admission.yaml /opt/limits.yaml /etc/kubernetes/authn.yaml /etc/kubernetes/auth");
}

TEST_CASE("a mirror whose path has its own /v2 keeps it, which CRI-O cannot") {
  const auto file = file_with_keys(
      R"(registries: [{name: docker.io, mirrors: [{url: "https://nexus/repository/hub/v2"}]}])");
  CHECK_THAT(text_in(registries_set(file, socket_of_runtime("containerd")),
                     "/etc/containerd/certs.d/docker.io/hosts.toml"),
             Catch::Contains(R"([host."https://nexus/repository/hub/v2"])"));
  CHECK_THROWS_WITH(registries_set(file, socket_of_runtime("cri-o")),
                    Catch::Contains("always puts /v2 first"));
}
