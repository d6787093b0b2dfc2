#include "phases/restore/survivor.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/secret.h"
#include "base/text.h"
#include "etcd/etcd.h"
#include "etcd/health.h"
#include "etcd/quorum.h"
#include "etcd/responding.h"
#include "kubernetes/paths.h"
#include "observe/etcd.h"
#include "observe/reset.h"
#include "phases/backup/archived_node.h"
#include "phases/backup/backup.h"
#include "phases/restore/table.h"
#include "snapshot/replay.h"
#include "snapshot/verify.h"
#include "workflow/confirm.h"
#include "workflow/runner.h"

namespace kcluster {
namespace {

Path own_database(const Files& files) {
  const auto pod = observe_etcd_pod(files);
  if (!pod)
    throw Error("this node runs no etcd", "run the command on a control plane", Exit::usage);
  return Path(pod->data_dir) / "member/snap/db";
}

std::unique_ptr<FileBytes> open_database(const Path& path, const Files& files) {
  auto database = files.open(path);
  if (!database)
    throw Error("this member has no data: there is no " + path.string(),
                "use another member, or restore a backup: kcluster etcd restore BACKUP");
  return database;
}

std::vector<EtcdMember> stored_members(const Files& files) {
  const auto path = own_database(files);
  const auto seen = examine_database(*open_database(path, files));
  require_sound(seen, path);
  std::vector<EtcdMember> members;
  for (const auto& each : seen.contents.members)
    members.push_back({each.id, each.name, each.peer_urls, each.client_urls, each.learner});
  return members;
}

Replay replay_own_log(const FileBytes& database, const SnapshotReport& seen, const Files& files) {
  const auto path = own_database(files);
  require_sound(seen, path);
  Path log = component_file(files, "etcd", "wal-dir");
  if (log.empty()) log = path.parent_path().parent_path() / "wal";
  return replay_log(database, seen, read_log_tail(log, seen.contents, files));
}

MemberData member_data(const Files& files) {
  const auto database = open_database(own_database(files), files);
  const auto replay = replay_own_log(*database, examine_database(*database), files);
  return {replay.revision, replay.writes, replay.fault};
}

/// Only the user can say that a silent member is gone.
void require_alone(const RestoreOptions& options, const Ports& ports) {
  const auto own =
      required(observe_etcd_pod(ports.files), "this node has no manifest for etcd").name;
  auto known = known_members(ports);
  auto others = known.all, responding = known.responding;
  std::erase(others, own);
  std::erase(responding, own);
  if (known.has_quorum)
    throw Error("etcd has its quorum, so there is nothing to recover",
                "to remove a lost control plane: kcluster node remove NAME", Exit::usage);
  if (!responding.empty())
    throw Error("these members still respond: " + join(responding, ", "),
                "recover them together: kcluster etcd restore --file FILE --from-member",
                Exit::usage);
  const auto is_named = [&](const std::string& name) {
    return std::ranges::count(options.choices.without, name) > 0;
  };
  if (!std::ranges::all_of(others, is_named))
    throw Error("etcd has other members, which do not respond: " + join(others, ", "),
                "start them; if they are lost for good: kcluster etcd restore --from-member "
                "--destroyed " +
                    join(others, ","),
                Exit::usage);
  std::erase_if(known.late, is_named);
  refuse_unchecked_quorum(known);
}

/// A member that has lost its majority gives up its leader sooner than a request times out.
bool has_leader(const Etcd& etcd) {
  const auto missing = attempt([&] { return no_leader_yet(etcd, etcd.endpoints().front()); });
  return missing && !*missing;
}

}  // namespace

Finding unchecked_quorum(const KnownMembers& known) {
  return {Finding::Weight::warning, "etcd", "",
          "its quorum could not be checked; these members did not respond in time: " +
              join(known.late, ", "),
          "run the same command again; if this persists, check what keeps those machines busy: "
          "`uptime`"};
}

void refuse_unchecked_quorum(const KnownMembers& known) {
  if (!known.may_have_quorum()) return;
  const auto unchecked = unchecked_quorum(known);
  throw Error(unchecked.name + ": " + unchecked.what, unchecked.remedy);
}

KnownMembers known_members(const Ports& ports) {
  auto access = etcd_access(observe_etcd(ports.files).value_or(EtcdSeen{}), ports.files);
  access.timeout = Seconds(3);
  const auto etcd = ports.etcd(access);
  const auto live = attempt([&] { return etcd->members(Etcd::Reading::serializable); });
  const auto members = live ? *live : stored_members(ports.files);
  const auto statuses = member_statuses(*etcd, members);
  KnownMembers known;
  int voters = 0, alive = 0;
  for (std::size_t i = 0; const auto& member : members) {
    const auto& status = statuses[i++];
    known.all.push_back(member.name.empty() ? member_id_text(member.id) : member.name);
    if (status) known.responding.push_back(known.all.back());
    if (member.learner) continue;
    if (status.late) known.late.push_back(known.all.back());
    ++voters;
    alive += status ? 1 : 0;
  }
  known.lacking = static_cast<std::size_t>(std::max(quorum_of(voters) - alive, 0));
  if (live && known.may_have_quorum() && has_leader(*etcd)) known.lacking = 0;
  known.has_quorum = known.lacking == 0;
  std::ranges::sort(known.all);
  return known;
}

std::string member_data_text(const MemberData& data) {
  auto text = data.log_fault.empty() ? "writes that had not reached this member are lost"
                                     : "THIS MEMBER'S LAST WRITES MAY BE LOST: " + data.log_fault;
  if (data.replayed == 0) return text;
  return fmt::format("{} {} replayed from the member's log; {}", data.replayed,
                     data.replayed == 1 ? "write is" : "writes are", text);
}

std::int64_t member_revision(const Ports& ports) { return member_data(ports.files).revision; }

MemberData copy_member_database(const Path& copy, Ports& ports) {
  const auto database = open_database(own_database(ports.files), ports.files);
  need_backup_space(copy, database->size(), ports.files);
  const auto file = ports.files.create(copy, {0600, Secrecy::secret});
  const auto seen = copy_snapshot(*database, Digest::optional, *file);
  const auto replay = replay_own_log(*file, seen, ports.files);
  write_replay(replay, *file);
  require_sound(examine_database(*file), copy);
  file->keep();
  return {replay.revision, replay.writes, replay.fault};
}

void restore_from_member(const RestoreOptions& wanted, const Confirm& confirm, Runner& runner) {
  auto options = wanted;
  auto& ports = runner.observed();
  const auto database = own_database(ports.files), copy = Path(paths::etcd_restore) / "member.db";
  options.backup.file = runner.dry_run() ? database : copy;
  options.backup.skip_hash_check = true;
  runner.lock_node();
  const auto begun = read_begun_restore(ports.files);
  const bool resumed = begun && begun->state == BegunRestore::State::open && begun->file == copy;
  if (resumed) {
    options.backup.file = copy;
  } else {
    refuse_open_restore(ports.files);
    require_alone(options, ports);
  }
  if (!resumed) {
    const auto data = member_data(ports.files);
    tell(ports.tell, {data.log_fault.empty() ? Event::Kind::notice : Event::Kind::warning, "etcd",
                      member_data_text(data)});
  }
  if (runner.dry_run()) return restore_here(options, confirm, runner);
  confirm(
      "etcd goes on with this member alone, and with the data that it has. The other members "
      "must never start again.\nAre you sure you want to proceed?");
  if (!resumed) {
    ports.files.make_dir(paths::etcd_restore, 0700);
    copy_member_database(copy, ports);
  }
  restore_here(
      options, [](const std::string&) {}, runner);
  ports.files.remove(copy);
}

}  // namespace kcluster
