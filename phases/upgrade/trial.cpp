#include "phases/upgrade/trial.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/attempt.h"
#include "base/text.h"
#include "kube/pod_command.h"
#include "kubernetes/paths.h"
#include "node/reach.h"
#include "observe/etcd.h"
#include "observe/node.h"
#include "phases/backup/copy/api_server.h"
#include "phases/backup/copy/failures.h"
#include "phases/backup/copy/image_program.h"
#include "phases/backup/copy/memory.h"
#include "phases/backup/drill_backup.h"
#include "phases/upgrade/inspect.h"
#include "phases/upgrade/plan/path.h"
#include "phases/upgrade/pods.h"
#include "plan/pods/mounts.h"

namespace kcluster {
namespace {

struct TrialStep {
  std::string version;
  Json etcd, api_server;  ///< their pods
};

std::vector<TrialStep> trial_steps(const UpgradeRequest& request, const Ports& ports) {
  const auto wishes = read_upgrade_config(request, ports).plan;
  const auto target = wishes.kubernetes_version.value();
  if (!target)
    throw Error("--try needs a version", "kcluster upgrade plan VERSION --try", Exit::usage);
  const auto seen = look_before_upgrade(
      read_kubeconfig(kubeconfig_path(request.kubeconfig, ports), ports.files), ports);
  const auto path = upgrade_path({cluster_version(seen.versions).value_or(*target), {}, {}},
                                 *target, {}, *seen.configuration);
  std::vector<TrialStep> steps;
  for (auto each = path.begin() + (path.size() > 1 ? 1 : 0); each != path.end(); ++each) {
    auto& step =
        steps.emplace_back(TrialStep{each->version.text(), manifest_pod(ports.files, "etcd"), {}});
    for (const auto& pod : upgraded_pods(preview_plan(seen, step.version, {}, ports))) {
      if (pod.component == "etcd" && wishes.etcd_upgrade) step.etcd = pod.pod;
      if (pod.component == "kube-apiserver") step.api_server = pod.pod;
    }
  }
  if (steps.front().etcd.is_null())
    throw Error("this node has no etcd whose next version a trial could start",
                "use a control plane with stacked etcd", Exit::usage);
  return steps;
}

/// Without those that name its addresses, its members or its files.
std::vector<std::string> portable_flags(const Json& etcd) {
  constexpr std::array kLocal{"url",  "file",      "-dir",       "initial-cluster",
                              "name", "cert-auth", "log-outputs"};
  const auto words = pod_command(etcd, "etcd").value_or(std::vector<std::string>());
  std::vector<std::string> flags;
  bool is_local = true;  // the program's name
  for (const auto& word : words) {
    const auto name = word.substr(0, word.find('='));
    if (word.starts_with('-'))
      is_local =
          std::ranges::any_of(kLocal, [&](auto* part) { return name.find(part) != name.npos; });
    if (!is_local) flags.push_back(word);
  }
  return flags;
}

/// It is never kept, so it disappears.
std::unique_ptr<NewFile> take_snapshot(const DrillRoom& room, const Ports& ports) {
  const auto access =
      etcd_access(required(observe_etcd(ports.files), "this node has no etcd"), ports.files);
  auto file = ports.files.create(room.path() / "snapshot.db", {});
  const auto end =
      ports.etcd(access)->snapshot(access.endpoints.front(), [&](const SnapshotPiece& piece) {
        if (file->size() == 0 && ports.files.space(paths::state).free < 3 * piece.total)
          throw Error(
              fmt::format("{} has too little free space for a copy of etcd's data", paths::state),
              "free some disk space there");
        file->append(piece.bytes);
      });
  file->append(end.sha256);
  return file;
}

ObjectsRead try_step(const TrialStep& step, const std::string& socket, const DrillRoom& room,
                     const Ports& ports) {
  copy_image_program(pod_image(step.etcd, "etcd"), "etcd", room.binary(), socket, ports);
  const auto etcd = start_drill_etcd(room.binary(), portable_flags(step.etcd), room, ports);
  ObjectsRead read;
  with_api_server({step.api_server, ports.files, socket, false}, room, *etcd, ports,
                  [&](const Client& api) { read = read_every_object(api); });
  if (!read.unreadable.empty())
    throw CopyFailed("its API server cannot read " + join(read.unreadable, "; "));
  if (!read.timed_out.empty())
    throw CopyIsSlow("the copy was too slow to read " + join(read.timed_out, "; "),
                     "run the command again when this node is less busy");
  return read;
}

void pull_trial_images(const std::vector<TrialStep>& steps, Cri& runtime) {
  require_readable_images(runtime);
  for (const auto& step : steps)
    for (const auto& image :
         {pod_image(step.etcd, "etcd"), pod_image(step.api_server, "kube-apiserver")})
      if (!runtime.has_image(image)) runtime.pull(image);
}

void add_trial_step(const std::string& version, const ObjectsRead& read, Result& result) {
  result.value.push_back(
      {{"version", version}, {"objectsRead", read.objects}, {"notChecked", read.not_checked}});
  result.words += fmt::format("on a copy, {} has started and read {} objects of {} kinds\n",
                              version, read.objects, read.kinds);
  for (const auto& each : read.not_checked) result.words += "  not checked: " + each + "\n";
}

/// `started` is set to each version as its turn comes.
Result run_trial(const std::vector<TrialStep>& steps, std::string& started, const Ports& ports,
                 const std::stop_token& stop) {
  require_memory_for_copy(ports.files);
  const auto socket = kubelet_socket(ports.files);
  pull_trial_images(steps, *ports.cri(socket));
  Result result{"trial", Json::array(), ""};
  DrillPlan plan{.name = "the present data", .work_folder = paths::state, .cri_sockets = {socket}};
  plan.use_data = [&](const DrillRoom& room) {
    for (const auto& step : steps) {
      started = step.version;
      add_trial_step(step.version, try_step(step, socket, room, ports), result);
    }
    started.clear();
  };
  DrillRoom room(plan.work_folder, ports);
  const auto snapshot = take_snapshot(room, ports);
  require_drill_passed(drill(plan, *snapshot, room, ports, told_advance("trial", ports.tell, stop)),
                       plan.name);
  return result;
}

}  // namespace

Result try_upgrade_on_copy(const UpgradeRequest& request, const Ports& ports,
                           const std::stop_token& stop) {
  const auto steps = trial_steps(request, ports);
  std::string started;
  try {
    return run_trial(steps, started, ports, stop);
  } catch (const Interrupted&) {
    throw;
  } catch (const Error& error) {
    if (!started.empty() && dynamic_cast<const CopyFailed*>(&error) != nullptr)
      throw Error(started + " has failed on a copy of this cluster: " + error.what(),
                  "the cluster itself is unchanged; correct that before you upgrade",
                  Exit::preflight);
    Error untried(fmt::format("could not try {}, which says nothing about that version: {}",
                              started.empty() ? steps.back().version : started, error.what()),
                  error.remedy);
    untried.findings = error.findings;
    throw untried;
  }
}

}  // namespace kcluster
