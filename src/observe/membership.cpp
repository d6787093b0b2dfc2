#include "observe/membership.h"

#include <charconv>

#include "kube/kubelet_access.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "observe/etcd.h"
#include "observe/node.h"

namespace kcluster {
namespace {

std::optional<std::vector<std::string>> server_command(const Files& files) {
  return pod_command(manifest_pod(files, "kube-apiserver"), "kube-apiserver");
}

JoinControlPlane control_plane(const std::vector<std::string>& command) {
  JoinControlPlane out;
  out.local_api.advertise_address = flag_value(command, flag_names::advertise_address).value_or("");
  const auto port = flag_value(command, flag_names::secure_port).value_or("");
  std::from_chars(port.data(), port.data() + port.size(), out.local_api.bind_port);
  return out;
}

}  // namespace

JoinConfiguration observe_membership(const Files& files) {
  JoinConfiguration out;
  out.node.name = kubelet_access(files).node;
  out.node.cri_socket = kubelet_socket(files);
  if (const auto command = server_command(files)) out.control_plane = control_plane(*command);
  return out;
}

}  // namespace kcluster
