#include <fmt/format.h>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "kubernetes/versions.h"
#include "observe/node.h"
#include "phases/upgrade/control_plane.h"
#include "phases/upgrade/rollback_data.h"
#include "phases/upgrade/workflow.h"
#include "workflow/transact.h"

namespace kcluster {
namespace {

using State = BegunUpgrade::State;

BegunUpgrade undoable(const Files& files) {
  const auto begun = read_upgrade(files);
  if (begun && begun->state != State::undone) return *begun;
  throw Error(begun ? "the last upgrade of this node was already rolled back"
                    : "no upgrade was started on this node",
              "see `kcluster upgrade status`", Exit::usage);
}

/// A kubelet may be older than its API server, never newer (the version skew policy).
void refuse_newer_kubelets(const BegunUpgrade& begun, const UpgradePlan& plan, Ports& ports) {
  const auto nodes = attempt([&] {
    return ports.http(strongest_endpoint(plan.api, ports.files))->get("/api/v1/nodes").body;
  });
  const auto old = Version::parse(begun.spec.from);
  const auto list = nodes ? parse_json(*nodes) : Json();
  for (const auto& node : list_in(list, "/items")) {
    const auto version = string_in(node, "/status/nodeInfo/kubeletVersion");
    const auto kubelet = Version::parse(version);
    if (!kubelet || !old || kubelet->minor <= old->minor) continue;
    const auto name = string_in(node, "/metadata/name");
    throw Error(
        fmt::format("the kubelet of {} is {}, which is newer than {}", name, version,
                    begun.spec.from),
        fmt::format("install the kubelet {} there and restart it, then roll back", begun.spec.from),
        Exit::usage);
  }
}

void refuse_if_invalidated(const std::string& id, Runner& runner) {
  const auto command = upgrade_rollback_blocker(id, runner);
  if (command.empty()) return;
  throw Error("`" + command +
                  "` has run since the upgrade, so the certificates saved before it no longer work",
              "stay on this version; `kcluster doctor` helps with what is wrong", Exit::usage);
}

/// The kubelet may have deleted them since. A runtime that does not respond stops no rollback.
void provide_previous_images(Ports& ports) {
  const auto runtime = attempt([&] { return ports.cri(kubelet_socket(ports.files)); });
  for (const auto& image : runtime ? rollback_images(ports.files) : std::vector<std::string>()) {
    if (attempt([&] { return (*runtime)->has_image(image); }).value != false) continue;
    if (const auto pulled = attempt([&] { (*runtime)->pull(image); }); !pulled)
      throw Error(fmt::format("the previous version needs {}, which this node no longer has and "
                              "cannot pull: {}; nothing was changed", image, pulled.why),
                  "make its registry reachable; or load the upgrade's bundle here with `kcluster "
                  "bundle load FILE`", Exit::preflight);
  }
}

std::string question(const BegunUpgrade& begun, const UpgradePlan& plan, const RollbackData* data) {
  const auto text =
      fmt::format("Roll back {} from {} to {}?", plan.node, begun.spec.to, begun.spec.from);
  if (!data) return text + " etcd keeps its current data.";
  return fmt::format("etcd will be restored from {}.\n{}{} The current data is kept aside.",
                     data->file(), lost_result(data->lost()).words, text);
}

Result result_of(const BegunUpgrade& begun, const UpgradePlan& plan) {
  return {"rolledBack",
          {{"node", plan.node},
           {"from", begun.spec.to},
           {"to", begun.spec.from},
           {"backup", begun.backup}},
          fmt::format("{} runs {} again; the data from before the upgrade is in {}\n", plan.node,
                      begun.spec.from, begun.backup.empty() ? "no backup" : begun.backup)};
}

void restore_saved_data(RollbackData& data, const Tell& sink) {
  const auto remedy =
      "the old version runs again with the current data; to restore the previous data: kcluster "
      "etcd restore " +
      data.file();
  transact([&] { data.restore(); }, [&] { tell(sink, {Event::Kind::warning, "etcd", remedy}); });
}

}  // namespace

/// Released versions recorded this in a file of its own, not in the history.
std::string upgrade_rollback_blocker(const std::string& id, Runner& runner) {
  const auto text = runner.observed().files.read(Path(paths::upgrade) / "superseded.json");
  const auto note = parse_json(text.value_or(""));
  return string_in(note, "/id") == id ? string_in(note, "/by") : runner.rollback_blocker(id);
}

void roll_back_upgrade(bool restore_data, const Confirm& confirm, Runner& runner) {
  auto& ports = runner.ports();
  undoable(ports.files);  // do not wait for the lock if there is nothing to roll back
  runner.begin_transaction(Operation::upgrade);
  const auto begun = undoable(ports.files);
  refuse_if_invalidated(begun.spec.id, runner);
  const auto plan = plan_of(begun, ports);
  refuse_newer_kubelets(begun, plan, ports);
  provide_previous_images(ports);
  const auto data = restore_data ? std::make_unique<RollbackData>(begun, runner) : nullptr;
  confirm(question(begun, plan, data.get()));
  roll_back_control_plane(begun, plan, runner);
  ports.report.results.push_back(result_of(begun, plan));
  if (!data) return;
  ports.report.results.push_back(lost_result(data->lost()));
  restore_saved_data(*data, ports.tell);
}

}  // namespace kcluster
