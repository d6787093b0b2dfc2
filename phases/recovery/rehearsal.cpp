#include "phases/recovery/rehearsal.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "host/await.h"
#include "phases/restore/agent_calls.h"
#include "report/columns.h"

namespace kcluster {
namespace {

/// They describe what runs right now, so the copy has its own.
constexpr std::string_view kTransientKinds[] = {"events",
                                                "leases",
                                                "masterleases",
                                                "peerserverleases",
                                                "pods",
                                                "endpointslices",
                                                "services/endpoints",
                                                "minions",
                                                "csinodes",
                                                "certificatesigningrequests"};

/// "/registry/services/specs/" is "services".
std::string kind_of_prefix(const std::string& prefix) {
  const auto begin = std::min(prefix.find('/', 1), prefix.size() - 1) + 1;
  const auto kind = prefix.substr(begin, prefix.size() - begin - 1);
  return kind == "services/specs" ? "services" : kind;
}

Result objects_that_came_back(Remote& leader) {
  const auto backup = leader.call(agent::restored_objects);
  const auto copy = leader.call(agent::etcd_data);
  if (!copy) throw Error("the copy's etcd does not respond", "there: kcluster doctor");
  Rows rows{{"KIND", "IN THE BACKUP", "IN THE COPY"}};
  auto objects = Json::object();
  for (const auto& [prefix, count] : backup) {
    const auto kind = kind_of_prefix(prefix);
    if (std::ranges::count(kTransientKinds, kind) > 0) continue;
    const auto now = copy->objects.contains(prefix) ? copy->objects.at(prefix) : 0;
    objects[kind] = {{"inBackup", count}, {"inCopy", now}};
    rows.push_back({kind, std::to_string(count), std::to_string(now)});
  }
  return {"objects", objects, columns(rows)};
}

}  // namespace

Result rehearsal_result(const ClusterRecovery& recovery, Members& members) {
  const auto& file = members.file;
  const auto took = std::chrono::floor<Seconds>(members.here.clock.now().time_since_epoch()) -
                    Seconds(recovery.began);
  const auto objects = objects_that_came_back(members.control_plane());
  std::size_t secrets = 0;
  members.api().for_each("/api/v1/secrets", [&](const Json&) { ++secrets; });
  auto words = objects.words;
  words += fmt::format("\nthe recovery took {}; the copy's API server reads all {} Secrets\n",
                       in_words(took), secrets);
  words += file.holds_workloads
               ? "no workload was started; to try them, remove the copy and add --start-workloads\n"
               : "the workloads were started, with the original's credentials\n";
  words += "the copy has the cluster's keys and Secrets; to remove it: " + file.command("reset");
  return {"rehearsal",
          {{"seconds", took.count()},
           {"objects", objects.value},
           {"secretsRead", secrets},
           {"workloadsStarted", !file.holds_workloads}},
          words + "\n"};
}

}  // namespace kcluster
