#include "observe/endpoint_node.h"

#include "base/error.h"
#include "config/syntax.h"
#include "kube/pod_command.h"
#include "kube/static_pod_manifests.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "kubernetes/ports.h"
#include "base/host_port.h"

namespace kcluster {
namespace {

std::string needed(const std::vector<std::string>& command, const char* flag,
                   const std::string& path) {
  if (auto value = flag_value(command, flag)) return *value;
  throw Error(path + " does not set --" + flag, "recreate it: kcluster init phase control-plane");
}

SeenEndpointNode control_plane(const Json& pod, const std::string& path) {
  const auto command = pod_command(pod, "kube-apiserver");
  if (!command)
    throw Error(path + " has no container kube-apiserver",
                "recreate it: kcluster init phase control-plane apiserver");
  SeenEndpointNode node;
  node.control_plane = true;
  const HostPort local{
      needed(*command, flag_names::advertise_address, path),
      flag_value(*command, flag_names::secure_port).value_or(std::to_string(ports::apiserver))};
  node.local_url = "https://" + local.text();
  node.certificate = needed(*command, flag_names::tls_cert_file, path);
  node.key = needed(*command, "tls-private-key-file", path);
  node.authority = needed(*command, flag_names::client_ca_file, path);
  return node;
}

}  // namespace

SeenEndpointNode observe_endpoint_node(const Files& files) {
  const auto path = std::string(paths::manifests) + "/kube-apiserver.yaml";
  if (files.look(path)) return control_plane(read_static_pod(files, path), path);
  if (files.look(paths::kubelet_conf)) return {};
  throw Error(
      "this node is not in a cluster: there is neither " + path + " nor " + paths::kubelet_conf,
      "run the command on the control plane, then on each worker");
}

}  // namespace kcluster
