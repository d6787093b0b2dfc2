#include "status/health_probes.h"

#include <charconv>

#include "base/error.h"
#include "base/json.h"
#include "base/json_in.h"
#include "base/yaml.h"
#include "kube/kubelet_flag.h"
#include "kube/pod_command.h"
#include "kube/static_pod_manifests.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "kubernetes/ports.h"
#include "plan/pods/static_pod.h"
#include "base/host_port.h"

namespace kcluster {
namespace {

constexpr std::chrono::seconds answer_limit{10};  // a busy machine needs seconds

Json require_valid(Json root, const std::string& path) {
  if (!root.is_null()) return root;
  throw Error("there is no valid " + path + " to read its health check address from",
              "run the earlier phases first: control-plane, etcd, kubelet-start");
}

Json read_kubelet_config(const Files& files) {
  const auto path = kubelet_config_file(files);
  return require_valid(first_mapping(files.read(path).value_or(""), path).value_or(Json()), path);
}

std::string manifest_of(const std::string& component) {
  return std::string(paths::manifests) + "/" + component + ".yaml";
}

std::string flag(const std::vector<std::string>& command, const std::string& name,
                 const std::string& otherwise) {
  return flag_value(command, name).value_or(otherwise);
}

unsigned port_flag(const std::vector<std::string>& command, unsigned otherwise) {
  const auto text = flag(command, flag_names::secure_port, std::to_string(otherwise));
  unsigned port = 0;
  const auto [end, fault] = std::from_chars(text.data(), text.data() + text.size(), port);
  return fault == std::errc() && end == text.data() + text.size() ? port : otherwise;
}

std::string reachable(const std::string& bind_address) {
  if (bind_address == "0.0.0.0") return "127.0.0.1";
  return bind_address == "::" ? "::1" : bind_address;
}

/// One that listens on its node alone, unless it was told otherwise.
struct LocalComponent {
  const char* name;
  unsigned port;
  const char* path;
};
constexpr LocalComponent kLocal[] = {
    {"kube-controller-manager", ports::controller_manager, "/healthz"},
    {"kube-scheduler", ports::scheduler, "/livez"},
};
constexpr const char* kApiServer = "kube-apiserver";

HealthProbe local_probe(const LocalComponent& component, const Files& files) {
  const auto command = component_command(component.name, files);
  HealthProbe probe{component.name, {}, component.path};
  const auto pod = read_component_pod(files, component.name);
  // The scheduler has no /livez before v1.31.
  if (string_in(pod, "/spec/containers/0/livenessProbe/httpGet/path") == "/healthz")
    probe.path = "/healthz";
  probe.endpoint.url = "https://" + host_port(reachable(flag(command, "bind-address", "127.0.0.1")),
                                              port_flag(command, component.port));
  probe.endpoint.verify = Endpoint::Verify::no;
  probe.endpoint.timeout = answer_limit;
  return probe;
}

HealthProbe api_probe(const WaitPlan& plan, Endpoint api, const Files& files) {
  const auto command = component_command(kApiServer, files);
  const auto address = flag(command, flag_names::advertise_address, plan.advertise_address);
  api.url = "https://" + host_port(address, port_flag(command, plan.bind_port));
  api.timeout = answer_limit;
  return {kApiServer, std::move(api), "/readyz"};
}

}  // namespace

std::vector<std::string> component_command(const std::string& component, const Files& files) {
  const auto path = manifest_of(component);
  const auto pod = require_valid(read_static_pod(files, path), path);
  if (auto command = pod_command(pod, component)) return *command;
  throw Error(path + " has no container " + component,
              "run kcluster init phase control-plane again");
}

std::optional<HealthProbe> kubelet_probe(const Files& files) {
  const auto config = read_kubelet_config(files);
  const auto port = config.value("healthzPort", ports::kubelet_healthz);
  if (port == 0) return std::nullopt;
  HealthProbe probe{"kubelet", {}, "/healthz"};
  const auto address = config.value("healthzBindAddress", "127.0.0.1");
  probe.endpoint.url = "http://" + host_port(reachable(address), port);
  probe.endpoint.timeout = answer_limit;
  return probe;
}

HealthProbe component_probe(const std::string& component, const WaitPlan& plan, const Endpoint& api,
                            const Files& files) {
  for (const auto& local : kLocal)
    if (component == local.name) return local_probe(local, files);
  return api_probe(plan, api, files);
}

std::vector<HealthProbe> component_probes(const WaitPlan& plan, const Endpoint& api,
                                          const Files& files) {
  std::vector<HealthProbe> probes;
  for (const auto& local : kLocal) probes.push_back(local_probe(local, files));
  probes.push_back(api_probe(plan, api, files));
  return probes;
}

}  // namespace kcluster
