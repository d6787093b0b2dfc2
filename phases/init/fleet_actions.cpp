#include "machines/executor/action_run.h"
#include "manifest/static_pod.h"
#include "phases/backup/plan/fleet.h"
#include "phases/backup/timer_backup.h"
#include "phases/init/agent_calls.h"
#include "phases/init/plan/fleet.h"
#include "phases/init/upload_certs.h"
#include "plan/cluster.h"
#include "plan/machines/firewall.h"

namespace kcluster {
namespace {

std::string cluster_ca(Remote& remote, const MachinesFile& file) {
  return remote.read(Path(file.config.cluster.certificates_dir) / "ca.crt");
}

}  // namespace

void CreateCas::run(ActionRun& run) const {
  for (const auto* phase :
       {"certs ca", "certs front-proxy-ca", "certs etcd-ca", "certs sa", "encryption"})
    run.remote().run(node_command::init_phase(phase, run.file, run.machine().spec));
}

NotYet CreateCas::missing(ActionRun& run) const {
  std::vector<std::string> names{"ca.crt", "front-proxy-ca.crt", "sa.pub"};
  if (!run.file.config.cluster.external_etcd) names.emplace_back("etcd/ca.crt");
  for (const auto& name : names)
    if (const auto path = Path(run.file.config.cluster.certificates_dir) / name;
        !run.remote().has(path))
      return path.string() + " does not exist";
  return std::nullopt;
}

void ReceiveCas::run(ActionRun& run) const {
  const auto files = plan_upload_certs(run.file.config).files;
  const std::string key(make_certificate_key().reveal());
  const auto encrypted = run.members.control_plane().call(agent::export_cas, {files, key});
  run.remote().call(agent::import_cas, {files, key, encrypted});
}

NotYet ReceiveCas::missing(ActionRun& run) const {
  return unless(
      cluster_ca(run.remote(), run.file) == cluster_ca(run.members.control_plane(), run.file),
      "it does not have the cluster's CA");
}

void InitControlPlane::run(ActionRun& run) const {
  // If this run is interrupted, the next one finds a running cluster, which gets no defaults.
  if (uses_own_backups(run.file)) request_backup(run.remote());
  run.step(node_command::init(run.file, run.machine().spec, run.survey.initial_control_planes,
                              firewall_choice_for_init(run.file, run.survey)));
}

/// The others that start with the first only become nodes when they join.
NotYet InitControlPlane::missing(ActionRun& run) const {
  if (run.action.machine != run.survey.leader)
    return unless(run.remote().has(manifest_path("etcd")), "it has no etcd");
  if (!run.machine_now().is_member()) return "its init has not finished";
  return unless(!run.node().is_null(), "the cluster does not have its Node");
}

NotYet RemoveEtcdMember::missing(ActionRun& run) const {
  return unless(!run.members.has_etcd_member(member), "etcd still has that member");
}

}  // namespace kcluster
