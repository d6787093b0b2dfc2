#include "machines/executor/action_run.h"
#include "machines/features/init/plan/fleet.h"
#include "phases/init/upload_certs.h"
#include "plan/cluster.h"

namespace kcluster {

void CreateCas::run(ActionRun& run) const {
  for (const auto* phase :
       {"certs ca", "certs front-proxy-ca", "certs etcd-ca", "certs sa", "encryption"})
    run.remote().run(node_command::init_phase(phase, run.file, run.machine().spec));
}

void ReceiveCas::run(ActionRun& run) const {
  const auto files = plan_upload_certs(run.file.config).files;
  const auto key = make_certificate_key();
  run.remote().import_cas(files, key, run.members.control_plane().export_cas(files, key));
}

void InitControlPlane::run(ActionRun& run) const {
  run.step(node_command::init(run.file, run.machine().spec, run.survey.initial_control_planes));
}

}  // namespace kcluster
