#include "phases/backup/changes/keeper.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "kube/pod_command.h"
#include "kubernetes/image_name.h"
#include "kubernetes/paths.h"
#include "kubernetes/versions.h"
#include "node/reach.h"
#include "phases/backup/backup_room.h"
#include "pki/digest.h"
#include "plan/pods/mounts.h"
#include "status/backup_timer.h"
#include "workflow/node_lock.h"

namespace kcluster {
namespace {

/// A file that is younger comes from the control plane whose turn it is.
constexpr Seconds kFreshChanges{30};
/// A backup for a gap is as heavy as the daily one. If some have been in vain, the next ones wait.
constexpr int kQuickAttempts = 3;
constexpr std::chrono::minutes kBetweenAttempts{15};

/// Of what the data needs and a backup's files hold: the API server's version, the CAs, the key of
/// the tokens and the keys of the Secrets. Throws Error while somebody has broken one of them, so
/// that no such state becomes the newest backup.
std::string digest_of_keys(const Files& files) {
  constexpr const char* kServer = "kube-apiserver";
  const auto pod = manifest_pod(files, kServer);
  const auto command = required(pod_command(pod, kServer), "there is no API server");
  Sha256 digest;
  digest.add(required(Version::parse(image_tag(pod_image(pod, kServer))), "no version").text());
  for (const auto* flag : {"client-ca-file", "requestheader-client-ca-file", "etcd-cafile",
                           "service-account-key-file", "encryption-provider-config"})
    if (const auto path = flag_value(command, flag))
      digest.add(required(files.read(host_path(pod, kServer, *path)), *path + " is missing"));
  return hex(digest.finish());
}

/// "": nothing is changing this node, or backing it up.
std::string work_under_way(Ports& ports) {
  const auto service = std::string(etcd_backup_timer) + ".service";
  const auto state = attempt([&] { return ports.system.ask({"systemctl", "is-active", service}); });
  if (state && state->out.starts_with("activating")) return "the scheduled backup is running";
  return attempt([&] {
           await_fleet_run(ports, Millis(0));
           hold_node(ports, Millis(0));
         })
      .why;
}

}  // namespace

ChangeKeeper::ChangeKeeper(const BackupRequest& request, const Etcd& etcd, const SealSource* seal,
                           Runner& runner)
    : request_(request),
      etcd_(etcd),
      seal_(seal),
      ports_(runner.observed()),
      backups_(request.place, request.store, runner),
      note_(saved_changes(ports_.files).value_or(SavedChanges())),
      keys_(attempt([&] { return digest_of_keys(ports_.files); }).value.value_or("")) {}

std::string ChangeKeeper::lineage_of(const EtcdNow& now) const {
  const auto key = request_.encrypt ? ports_.files.read(absolute(request_.key_file)) : std::nullopt;
  return short_cluster_id(hex(sha256(now.history + key.value_or(""))));
}

std::optional<ChangeChain> ChangeKeeper::newest_chain(const std::string& lineage) const {
  std::optional<ChangeChain> newest;
  for (const auto& backup : backups_.list()) {  // the oldest first
    auto chain = changes_.chain_of(backup.name);
    if (backup.verified && !chain.files.empty() && chain.files.front().lineage == lineage)
      newest = std::move(chain);
  }
  return newest;
}

void ChangeKeeper::note_saved(const StoredChanges& file) {
  note_ = {.place = backups_.location(),
           .reached = file.time,
           .lineage = file.lineage,
           .keys = keys_.empty() ? note_.keys : keys_};
  note_saved_changes(note_, ports_.files);
  ports_.report.results.push_back(
      {"changes",
       {{"backup", backups_.location(file.backup)},
        {"revision", file.to},
        {"time", rfc3339(file.time)}},
       fmt::format("the changes since {} are saved up to {} (revision {})\n", file.backup,
                   rfc3339(file.time), file.to)});
}

void ChangeKeeper::append(const StoredChanges& last, const EtcdNow& now) {
  TemporaryFile staging(temporary_directory(ports_));
  const auto file = stage_changes(last, now, seal_, staging);
  if (is_own_backup_directory(backups_.location())) {
    auto all = changes_.backups_with_changes();
    const auto own = std::ranges::find(all, last.backup, &StoredBackup::name);
    const auto cluster = own == all.end() ? "" : own->position.cluster;
    all.erase(own == all.end() ? own : own + 1,
              all.end());  // so that this one counts as the newest
    remove_for_room(backups_in_the_way_of_changes(all, cluster, staging.size(),
                                                  ports_.files.space(paths::own_backups)),
                    backups_, ports_.tell);
    changes_.list_again();
  }
  changes_.put(file, staging);
  note_saved(file);
}

void ChangeKeeper::begin(const std::string& backup, std::int64_t revision, bool follows_gap) {
  const auto now = etcd_now(etcd_, ports_.clock);
  append({.backup = backup,
          .lineage = lineage_of(now),
          .to = revision,
          .time = parse_backup_name(backup).value().taken,
          .follows_gap = follows_gap},
         now);
}

void ChangeKeeper::save() {
  // The store first, so that no file in it can be newer than etcd's revision.
  backups_.list();
  changes_.chains();
  const auto now = etcd_now(etcd_, ports_.clock);
  const auto lineage = lineage_of(now);
  if (!note_.lineage.empty() && note_.lineage != lineage) remove_undone_backups(now);
  const auto chain = newest_chain(lineage);
  if (!chain)
    throw ChangesEnded("there is no backup since the last restore, or with the present key");
  if (chain->has_gap()) throw ChangesEnded("a file of changes is missing");
  // All control planes change their keys and version, and one backup serves them all.
  const auto taken = parse_backup_name(chain->files.front().backup).value().taken;
  const bool has_new_backup = note_.reached && taken > *note_.reached;
  if (!keys_.empty() && !note_.keys.empty() && keys_ != note_.keys && !has_new_backup)
    throw ChangesEnded("the control plane's keys or version have changed since the last backup");
  const auto last = *chain->end();
  const bool is_from_another = last.time != note_.reached && last.to <= now.revision &&
                               last.time <= now.time && now.time - last.time < kFreshChanges;
  if (is_from_another) return note_saved(last);
  append(last, now);
  if (const auto tidied = attempt([&] { tidy(now.time); }); !tidied)
    tell(ports_.tell, {Event::Kind::warning, "", "older changes stay as they are: " + tidied.why});
}

/// A lifecycle rule, a user or an older kcluster may have removed a backup without its changes.
void ChangeKeeper::tidy(Time now) {
  const auto backups = backups_.list();
  for (const auto& [backup, chain] : std::map(changes_.chains())) {
    if (std::ranges::count(backups, backup, &StoredBackup::name) > 0)
      join_old_changes(backup, now, changes_, temporary_directory(ports_), ports_.tell);
    else if (now - chain.files.back().time > std::chrono::days(1))
      changes_.remove_chain(backup);
  }
}

/// This node has seen a restore, and now its undoing. The backups that only the restore has caused
/// have higher revisions than the living cluster, and would count as newer than all that follow.
void ChangeKeeper::remove_undone_backups(const EtcdNow& now) {
  const auto earlier = newest_chain(lineage_of(now));
  if (!earlier || earlier->end()->to > now.revision) return;
  for (const auto& backup : backups_.list()) {
    const auto chain = changes_.chain_of(backup.name);
    if (!chain.follows_gap() || chain.files.front().lineage != note_.lineage ||
        chain.files.front().from <= now.revision)
      continue;
    backups_.remove(backup);
    changes_.remove_chain(backup.name);
    tell(ports_.tell, {Event::Kind::notice, backups_.location(backup.name),
                       "removed, because its restore was undone"});
  }
}

std::string ChangeKeeper::prepare_backup(const std::string& cluster) {
  const auto now = etcd_now(etcd_, ports_.clock);
  const auto backups = backups_.list();
  const auto is_of_other_cluster = [&](const StoredBackup& each) {
    return !each.position.cluster.empty() && each.position.cluster != cluster;
  };
  if (!backups.empty() && is_of_other_cluster(backups.back()))
    throw Error(backups_.location(backups.back().name) +
                    " is from another cluster, or etcd has lost its data and started empty",
                fmt::format("see `kcluster doctor`; if this data is right: systemctl start {}",
                            etcd_backup_timer));
  auto busy = work_under_way(ports_);
  if (keys_.empty() && !note_.keys.empty())
    busy = "the API server's manifest, or a key that it names, cannot be read";
  else if (!busy.empty())
    note_.postponed = now.time;
  if (busy.empty() && note_.attempts >= kQuickAttempts &&
      now.time < note_.attempted + kBetweenAttempts)
    throw Error(
        fmt::format("the backup of {} has not begun the changes again; the next attempt is "
                    "at {}",
                    rfc3339(note_.attempted), rfc3339(note_.attempted + kBetweenAttempts)));
  if (busy.empty()) {
    ++note_.attempts;
    note_.attempted = now.time;
  }
  note_saved_changes(note_, ports_.files);
  return busy;
}

}  // namespace kcluster
