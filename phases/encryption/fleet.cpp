#include "phases/encryption/fleet.h"

#include <fmt/format.h>

#include "base/json_in.h"
#include "phases/encryption/plan/fleet.h"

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

}  // namespace kcluster
