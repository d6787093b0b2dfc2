#include "machines/executor/action_run.h"
#include "phases/init/agent_calls.h"
#include "phases/init/plan/fleet.h"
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
  agent::import_cas(run.remote(), files, key,
                    agent::export_cas(run.members.control_plane(), files, key));
}

void InitControlPlane::run(ActionRun& run) const {
  run.step(node_command::init(run.file, run.machine().spec, run.survey.initial_control_planes));
}

}  // namespace kcluster
