#include "observe/etcd_restore.h"

#include "base/attempt.h"
#include "base/json_in.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/image_name.h"
#include "kubernetes/paths.h"
#include "observe/etcd.h"
#include "observe/node.h"
#include "observe/reset.h"
#include "plan/pods/mounts.h"

namespace kcluster {
namespace {

constexpr std::chrono::seconds kShort{2};  // the user waits to be asked

void take_server(const Json& pod, SeenRestore& seen) {
  const auto command = pod_command(pod, "kube-apiserver");
  if (!command) return;
  seen.advertise_address = flag_value(*command, flag_names::advertise_address).value_or("");
  const auto port = flag_value(*command, flag_names::secure_port);
  if (port) seen.secure_port = static_cast<unsigned>(std::atoi(port->c_str()));
}

std::optional<std::vector<std::string>> other_members(const std::string& own, const Files& files,
                                                      const OpenEtcd& open) {
  const auto asked = attempt([&] {
    auto access = etcd_access(observe_etcd(files).value_or(EtcdSeen{}), files);
    access.timeout = kShort;
    std::vector<std::string> others;
    for (const auto& member : open(access)->members(Etcd::Reading::serializable))
      if (member.name != own) others.push_back(member_label(member));
    return others;
  });
  return asked.value;
}

}  // namespace

SeenRestore observe_restore(const Files& files, const System& system, const OpenEtcd& etcd) {
  SeenRestore seen;
  seen.etcd = observe_etcd_pod(files);
  const auto pod = manifest_pod(files, "etcd");
  seen.etcd_version = image_tag(pod_image(pod, "etcd"));
  for (const char* component : kControlPlanePods)
    if (manifest_place(files, component)) seen.pods.push_back(component);
  take_server(manifest_pod(files, "kube-apiserver"), seen);
  seen.cri_socket = kubelet_socket(files);
  seen.program = system.facts().program;
  if (seen.etcd) seen.others = other_members(seen.etcd->name, files, etcd);
  return seen;
}

}  // namespace kcluster
