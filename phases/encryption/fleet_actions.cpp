#include "base/json_in.h"
#include "machines/executor/action_run.h"
#include "phases/encryption/plan/fleet.h"

namespace kcluster {
namespace {

Json encryption_now(ActionRun& run) {
  return run.remote().query(node_command::encryption_status()).at("encryption");
}

}  // namespace

/// A single control plane rotates its key in one turn, which only the key's name shows.
void ChangeEncryption::run(ActionRun& run) const {
  if (change == "rotate" && run.survey.performed.empty()) run.before = encryption_now(run);
  RunsCommand::run(run);
  while (finishes && value_in(run.output, "/encryption/finished") != true) {
    const auto next = string_in(run.output, "/encryption/nodes/0");
    require_listed(next, run.file);
    run.output = run.members.fleet.at(next).step(run.action.summary, command);
  }
}

NotYet ChangeEncryption::missing(ActionRun& run) const {
  const auto now = encryption_now(run);
  if (value_in(run.output, "/encryption/finished") != true)
    return unless(string_in(now, "/change") == change, "the cluster has no such change under way");
  if (now.contains("change")) return "the change is still under way";
  if (run.before.is_object() && !run.before.contains("change") &&
      run.before.at("providers") == now.at("providers"))
    return "its API server still has the old key";
  const bool is_enabled = value_in(now, "/enabled") == true;
  return unless(is_enabled == (change != "disable"),
                is_enabled ? "Secrets are still encrypted" : "Secrets are not encrypted");
}

}  // namespace kcluster
