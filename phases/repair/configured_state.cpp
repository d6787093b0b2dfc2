#include "phases/repair/configured_state.h"

#include "base/attempt.h"
#include "host/memory_files.h"
#include "kubernetes/paths.h"
#include "manifest/addons.h"
#include "manifest/static_pod.h"
#include "node/etcd/identity.h"
#include "observe/examine_parts.h"
#include "observe/surroundings.h"
#include "observe/tracked_objects.h"
#include "phases/init/inherit.h"
#include "phases/init/prepare.h"
#include "phases/reconfigure/find_drift.h"

namespace kcluster {
namespace {

Prepared prepare_running_cluster(const std::string& phase, Files& files, Ports& ports) {
  Ports quiet{files,     ports.system,      ports.clock, ports.report, ports.http,
              ports.cri, ports.environment, {},          ports.etcd};
  const auto config =
      required(inherited_configuration(phase, quiet), "this node has never run as a control plane");
  return prepare_init({config, {}, true}, {}, Scope::part, quiet, phase);
}

/// Some settings are read from the manifests, where the typo may be.
void hide_suspect_manifests(const Examination& seen, MemoryFiles& files) {
  const auto troubled = seen.troubled();
  const bool server_tells_of_etcd = uses_external_etcd(files);
  for (const auto& each : seen.manifests) {
    const bool is_suspect = each.component == "kube-apiserver" && !server_tells_of_etcd &&
                            !troubled.contains("etcd") &&
                            (troubled.contains(each.component) || !each.probe_fault.empty());
    if (is_suspect || !each.fault.empty()) files.remove(each.path);
  }
}

void add_objects(const Prepared& prepared, const Examination& seen, const Ports& ports,
                 std::map<std::string, std::string>& texts) {
  // Its own ConfigMap is the only place where kube-proxy's settings are stored.
  auto defaults = prepared.settled;
  defaults.proxy = Config().proxy;
  const auto around = observe_surroundings(defaults, ports.files, ports.system, {});
  const auto& live = seen.api.workloads.objects;
  for (const auto& objects :
       {coredns_objects(prepared.plan.coredns), proxy_objects(plan_proxy(defaults, around))})
    for (const auto& object : objects)
      if (const auto name = tracked_name(object); live.contains(name))
        texts[name] = with_configured_settings(live.at(name), object);
}

}  // namespace

std::map<std::string, std::string> configured_texts(const Examination& seen, Ports& ports) {
  std::map<std::string, std::string> texts;
  attempt([&] {
    if (seen.role == Examination::Role::worker) texts = configured_files(std::nullopt, ports);
    if (seen.role != Examination::Role::control_plane) return;
    MemoryFiles trusted(&ports.files);
    hide_suspect_manifests(seen, trusted);
    const auto prepared = prepare_running_cluster("etcd/local", trusted, ports);
    texts = configured_files(prepared.settled, ports);
    // A guess at etcd's data directory would start an empty cluster.
    if (const auto etcd = texts.find(manifest_path("etcd"));
        etcd != texts.end() && !ports.files.look(Path(etcd_data_folder(etcd->second)) / "member"))
      texts.erase(etcd);
    add_objects(prepared, seen, ports, texts);
  });
  return texts;
}

InitPlan plan_of_running_cluster(Ports& ports) {
  return prepare_running_cluster("addon/all", ports.files, ports).plan;
}

}  // namespace kcluster
