#include <fmt/format.h>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "etcd/health.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "node/etcd/identity.h"
#include "node/reach.h"
#include "node/restart.h"
#include "node/static_pods.h"
#include "phases/upgrade/notes.h"
#include "phases/upgrade/pods.h"
#include "phases/upgrade/table.h"
#include "plan/pods/mounts.h"
#include "status/health_probes.h"
#include "kubernetes/image_name.h"

namespace kcluster {
namespace {

/// While the upgrade runs, a component that keeps exiting is not waited for: it is rolled back.
Restart restart_of(const std::string& component, Duration limit, const Files& files) {
  const auto begun = read_upgrade(files);
  return {component, limit, begun && begun->state == BegunUpgrade::State::open};
}

void await_etcd(const UpgradePlan& plan, const OpenEtcd& open, const ReadPorts& ports) {
  auto access = etcd_access_of(plan.etcd_client, ports.files);
  if (!access || !plan.etcd.local) return;
  access->endpoints = {access->endpoints.front()};  // this node's own alone
  const auto etcd = open(*access);
  const auto missing = [&]() -> std::optional<std::string> {
    if (is_another_etcd(etcd_notes::upgrade, *etcd, ports.files)) return std::nullopt;
    return no_leader_yet(*etcd, access->endpoints.front());
  };
  await_restart(restart_of("etcd", plan.limit, ports.files), missing, ports);
  // before the others are waited for: kubelets end the pods that an empty API server does not know
  await_etcd_identity(etcd_notes::upgrade, *etcd, ports.files, ports.clock);
}

/// Of the one that the API server's manifest names now.
void prove_external_etcd(const UpgradePlan& plan, const OpenEtcd& open, const ReadPorts& ports) {
  auto access = etcd_access_of(plan.etcd_client, ports.files);
  if (!access || plan.etcd.local) return;
  const auto named =
      flag_value(component_command("kube-apiserver", ports.files), flag_names::etcd_servers);
  if (named) access->endpoints = split(*named, ',');
  await_etcd_identity(etcd_notes::upgrade, *open(*access), ports.files, ports.clock);
}

Error differs(const std::string& component, const std::string& what) {
  return Error(
      fmt::format("{} is healthy but does not match the upgrade plan: {}", component, what),
      "check its pod (crictl ps, kubectl -n kube-system get pods), then run the command again");
}

/// The arguments of the container's process; empty: they are not known.
std::vector<std::string> arguments(const Container& container, const ReadPorts& ports) {
  const auto process = ports.runtime()->process(container.id);
  const auto text = process ? attempt([&] {
    return ports.files.read(fmt::format("/proc/{}/cmdline", *process)).value_or("");
  })
                            : Attempt<std::string>{};
  if (!text || text->empty()) return {};
  auto words = split(*text, '\0');
  words.pop_back();  // each word ends with a zero
  return words;
}

void prove_pod(const UpgradedPod& wanted, const RunningPod& running, const ReadPorts& ports) {
  const auto image = pod_image(wanted.pod, wanted.component);
  auto asked = running.container.asked_image;
  // CRI-O names only one of the image's tags. No two versions of Kubernetes share an image.
  if (const auto& tag = running.container.image;
      asked.empty() && wanted.component != "etcd" && !image_tag(tag).empty() &&
      image_repository(tag) == image_repository(image) && !image_tag(image).empty())
    asked = image_tag(tag) == image_tag(image) ? image : tag;
  if (!asked.empty() && asked != image)
    throw differs(wanted.component, "its image is " + asked + ", not " + image);
  const auto command = pod_command(wanted.pod, wanted.component);
  const auto words = arguments(running.container, ports);
  if (command && !words.empty() && words != *command)
    throw differs(wanted.component, "its arguments differ from its manifest");
}

/// A manifest that changed has to have led to another pod.
void prove_another(const UpgradedPod& wanted, const RunningPod& running, const UpgradePlan& plan,
                   const std::map<std::string, std::string>& before) {
  const auto began = plan.spec.began.time_since_epoch();
  const auto since = std::chrono::duration_cast<std::chrono::nanoseconds>(began).count();
  const auto old = before.find(wanted.component);
  const bool same = old != before.end() && old->second == running.hash;
  if (same && running.container.created < since)
    throw differs(wanted.component, "its pod has not been replaced yet");
}

}  // namespace

void await_control_plane(const UpgradePlan& plan, const OpenEtcd& open, const ReadPorts& ports) {
  wait_kubelet(plan.wait, ports);
  await_etcd(plan, open, ports);
  const auto user = strongest_endpoint(plan.api, ports.files);
  for (const auto* component : kKubernetesComponents) {
    const auto missing = [&] { return failed_probe(component, user, ports, plan.wait); };
    await_restart(restart_of(component, plan.wait.components_limit, ports.files), missing, ports);
  }
  prove_external_etcd(plan, open, ports);
}

void prove_version(const UpgradePlan& plan, const std::string& version, const ReadPorts& ports) {
  const auto answer = ports.http(strongest_endpoint(plan.api, ports.files))->get("/version");
  const auto told = string_in(parse_json(answer.body), "/gitVersion");
  if (told != version)
    throw differs("kube-apiserver", fmt::format("it reports version {}, not {}", told, version));
}

void prove_control_plane(const UpgradePlan& plan, const ReadPorts& ports) {
  const auto pods = upgraded_pods(plan);
  std::vector<std::string> components;
  for (const auto& pod : pods) components.push_back(pod.component);
  const auto running = running_pods(components, *ports.runtime());
  const auto begun = read_upgrade(ports.files);
  for (const auto& pod : pods) {
    const auto found = running.find(pod.component);
    if (found == running.end()) throw differs(pod.component, "the runtime has no such container");
    prove_pod(pod, found->second, ports);
    if (begun) prove_another(pod, found->second, plan, begun->hashes);
  }
  prove_version(plan, plan.spec.to, ports);
}

}  // namespace kcluster
