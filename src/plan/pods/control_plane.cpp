#include "plan/pods/control_plane.h"

#include <algorithm>

#include "kubernetes/paths.h"
#include "kubernetes/ports.h"
#include "kubernetes/traits.h"
#include "plan/images.h"
#include "plan/pods/args.h"

namespace kcluster {

std::vector<HostVolume> trust_volumes(const ClusterConfiguration& cluster,
                                      const Surroundings& around) {
  std::vector<HostVolume> out{
      {"k8s-certs", cluster.certificates_dir, cluster.certificates_dir},
      {"ca-certs", "/etc/ssl/certs", "/etc/ssl/certs"},
  };
  for (const auto& folder : around.trust_folders) {
    if (!mounts_trust_folder(cluster.kubernetes_version, folder)) continue;
    std::string name = folder.substr(1);
    std::replace(name.begin(), name.end(), '/', '-');
    out.push_back({name, folder, folder});
  }
  return out;
}

ControlPlanePlan plan_control_plane(const Config& settled, const Surroundings& around) {
  return {plan_apiserver(settled, around), plan_controller_manager(settled, around),
          plan_scheduler(settled, around), around.patches};
}

StaticPodPlan plan_scheduler(const Config& c, const Surroundings& around) {
  const auto& component = c.cluster.scheduler;
  const std::string conf = paths::scheduler_conf;
  std::vector<Arg> defaults{{"bind-address", "127.0.0.1"},
                            {"leader-elect", "true"},
                            {"kubeconfig", conf},
                            {"authentication-kubeconfig", conf},
                            {"authorization-kubeconfig", conf}};
  StaticPodPlan pod;
  pod.name = "kube-scheduler";
  pod.image = kubernetes_image(c.cluster, pod.name);
  pod.command = command_line(pod.name, std::move(defaults), component.extra_args);
  pod.volumes =
      merged_volumes({{"kubeconfig", conf, conf, "FileOrCreate"}}, component.extra_volumes);
  pod.env = merged_env(around.proxies, component.extra_envs);
  pod.cpu = "100m";
  pod.probe_port = ports::scheduler;
  pod.probe_host =
      probe_address(last_value(component.extra_args, "bind-address").value_or("127.0.0.1"));
  pod.names_probe_port = does(c.cluster.kubernetes_version, Trait::named_probe_ports);
  const bool has_readiness =
      does(c.cluster.kubernetes_version, Trait::scheduler_has_readiness_probe);
  pod.live_path = pod.startup_path = has_readiness ? "/livez" : "/healthz";
  if (has_readiness) pod.ready_path = "/readyz";
  pod.startup_failures = startup_failures(c.init.timeouts.control_plane_component_health_check);
  return pod;
}

}  // namespace kcluster
