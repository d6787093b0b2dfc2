#include "phases/backup/drill_backup.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "base/error.h"
#include "kube/kubeconfig.h"
#include "kubernetes/paths.h"
#include "node/advance.h"
#include "node/reach.h"
#include "observe/etcd.h"
#include "observe/node.h"
#include "phases/backup/copy/api_server.h"
#include "phases/backup/copy/memory.h"
#include "phases/backup/take_backup.h"

namespace kcluster {
namespace {

Path work_folder(const DrillOptions& options, Files& files) {
  if (options.work_dir.empty()) {
    files.make_dir(paths::state, 0700);
    return paths::state;
  }
  const Path folder = absolute(options.work_dir);
  auto resolved = files.resolved(folder);
  const auto seen = files.look(resolved);
  if (!seen || seen->kind != Stat::Kind::folder)
    throw Error(fmt::format("there is no directory {}", folder.string()),
                "create it, or choose another one with --work-dir", Exit::usage);
  return resolved;
}

DrillPlan plan_of(const DrillOptions& options, const BackupFile& backup, Ports& ports) {
  DrillPlan plan;
  plan.name = backup.name();
  plan.digest = backup.digest();
  plan.work_folder = work_folder(options, ports.files);
  if (!options.binary.empty()) plan.binary = absolute(options.binary);
  if (options.cri_socket.empty())
    plan.cri_sockets = cri_sockets(ports.files);
  else
    plan.cri_sockets = {options.cri_socket};
  return plan;
}

ApiServerCopy api_server_of(const BackupFile& backup, const DrillOptions& options,
                            const Ports& ports) {
  const auto& files = backup.node() != nullptr ? *backup.node()->files() : ports.files;
  return {manifest_pod(files, "kube-apiserver"), files,
          options.cri_socket.empty() ? kubelet_socket(ports.files) : options.cri_socket};
}

/// Moves the kinds that the running cluster cannot read either out of `read.unreadable`.
std::vector<std::string> take_unreadable_in_cluster(ObjectsRead& read, const Ports& ports) {
  std::vector<std::string> shared;
  if (read.unreadable.empty()) return shared;
  attempt([&] {
    const Client api(ports.http(endpoint(read_kubeconfig(paths::admin_conf, ports.files))));
    for (const auto& kind : stored_kinds(api)) {
      const auto sentence = std::ranges::find_if(
          read.unreadable, [&](const auto& each) { return each.starts_with(kind.title() + ": "); });
      // Without the key of its Secrets, a backup is of little use, whatever the cluster can do.
      if (sentence == read.unreadable.end() || !kind.is_custom) continue;
      if (!try_each_object(kind, "", api, [](const Json&) {})) continue;
      shared.push_back(*sentence);
      read.unreadable.erase(sentence);
    }
  });
  return shared;
}

void note_objects_read(const Attempt<ObjectsRead>& read, const DrillOptions& options,
                       const Ports& ports, DrillSeen& seen) {
  seen.read = read.value;
  if (!read) return seen.warnings.push_back("no API server has read the objects: " + read.why);
  auto rest = *read;
  for (const auto& each : take_unreadable_in_cluster(rest, ports))
    seen.warnings.push_back("neither the backup's API server nor the cluster's can read " + each);
  for (const auto& each : rest.not_checked) seen.warnings.push_back("not checked: " + each);
  for (const auto& each : rest.unreadable)
    (options.tolerates_unreadable ? seen.warnings : seen.faults)
        .push_back("the backup's API server cannot read " + each);
  if (!options.tolerates_unreadable) seen.unreadable_kinds = rest.unreadable.size();
}

}  // namespace

void with_copy_of(const BackupFile& backup, const DrillOptions& options, Ports ports,
                  const std::stop_token& stop, const std::function<void(const Client& api)>& work) {
  auto plan = plan_of(options, backup, ports);
  DrillRoom own_room(plan.work_folder, ports);
  require_memory_for_copy(ports.files);  // after a drill has given way
  plan.use = [&](const DrillRoom& room, Program& etcd) {
    with_api_server(api_server_of(backup, options, ports), room, etcd, ports, work);
  };
  require_drill_passed(
      drill(plan, backup.snapshot(), own_room, ports, told_advance("drill", ports.tell, stop)),
      backup.name());
}

DrillSeen drill_opened(const DrillOptions& options, const BackupFile& backup,
                       const std::string& name, Runner& runner) {
  auto& ports = runner.ports();
  auto plan = plan_of(options, backup, ports);
  Attempt<ObjectsRead> read;
  plan.use = [&](const DrillRoom& room, Program& etcd) {
    read = attempt([&] {
      if (backup.node() == nullptr)
        throw Error("a plain snapshot has neither its flags nor its keys");
      ObjectsRead found;
      const auto& quiet = runner.observed();
      with_api_server(api_server_of(backup, options, quiet), room, etcd, quiet,
                      [&](const Client& api) { found = read_every_object(api); });
      return found;
    });
  };
  auto seen =
      drill(plan, backup.snapshot(), ports, told_advance("drill", ports.tell, runner.stop()));
  note_objects_read(read, options, runner.observed(), seen);
  for (const auto& warning : seen.warnings)
    tell(ports.tell, {Event::Kind::warning, "drill", warning});
  if (seen.faults.empty() && ports.files.look(paths::kubelet_conf))
    note_for_status({ports.clock.now(), name, seen.snapshot.contents.revision}, BackupEvent::drill,
                    runner);
  return seen;
}

DrilledBackup drill_backup(const DrillOptions& options, Runner& runner) {
  const BackupFile backup(options.backup, runner,
                          told_advance("drill", runner.ports().tell, runner.stop()));
  auto gaps = backup.gaps(runner.ports().clock.now());
  backup.warn_of_gaps(gaps, runner.ports().tell);
  return {backup.name(), drill_opened(options, backup, backup.name(), runner), std::move(gaps)};
}

std::string drill_verdict(bool has_warnings) {
  return has_warnings ? "etcd's data can be restored; the warnings name what would not come back, "
                        "or was not checked"
                      : "the backup can be restored";
}

void require_drill_passed(const DrillSeen& seen, const std::string& name) {
  if (seen.faults.empty()) return;
  Error error(fmt::format("an etcd restored from {} does not contain the backup's data", name),
              "take another backup from another member, and test that one");
  if (seen.unreadable_kinds == seen.faults.size())
    error = Error(name + " has all of etcd's data, but its API server cannot read every kind",
                  "correct the cause in the cluster, then take another backup and test that one");
  for (const auto& fault : seen.faults)
    error.findings.push_back({Finding::Weight::error, "drill", {}, fault, {}});
  throw error;
}

}  // namespace kcluster
