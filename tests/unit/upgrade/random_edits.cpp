#include "tests/unit/upgrade/random_edits.h"

#include <fmt/format.h>

#include <cstdlib>
#include <functional>
#include <set>
#include <tuple>
#include <vector>

#include "base/json_in.h"
#include "base/yaml.h"
#include "kubernetes/control_plane.h"
#include "manifest/static_pod.h"
#include "pki/certificate.h"

namespace kcluster {
namespace {

using Pointer = Json::json_pointer;

/// The places that can be edited without making it another object, or none that Kubernetes reads.
void collect_places(const Json& value, const Pointer& place, std::vector<Pointer>& all) {
  const std::set<std::string> fixed{
      "name",      "namespace", "kind",      "apiVersion",
      "mountPath", "status",    "command/0", "containerRuntimeEndpoint"};
  const std::set<std::string> frame{"spec",    "template", "metadata",    "containers",     "data",
                                    "command", "kubelet",  "config.conf", "kubeconfig.conf"};
  const auto key = place.empty() ? "" : place.back();
  const auto parent =
      place.empty() || place.parent_pointer().empty() ? "" : place.parent_pointer().back();
  if (fixed.contains(key) || fixed.contains(parent + "/" + key)) return;
  if (!place.empty() && !frame.contains(key) && parent != "containers") all.push_back(place);
  if (value.is_structured())
    for (const auto& entry : value.items()) collect_places(entry.value(), place / entry.key(), all);
}

void edit_yaml(Files& files, const std::string& path, const std::function<void(Json&)>& change) {
  auto document = one_mapping(files.read(path).value(), path).value();
  change(document);
  files.write(path, write_yaml(document), {files.look(path)->mode});
}

/// The component's own container, wherever it stands.
void edit_container(Files& files, const std::string& component,
                    const std::function<void(Json&)>& change) {
  edit_yaml(files, manifest_path(component), [&](Json& pod) {
    for (auto& container : pod["spec"]["containers"])
      if (container["name"] == component) change(container);
  });
}

void add_flags(Files& files, const std::string& component, const std::vector<std::string>& flags) {
  edit_container(files, component, [&](Json& container) {
    for (const auto& flag : flags) container["command"].push_back(flag);
  });
}

void put_first(Json& list, const Json& item) { list.insert(list.begin(), item); }

void add_second_containers(Files& files) {
  const Json login{{"name", "login"},
                   {"image", "example.org/login:1.0"},
                   {"args", {fmt::format("--listen={}:8444", kEditedAddress), "--v=2"}}};
  edit_yaml(files, manifest_path("kube-apiserver"),
            [&](Json& pod) { pod["spec"]["containers"].push_back(login); });
  edit_yaml(files, manifest_path("kube-controller-manager"), [](Json& pod) {
    pod["spec"]["containers"].push_back({{"name", "logs"}, {"image", "example.org/logs:2"}});
  });
}

void add_host_aliases(Files& files) {
  for (const auto* component : kControlPlanePods)
    edit_yaml(files, manifest_path(component), [](Json& pod) {
      // The second address only begins like the node's.
      pod["spec"]["hostAliases"] = {
          {{"ip", kEditedAddress}, {"hostnames", {"login.example"}}},
          {{"ip", fmt::format("{}0", kEditedAddress)}, {"hostnames", {"vault.example"}}}};
    });
}

void add_flags_with_address(Files& files) {
  add_flags(files, "kube-apiserver",
            {fmt::format("--oidc-issuer-url=https://{}:32000", kEditedAddress),
             "--oidc-client-id=kubernetes",
             fmt::format("--service-account-issuer=https://{}:6443", kEditedAddress)});
  edit_container(files, "etcd", [](Json& container) {
    for (auto& word : container["command"]) {
      const std::string flag = word;
      if (flag.starts_with("--listen-metrics-urls="))
        word = fmt::format("{},http://{}:2381", flag, kEditedAddress);
      if (flag.starts_with("--listen-client-urls=")) word = flag + ",https://10.7.0.1:2379";
    }
  });
}

void add_audit_policy(Files& files) {
  const std::string path = "/etc/kubernetes/audit/policy.yaml";
  files.write(path, "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata}]\n", {});
  add_flags(files, "kube-apiserver", {"--audit-policy-file=" + path, "--audit-log-path=-"});
  edit_container(files, "kube-apiserver", [&](Json& container) {
    container["volumeMounts"].push_back({{"name", "audit"}, {"mountPath", path}});
  });
  edit_yaml(files, manifest_path("kube-apiserver"), [&](Json& pod) {
    pod["spec"]["volumes"].push_back({{"name", "audit"}, {"hostPath", {{"path", path}}}});
  });
}

void tune_containers(Files& files) {
  for (const auto* component : kControlPlanePods)
    edit_container(files, component, [](Json& container) {
      container["image"] = "mirror.example/" + string_in(container, "/image");
      container["env"].push_back({{"name", "GOGC"}, {"value", "50"}});
      container["resources"]["requests"]["memory"] = "512Mi";
      container["livenessProbe"]["timeoutSeconds"] = 60;
    });
}

void move_flags_to_args(Files& files) {
  for (const auto* component : kControlPlanePods)
    edit_container(files, component, [](Json& container) {
      container["args"] = container["command"];
      container["args"].erase(0);
      container["command"] = Json::array({container["command"][0]});
    });
}

void add_static_pod(Files& files) {
  files.write("/etc/kubernetes/kube-vip.yaml", "address: 192.168.1.100\n", {0644});
  files.write(manifest_path("kube-vip"), R"(apiVersion: v1
kind: Pod
metadata: {name: kube-vip, namespace: kube-system}
spec:
  hostNetwork: true
  containers:
  - name: kube-vip
    image: ghcr.io/kube-vip/kube-vip:v0.8.0
    args: [manager]
    volumeMounts: [{name: config, mountPath: /config.yaml}]
  volumes: [{name: config, hostPath: {path: /etc/kubernetes/kube-vip.yaml}}]
)",
              {0644});
}

void configure_kubelet_by_hand(Files& files) {
  edit_yaml(files, paths::kubelet_config, [](Json& config) {
    config.update({{"podPidsLimit", 4096},
                   {"address", kEditedAddress},
                   {"systemReserved", {{"memory", "256Mi"}}},
                   {"allowedUnsafeSysctls", {"net.core.somaxconn"}}});
  });
}

void add_kubelet_flags(Files& files) {
  auto flags = files.read(paths::kubelet_flags).value();
  flags.insert(flags.rfind('"'), fmt::format(" --node-ip={} --node-labels=rack=7", kEditedAddress));
  files.write(paths::kubelet_flags, flags, {files.look(paths::kubelet_flags)->mode});
  files.write(paths::kubelet_defaults, "KUBELET_EXTRA_ARGS=\"--v=2\"\n", {0644});
  files.write("/etc/systemd/system/kubelet.service.d/20-own.conf",
              "[Service]\nEnvironment=\"KUBELET_OWN_ARGS=--image-gc-high-threshold=70\"\n", {0644});
}

/// As Kubespray does.
void use_loopback(Files& files) {
  for (const auto* path : {paths::controller_manager_conf, paths::scheduler_conf})
    edit_yaml(files, path, [](Json& config) {
      config["clusters"][0]["cluster"].update(
          {{"server", "https://127.0.0.1:6443"}, {"tls-server-name", "kubernetes"}});
    });
}

void add_kubeconfig_entries(Files& files) {
  for (const auto* path : kControlPlaneKubeconfigs)
    edit_yaml(files, path, [](Json& config) {
      config["contexts"][0]["context"]["namespace"] = "team";
      config["clusters"][0]["cluster"]["disable-compression"] = true;
      put_first(config["clusters"],
                {{"name", "staging"}, {"cluster", {{"server", "https://staging.example:6443"}}}});
      put_first(config["users"], {{"name", "jane"}, {"user", {{"token", "hers"}}}});
      put_first(config["contexts"],
                {{"name", "staging"}, {"context", {{"cluster", "staging"}, {"user", "jane"}}}});
    });
}

void add_sans(Files& files) {
  const auto path = [](const std::string& name) { return Path(paths::pki) / name; };
  const auto certificate = [&](const std::string& name) {
    return Certificate::parse(files.read(path(name + ".crt")).value(), name).front();
  };
  const auto key = [&](const std::string& name) {
    return Key::parse(files.read(path(name + ".key")).value(), name);
  };
  for (const auto& [name, ca] : {std::pair{"apiserver", "ca"}, {"etcd/server", "etcd/ca"}}) {
    const auto old = certificate(name);
    CertificateSpec spec{old.subject(), old.sans(), old.usages(), old.not_before(),
                         old.not_after()};
    spec.sans.dns.emplace_back("own.example");
    spec.sans.ips.emplace_back("203.0.113.7");
    const auto file = path(std::string(name) + ".crt");
    files.write(file, Certificate::leaf(spec, key(name), certificate(ca), key(ca)).pem(),
                {files.look(file)->mode});
  }
}

/// As the CIS benchmark asks.
void restrict_modes(Files& files) {
  std::vector<Path> all{paths::kubelet_config, paths::kubelet_flags};
  for (const auto& folder : {Path(paths::pki), Path(paths::pki) / "etcd"}) {
    const auto names = files.list(folder).value();
    for (const auto& name : names)
      if (name.ends_with(".crt")) all.push_back(folder / name);
  }
  for (const auto& path : all) files.write(path, files.read(path).value(), {0600});
}

/// With another address or port it would be another node, whose kubeconfigs lead nowhere.
bool serves_where_it_did(const Json& server_pod) {
  const auto text = server_pod.dump();
  return text.find(fmt::format("--advertise-address={}\"", kEditedAddress)) != text.npos &&
         text.find("--secure-port=6443\"") != text.npos;
}

constexpr CommonEdit kCommonEdits[] = {
    {"second containers", add_second_containers},
    {"hostAliases", add_host_aliases},
    {"flags with the node's address", add_flags_with_address},
    {"an audit policy", add_audit_policy},
    {"mirrored images, variables, requests and probes", tune_containers},
    {"flags in args", move_flags_to_args},
    {"another static pod", add_static_pod},
    {"the kubelet's configuration", configure_kubelet_by_hand},
    {"the kubelet's flags", add_kubelet_flags},
    {"kubeconfigs that use loopback", use_loopback},
    {"other entries in kubeconfigs", add_kubeconfig_entries},
    {"extra SANs", add_sans},
    {"files that only root can read", restrict_modes},
};

constexpr StaleValue kStaleSettings[] = {
    {"/apiServer/certSANs", R"(["gone.example"])"},
    {"/imageRepository", R"("gone.example/k8s")"},
    {"/controlPlaneEndpoint", R"("gone.example:8443")"},
    {"/clusterName", R"("other")"},
    {"/networking",
     R"({"dnsDomain": "a.b", "serviceSubnet": "10.9.0.0/16", "podSubnet": "10.8.0.0/16"})"},
    {"/etcd/local/dataDir", R"("/gone")"},
    {"/apiServer/extraArgs",
     R"([{"name": "v", "value": "9"}, {"name": "allow-privileged", "value": "false"}])"},
    {"/scheduler/extraArgs", R"([{"name": "bind-address", "value": "10.0.0.9"}])"},
    {"/scheduler/extraVolumes", R"([{"name": "a", "hostPath": "/a", "mountPath": "/a"}])"},
};

}  // namespace

std::span<const CommonEdit> common_edits() { return kCommonEdits; }

std::span<const StaleValue> stale_settings() { return kStaleSettings; }

void StaleValue::put_into(Json& cluster_configuration) const {
  const auto value = Json::parse(json);
  auto& place = cluster_configuration[Pointer(pointer)];
  if (place.is_array())
    place.insert(place.end(), value.begin(), value.end());
  else
    place = value;
}

unsigned chosen_seed() {
  const char* chosen = std::getenv("KCLUSTER_SEED");
  return chosen == nullptr ? 100U : static_cast<unsigned>(std::stoul(chosen));
}

void RandomEditor::edit_field(const std::string& path, Json& document) {
  std::vector<Pointer> places;
  collect_places(document, Pointer(), places);
  if (places.empty()) return;
  const auto place = one_of(places);
  auto& value = document[place];
  const bool is_image = place.back() == "image";
  if (!is_image && (value.is_array() || value.is_null() || one_in(3))) {
    log += fmt::format("removed {} {}\n", path, place.to_string());
    document = document.patch({{{"op", "remove"}, {"path", place.to_string()}}});
    return;
  }
  if (value.is_object()) value["added"] = "1";
  if (value.is_boolean()) value = !value.get<bool>();
  if (value.is_number()) value = value.get<int>() + 1;
  if (value.is_string())
    value =
        is_image ? "mirror.example/" + value.get<std::string>() : value.get<std::string>() + "1";
  log += fmt::format("set {} {} to {}\n", path, place.to_string(), value.dump());
}

void RandomEditor::edit_node(Files& files, unsigned fields) {
  for (const auto& edit : common_edits()) {
    if (one_in(2)) continue;
    log += fmt::format("{}\n", edit.name);
    edit.make(files);
  }
  std::vector<std::string> all{paths::kubelet_config};
  for (const auto* component : kControlPlanePods) all.push_back(manifest_path(component));
  for (unsigned i = 0; i < fields; ++i) {
    const auto path = one_of(all);
    edit_yaml(files, path, [&](Json& document) {
      const auto before = std::pair(document, log);
      edit_field(path, document);
      if (serves_where_it_did(before.first) && !serves_where_it_did(document))
        std::tie(document, log) = before;
    });
  }
}

void RandomEditor::make_stale(Json& cluster_configuration) {
  const auto setting = one_of(stale_settings());
  log += fmt::format("stored {}: {}\n", setting.pointer, setting.json);
  setting.put_into(cluster_configuration);
}

}  // namespace kcluster
