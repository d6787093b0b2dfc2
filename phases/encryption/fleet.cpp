#include "phases/encryption/fleet.h"

#include <fmt/format.h>

#include "base/json_in.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/names.h"
#include "node/cluster_objects.h"
#include "phases/encryption/plan/fleet.h"
#include "plan/encryption.h"
#include "plan/pods/args.h"

namespace kcluster {
namespace {

/// Those that etcd has in another form than the API servers write now.
std::int64_t stale_secrets(const Json& encryption) {
  const auto written = value_in(encryption, "/enabled") == true
                           ? value_in(encryption, "/providers/0")
                           : Json{{"provider", "identity"}};
  std::int64_t count = 0;
  for (const auto& stored : list_in(encryption, "/stored"))
    if (string_in(stored, "/provider") != string_in(written, "/provider") ||
        string_in(stored, "/key") != string_in(written, "/key"))
      count += stored.value("secrets", 0LL);
  return count;
}

std::vector<DueStep> due_turns(const std::string& change, Members& now) {
  const auto status = now.control_plane().query(node_command::encryption_status());
  const auto& encryption = value_in(status, "/encryption");
  const auto summary = change + " the encryption";
  if (encryption.contains("change"))
    return {{now.survey.leader, summary, "the change is still under way"}};
  std::vector<DueStep> due;
  for (const auto& server : list_in(encryption, "/controlPlanes")) {
    const auto node = string_in(server, "/node"), state = string_in(server, "/state");
    if (state == "silent")
      throw Silence("the API server of " + node +
                    " does not respond: " + string_in(server, "/why"));
    if (state != (change == "disable" ? "none" : "same"))
      due.push_back({node, summary,
                     state == "none" ? "its API server does not encrypt Secrets"
                                     : "its API server has another encryption configuration"});
  }
  if (const auto stale = stale_secrets(encryption); stale > 0)
    due.push_back({now.survey.leader, "rewrite the Secrets",
                   fmt::format("etcd still has {} in an earlier form", stale)});
  return due;
}

}  // namespace

void change_cluster_encryption(const std::string& change, const std::string& provider,
                               Executor& executor, Members& members) {
  const auto plan = [&](const Survey& survey) {
    return plan_encryption(members.file, survey, change, provider);
  };
  const PlansAgain closing{"the encryption is not as you asked for everywhere",
                           std::bind_front(due_turns, change)};
  executor.run({plan, closing}, members);
}

std::string due_encryption_change(const MachinesFile& file, const ClusterConfiguration& stored,
                                  const Client& api) {
  if (!file.encrypts_secrets) return {};
  std::string change = *file.encrypts_secrets ? "enable" : "disable";
  if (const auto open = api.get(system_config_map(names::encryption)))
    return string_in(*open, "/data/change") == change ? change : "";
  if (!*file.encrypts_secrets) return secrets_are_encrypted(stored) ? change : "";
  const bool is_encrypted = file.names_encryption() ||
                            last_value(stored.api_server.extra_args, flag_names::encryption_config);
  return is_encrypted ? "" : change;
}

}  // namespace kcluster
