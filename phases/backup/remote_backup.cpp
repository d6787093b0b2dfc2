#include "phases/backup/remote_backup.h"

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "host/memory_stream.h"
#include "host/stream.h"
#include "machines/executor/action_run.h"
#include "manifest/units.h"
#include "phases/backup/backup_file.h"
#include "phases/backup/drill_backup.h"
#include "pki/age.h"
#include "pki/digest.h"
#include "plan/machines/recovery.h"
#include "report/columns.h"

#include <fmt/format.h>

namespace kcluster {
namespace {

/// The machine verifies the backup; its checksum shows that the same bytes arrived.
Json fetch_backup(Remote& remote, const std::vector<std::string>& flags, const Secret& key,
                  NewFile& file) {
  const auto there = remote.spool() / "backup";
  auto result = remote.query(node_command::take_backup(there, flags, key));
  Sha256 digest;
  remote.download(there, [&](std::string_view piece) { digest.add(piece), file.append(piece); });
  if (!remote.run_program({"sha256sum", there}).out.starts_with(hex(digest.finish())))
    throw Error("the backup was damaged on its way", "run the same command again");
  file.keep();
  return result;
}

/// Its output is what the machine's `etcd backup` has printed.
struct FetchBackup {
  const RemoteBackup* backup = nullptr;
  BackupDestination* destination = nullptr;

  void run(ActionRun& run) const {
    const auto& request = backup->request;
    if (is_s3_url(request.place) && is_rehearsal(run.remote().read(kRecoveryJournal)))
      throw Error("it runs a rehearsal, whose backups do not belong in a bucket",
                  "use the original's file, or name a local directory");
    std::vector<std::string> flags;
    if (request.snapshot_only) flags = {"--snapshot-only"};
    if (request.encrypt) flags = {"--encrypt", backup->key_flag};
    if (request.drill) flags.emplace_back("--drill");
    destination->prepare();
    const auto saved = destination->files().create(destination->file(), {0600, Secrecy::secret});
    run.output = fetch_backup(run.remote(), flags, backup->input, *saved);
  }

  NotYet missing(ActionRun&) const {
    return unless(destination->files().open(destination->file()) != nullptr,
                  "the backup has not arrived");
  }
};

/// Null if that control plane has failed. It takes no lock and needs no facts, because a backup
/// must also work beside another command, and on a node that is damaged.
Json try_to_fetch(const FetchBackup& fetch, const MachineSpec& machine, const MachinesFile& file,
                  Executor& executor) {
  auto& fleet = executor.fleet();
  Members members(file, fleet, executor.runner(),
                  {.machines = {{machine}}, .leader = machine.name});
  const auto connect = [&] {
    auto& remote = fleet.at(machine);
    members.survey.machines.front().facts = attempt([&] { return remote.facts(); }).value;
  };
  if (!fleet.attempt_on(machine.name, connect)) return {};
  const auto plan = [&](const Survey&) {
    return FleetPlan{{step_alone({machine.name, "fetch a backup", fetch})}};
  };
  executor.run({.plan = plan,
                .closing = NoClosingPlan(
                    "a backup changes no machine, and is only due because the user asks for it"),
                .has_own_ending = true,
                .hides_plan = true},
               members);
  return members.survey.performed.empty() ? Json() : members.survey.performed.back().output;
}

}  // namespace

void use_store_of(const MachinesFile& file, std::string& location, S3Options& store) {
  if (!file.backup) return;
  if (location.empty()) location = file.backup->destination;
  for (const auto setting : {&S3Options::endpoint, &S3Options::region, &S3Options::ca_file,
                             &S3Options::credentials_file, &S3Options::profile})
    if ((store.*setting).empty()) store.*setting = file.backup->store.*setting;
}

void use_backup_settings(const MachinesFile& file, BackupChoice& choice, std::string& key_file) {
  if (!file.backup) return;
  use_store_of(file, choice.file, choice.store);
  if (key_file.empty()) key_file = file.backup->key_file;
  if (file.backup->encrypts()) choice.expects_encryption = [] { return true; };
}

std::optional<Secret> private_key_at_hand(const BackupSchedule& backup, const Files& files) {
  auto key =
      attempt([&] { return Secret(required(files.read(backup.key_file), "no such file")); }).value;
  const bool is_locked = key && !backup.public_key.empty() &&
                         (key->reveal().find(" ENCRYPTED ") != std::string::npos ||
                          key->reveal().starts_with(age::magic));
  return is_locked ? std::nullopt : std::move(key);
}

void check_backup_keys(const BackupSchedule& backup, const Files& files) {
  if (!backup.encrypts()) return;
  const auto key = private_key_at_hand(backup, files);
  if (backup.public_key.empty()) {
    if (key && key->size() >= sealed::least_key_bytes && !is_public_key(key->reveal())) return;
    throw Error(fmt::format("backup.keyFile {} is missing, shorter than {} bytes, or a public key",
                            backup.key_file, sealed::least_key_bytes),
                "create one: (umask 077; head -c 32 /dev/urandom > FILE)", Exit::usage);
  }
  const auto source = read_public_key(backup.public_key, files);
  if (key && !opens_files_of(*key, source))
    throw Error(fmt::format("backup.keyFile {} does not belong to backup.publicKey {}, so it could "
                            "restore none of the backups",
                            backup.key_file, backup.public_key),
                "name the right private key, or derive the public key from this one: `openssl pkey "
                "-in KEY -pubout`, or `age-keygen -y KEY`",
                Exit::usage);
}

/// With a public key the nodes never get the private one.
BackupTimerPlan plan_file_backups(const MachinesFile& file, const Ports& here) {
  const auto& backup = file.backup.value();
  const BackupRequest request{
      .place = backup.destination.empty() ? backup.directory : backup.destination,
      .encrypt = backup.encrypts(),
      .retention = {backup.keep, backup.keep_for},
      .store = backup.store,
      .drill = backup.drill,
      .keeps_changes = backup.changes == true};
  const BackupKeyFile key{kBackupTimerFiles / "key", !backup.public_key.empty()};
  auto plan = plan_backup_timer(request, key, backup.schedule, here);
  if (!request.encrypt) return plan;
  const auto& path = key.is_public ? backup.public_key : backup.key_file;
  check_backup_keys(backup, here.files);
  plan.files["key"] = Secret(here.files.read(path).value());
  return plan;
}

BackupTimerState planned_timer_state(const BackupTimerPlan& plan, const std::string& program,
                                     const std::string& schedule) {
  auto command = plan.arguments;
  command.insert(command.begin(), program);
  BackupTimerState state{backup_service(command), backup_timer(schedule), {}};
  for (const auto& [name, content] : plan.files)
    state.checksums[name] = hex(sha256(content.reveal()));
  return state;
}

/// The files wait in a directory of their own until the store has accepted them, so that wrong
/// credentials do not replace those that work.
void schedule_backups(const MachinesFile& file, Remote& remote, const Ports& here) {
  const auto& backup = file.backup.value();
  const auto plan = plan_file_backups(file, here);
  const auto spool = remote.spool();
  auto words = plan.arguments;
  if (backup.destination.empty()) remote.make_directory(backup.directory);
  remote.make_directory(kBackupTimerFiles);
  for (const auto& [name, text] : plan.files) {
    const std::string home = kBackupTimerFiles / name;
    const std::string place = name == "key" ? home : (spool / name).string();
    remote.upload(MemoryBytes(text.reveal()), place);
    std::ranges::replace(words, home, place);
  }
  remote.step("schedule backups", node_command::install_backup_timer(words, backup.schedule));
}

void try_backup_remotely(const std::string& place, const MachinesFile& file, Fleet& fleet,
                         Report& report) {
  for (const auto& machine : file.machines) {
    Json member;
    const auto command = node_command::dry_run(node_command::take_backup(kAgentCache, {}, {}));
    if (!machine.control_plane || !fleet.attempt_on(machine.name, [&] {
          member = fleet.at(machine).query(command).at("wouldSave");
        }))
      continue;
    member["file"] = place;
    return report.results.push_back({"wouldSave", member,
                                     fmt::format("would save the database of {} ({} bytes) to {}\n",
                                                 machine.name, member.at("bytes").dump(), place)});
  }
  fleet.require_no_failure();
}

void back_up_remotely(const RemoteBackup& backup, const MachinesFile& file, Executor& executor) {
  auto& fleet = executor.fleet();
  auto& runner = executor.runner();
  const auto& request = backup.request;
  BackupDestination destination(request, runner);
  for (const auto& machine : file.machines) {
    if (!machine.control_plane) break;
    const auto taken = try_to_fetch({&backup, &destination}, machine, file, executor);
    if (taken.is_null()) continue;
    for (const auto& skipped : fleet.failures()) fleet.warn(skipped.name, skipped.what);
    if (!request.snapshot_only && !request.encrypt)
      fleet.warn(machine.name, "the backup contains the cluster's private keys: store it safely");
    const auto& gaps = list_in(taken, "/gaps");
    for (const auto& gap : gaps) fleet.warn(machine.name, string_in(gap, ""));
    auto snapshot = taken.at("snapshot");
    const auto revision = std::max(snapshot.at("revision"), snapshot.at("compactRevision"));
    destination.deliver({short_cluster_id(taken.at("cluster")), revision,
                         short_cluster_id(taken.at("history")), taken.at("hasQuorum") == true},
                        &backup.seal);
    destination.warn_of_conflict();
    snapshot["file"] = destination.name();
    runner.ports().report.results.push_back(
        {"snapshot", snapshot,
         columns({{"MACHINE", "REVISION", "FILE"},
                  {machine.name, snapshot["revision"].dump(), destination.name()}})});
    const bool is_unchecked = value_in(taken, "/hasReadEveryObject") != true;
    if (request.drill && is_unchecked)
      fleet.warn(machine.name,
                 "no API server has read all objects; `kcluster etcd drill` there says why");
    if (request.drill)
      runner.ports().report.results.push_back(
          {"drilled", true, drill_verdict(!gaps.empty() || is_unchecked) + "\n"});
    return destination.prune(&backup.seal);
  }
  fleet.require_no_failure();
}

}  // namespace kcluster
