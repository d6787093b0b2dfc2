#include "machines/executor/action_run.h"
#include "phases/setup/plan/fleet.h"
#include "phases/setup/send_file_sets.h"
#include "plan/machines/runtime.h"
#include "plan/machines/setup.h"

namespace kcluster {

void SendProgram::run(ActionRun& run) const {
  run.remote().install_kcluster(run.machine().facts->program);
}

void InstallPackages::run(ActionRun& run) const {
  SendProgram().run(run);
  auto file = with_version(run.file, version);
  file.config.kubelet.merge_patch(run.machine().spec.kubelet);  // it may keep its swap
  auto& remote = run.remote();
  for (const auto& package : packages) {
    remote.step_of_program("install " + package, setup_command(file, package, kAgentCache));
    if (const auto oldest = oldest_containerd(file); oldest && package == "containerd")
      remote.step_of_program("upgrade containerd",
                             RuntimeUpgrade{package, *oldest, ""}.command(kAgentCache));
  }
}

void WriteFiles::run(ActionRun& run) const {
  send_file_set(set, run.file, run.machine(), run.remote());
}

void LoadBundle::run(ActionRun& run) const {
  const std::string path = Path(kAgentCache) / "bundle.tar";
  const auto bundle = run.members.here.files.open(run.file.bundle);
  if (!bundle) throw Error(run.file.bundle + " no longer exists");
  run.remote().upload(*bundle, path);
  run.step(node_command::load_bundle(path, run.file));
  run.remote().remove({path});
}

void PullImages::run(ActionRun& run) const {
  try {
    run.step(node_command::pull_images(images, run.file, run.machine().spec));
  } catch (const Unreachable&) {
    throw;
  } catch (const Interrupted&) {
    throw;
  } catch (Error& error) {
    if (!is_required) return run.warn(error.what());
    error.remedy += (error.remedy.empty() ? "" : "; ") +
                    std::string("intermediateVersions in the file chooses other patch releases");
    throw;
  }
}

}  // namespace kcluster
