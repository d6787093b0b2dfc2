#include "phases/restore/loss.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/text.h"
#include "host/memory_stream.h"
#include "host/rfc3339.h"
#include "kubernetes/paths.h"
#include "machines/transport/remote.h"
#include "phases/backup/backup_histories.h"
#include "phases/backup/backup_store.h"
#include "phases/backup/control_plane_backups.h"
#include "phases/restore/agent_calls.h"
#include "plan/machines/recovery.h"

namespace kcluster {
namespace {

/// A member that was down for a while has missed the last writes. False unless all of them tell.
bool is_backup_newer(const MachinesFile& file, const Survey& survey, Fleet& fleet, Runner& runner) {
  if (!file.backup || file.backup->destination.empty()) return false;
  const auto newer = attempt([&] {
    std::int64_t revision = 0;
    for (const auto& name : surviving_control_planes(survey))
      revision = std::max(revision, fleet.at(name).call(agent::etcd_revision));
    const BackupHistories histories(
        BackupStore(file.backup->destination, file.backup->store, runner).list());
    return !histories.all().empty() && histories.all().back().revision() > revision;
  });
  return newer && *newer;
}

bool runs_member(const SeenMachine& machine, const std::string& member) {
  return machine.spec.control_plane && machine.is_member() &&
         machine.facts->etcd_member.starts_with(member + "=");
}

bool is_listed_member(const std::string& member, const Survey& survey) {
  return std::ranges::any_of(survey.machines, [&](const SeenMachine& each) {
    return each.spec.name == member || runs_member(each, member);
  });
}

}  // namespace

std::vector<std::string> unresponsive_members(const KnownMembers& known) {
  auto names = known.all;
  for (const auto& name : known.responding) std::erase(names, name);
  return names;
}

KnownMembers members_known_to(const std::string& control_plane, const Survey& survey, Fleet& fleet,
                              const std::vector<std::string>& destroyed) {
  auto known = fleet.at(control_plane).call(agent::etcd_members);
  // If it responds and no quorum was seen, it has no leader: etcd has given up on the others.
  const bool can_judge = std::ranges::any_of(known.responding, [&](const std::string& member) {
    return runs_member(survey.machine(control_plane), member);
  });
  std::erase_if(known.late, [&](const std::string& member) {
    if (!is_listed_member(member, survey))
      return can_judge || std::ranges::count(destroyed, member) > 0;
    return std::ranges::none_of(survey.machines,
                                [&](const SeenMachine& each) { return runs_member(each, member); });
  });
  return known;
}

Finding unchecked_quorum_in(const MachinesFile& file, const Survey& survey,
                            const KnownMembers& known) {
  auto finding = unchecked_quorum(known);
  auto unlisted = known.late;
  std::erase_if(unlisted, [&](const std::string& each) { return is_listed_member(each, survey); });
  if (!unlisted.empty())
    finding.remedy +=
        "; if those that are not in the file are gone for good: " + file.command("etcd restore") +
        " --from-member --destroyed " + join(unlisted, ",");
  return finding;
}

std::optional<Finding> find_loss(const MachinesFile& file, const Survey& survey, Fleet& fleet,
                                 Runner& runner) {
  for (const auto& machine : survey.machines)  // a refused login, say, is no loss
    if (machine.spec.control_plane && !machine.facts && !fleet.is_unreachable(machine.spec.name))
      return open_recovery_fault(file, survey);
  for (const auto& name : surviving_control_planes(survey))
    if (const auto known = attempt([&] { return members_known_to(name, survey, fleet); });
        known && !file.config.cluster.external_etcd) {
      if (known->may_have_quorum())
        return open_recovery_fault(file, survey)
            .value_or(unchecked_quorum_in(file, survey, *known));
      const bool has_quorum = known->has_quorum;
      return diagnose_loss(file, survey, unresponsive_members(*known), has_quorum,
                           !has_quorum && is_backup_newer(file, survey, fleet, runner));
    }
  return diagnose_loss(file, survey, {}, true);
}

void add_recovery_remedy(Error& error, const MachinesFile& file, const Survey& survey, Fleet& fleet,
                         Runner& runner) {
  if (error.exit != Exit::preflight || !error.remedy.empty() ||
      std::ranges::count(error.findings, kAboutLoss, &Finding::about) > 0)
    return;
  if (const auto loss = find_loss(file, survey, fleet, runner);
      loss && loss->weight == Finding::Weight::error)
    error.remedy = loss->name + ": " + loss->what + "; " + loss->remedy;
}

void warn_of_backups(const MachinesFile& file, const std::string& leader, Fleet& fleet,
                     Runner& runner) {
  if (!file.backup) return;
  const auto& bucket = file.backup->destination;
  const auto store = bucket.empty()
                         ? BackupStore(std::make_shared<ControlPlaneBackups>(file, fleet), runner)
                         : BackupStore(bucket, file.backup->store, runner);
  const auto all = store.list();
  if (all.empty()) return;
  fleet.warn(leader, fmt::format("this creates an empty cluster, but {} has backups, the newest "
                                 "from {}; to bring that cluster back instead: {}",
                                 bucket.empty() ? store.location() : bucket,
                                 rfc3339(all.back().taken), file.command("etcd restore")));
}

void save_recovery(const ClusterRecovery& recovery, Fleet& fleet) {
  for (const auto& name : recovery.machines) {
    auto& remote = fleet.at(name);
    remote.upload(MemoryBytes(recovery_text(recovery)), kRecoveryJournal);
  }
}

void close_recovery(const Survey& survey, bool has_succeeded, Fleet& fleet) {
  auto recovery = last_recovery(survey);
  if (!recovery || recovery->stage != ClusterRecovery::Stage::join) return;
  if (has_succeeded) recovery->stage = ClusterRecovery::Stage::done;
  for (const auto& machine : survey.machines)
    if (machine.facts && (!machine.facts->recovery.empty() ||
                          (recovery->rehearsal != Rehearsal::none && machine.spec.control_plane)))
      fleet.attempt_on(machine.spec.name, [&] {
        auto& remote = fleet.at(machine.spec);
        remote.make_directory(paths::etcd_restore);
        remote.upload(MemoryBytes(recovery_text(*recovery)), kRecoveryJournal);
      });
}

}  // namespace kcluster
