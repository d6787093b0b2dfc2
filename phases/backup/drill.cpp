#include "phases/backup/drill.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "base/text.h"
#include "etcd/endpoint.h"
#include "host/await.h"
#include "phases/backup/copy/failures.h"
#include "phases/backup/drill_room.h"
#include "snapshot/key_entries.h"
#include "snapshot/restore.h"
#include "phases/backup/copy/memory.h"

namespace kcluster {
namespace {

constexpr const char* kName = "drill";
// in the member list, which takes no sockets; nobody listens there
constexpr const char* kPeerUrl = "http://127.0.0.1:2380";
constexpr const char* kClientUrl = "http://127.0.0.1:2379";
constexpr Millis kStart = std::chrono::minutes(5), kHandOver = Seconds(3);
constexpr std::size_t kLongestLog = 600;

void make_data(const DrillPlan& plan, const FileBytes& snapshot, const DrillRoom& room,
               const Ports& ports, const Advance& pace, DrillSeen& seen) {
  RestorePlan wish;
  wish.snapshot = plan.name;
  wish.digest = plan.digest;
  wish.data_folder = room.data();
  wish.cluster = new_cluster(fmt::format("{}={}", kName, kPeerUrl), "kcluster-drill");
  wish.name = kName;
  wish.etcd_version = seen.version;
  wish.bump = 0;
  wish.users = Users::let_in;
  seen.snapshot = restore_data_folder(wish, snapshot, ports.files, pace).snapshot;
  const auto bytes = ports.files.open(room.data() / "member/snap/db");
  Damages none;
  const auto file = bytes ? open_bolt(*bytes, bytes->size(), none) : std::nullopt;
  if (!file) throw Error("the restored database cannot be read");
  // A restore raises the revision by an entry with an empty key, which no range of etcd includes.
  std::uint64_t unnamed = 0;
  seen.file = count_resources(*file, [&](std::string_view key, std::string_view) {
    if (key.empty()) ++unnamed;
  });
  seen.file.keys -= unnamed;
}

std::vector<std::string> etcd_argv(const std::string& binary, const std::vector<std::string>& flags, const DrillRoom& room, const Ports& ports) {
  std::vector<std::string> made{"setpriv", "--reset-env", "--no-new-privs"};
  if (ports.system.facts().uid == 0) made.push_back("--bounding-set=-all");
  const auto size = ports.files.look(room.data() / "member/snap/db").value_or(Stat()).size;
  made.insert(made.end(), {"env", "GOMEMLIMIT=" + etcd_memory_limit(size)});
  made.push_back(binary);
  made.insert(made.end(), flags.begin(), flags.end());
  const std::vector<std::string> own{fmt::format("--name={}", kName),
                                     "--data-dir=" + room.data().string(),
                                     "--log-outputs=" + room.log().string(),
                                     "--listen-client-urls=" + room.client_url(),
                                     fmt::format("--advertise-client-urls={}", kClientUrl),
                                     "--listen-peer-urls=" + room.peer_url(),
                                     fmt::format("--initial-advertise-peer-urls={}", kPeerUrl),
                                     fmt::format("--initial-cluster={}={}", kName, kPeerUrl),
                                     "--unsafe-no-fsync",
                                     "--enable-grpc-gateway=false"};
  made.insert(made.end(), own.begin(), own.end());
  return made;
}

std::string last_line(const std::string& text) {
  const auto lines = split(trim(text), '\n');
  return lines.empty() ? std::string() : lines.back().substr(0, kLongestLog);
}

void await_etcd(Program& program, const Etcd& etcd, const DrillRoom& room, const Ports& ports) {
  ports.clock.await("etcd on the restored data", kStart, [&]() -> std::optional<std::string> {
    require_etcd_running(program, room, ports.files);
    const auto status = etcd.status(room.client_url());
    return status.leader ? std::nullopt : std::optional<std::string>("it has no leader yet");
  });
}

// a compaction that the backup had begun is finished by any etcd that starts from it
std::uint32_t expected_hash(const FileBytes& snapshot, const DrillSeen& seen) {
  Damages none;
  const auto file = open_bolt(snapshot, seen.snapshot.size, none);
  if (!file) throw Error("the snapshot can no longer be read");
  return hash_kv(*file, seen.hash.compact_revision);
}

std::string text_of(EtcdAlarm::Kind kind) {
  if (kind == EtcdAlarm::Kind::no_space) return "NOSPACE";
  return kind == EtcdAlarm::Kind::corrupt ? "CORRUPT" : "UNKNOWN";
}

void look_into(const Etcd& etcd, const DrillRoom& room, const FileBytes& snapshot,
               DrillSeen& seen) {
  const auto url = room.client_url();
  // an etcd without any key says that it is at revision 1
  const auto revision = std::max<std::int64_t>(seen.snapshot.contents.revision, 1);
  seen.hash = etcd.hash_kv(url, revision);
  seen.hash_kv = expected_hash(snapshot, seen);
  seen.version = etcd.status(url).version;
  for (const auto& [prefix, count] : seen.file.by_prefix)
    seen.etcd_counts.by_prefix[prefix] = static_cast<std::uint64_t>(etcd.count(prefix));
  seen.etcd_counts.keys = static_cast<std::uint64_t>(etcd.count(""));
  for (const auto& alarm : etcd.alarms()) seen.alarms.push_back(text_of(alarm.kind));
}

}  // namespace

std::shared_ptr<Etcd> etcd_in(const DrillRoom& room, const Ports& ports) {
  EtcdAccess access;
  access.endpoints = {room.client_url()};
  return ports.etcd(access);
}

void require_etcd_running(Program& etcd, const DrillRoom& room, const Files& files) {
  room.give_way_if_asked();
  const auto outcome = etcd.ended();
  if (!outcome) return;
  auto why = last_line(outcome->err);
  if (why.empty()) why = last_line(files.read(room.log()).value_or(""));
  throw_program_ended("etcd", *outcome, why,
                      "etcd does not start from this backup: take another one, or try another etcd "
                      "version with --etcd-binary");
}

std::unique_ptr<Program> start_drill_etcd(const std::string& binary,
                                          const std::vector<std::string>& flags,
                                          const DrillRoom& room, const Ports& ports) {
  auto program = ports.system.start(etcd_argv(binary, flags, room, ports));
  await_etcd(*program, *etcd_in(room, ports), room, ports);
  return program;
}

void judge_drill(DrillSeen& seen) {
  const auto& ours = seen.snapshot.contents;
  if (seen.hash.hash != seen.hash_kv)
    seen.faults.push_back(fmt::format("HashKV at revision {} is {:x} in the backup, {:x} in etcd",
                                      ours.revision, seen.hash_kv, seen.hash.hash));
  if (seen.etcd_counts.keys != seen.file.keys)
    seen.faults.push_back(
        fmt::format("the backup has {} keys, etcd {}", seen.file.keys, seen.etcd_counts.keys));
  for (const auto& [prefix, count] : seen.file.by_prefix)
    if (seen.etcd_counts.by_prefix[prefix] != count)
      seen.faults.push_back(fmt::format("below {} the backup has {} keys, etcd {}", prefix, count,
                                        seen.etcd_counts.by_prefix[prefix]));
  if (seen.alarms.size() != ours.alarms.size())
    seen.faults.push_back(fmt::format("the backup has {} alarms, etcd reports {}",
                                      ours.alarms.size(), seen.alarms.size()));
  for (const auto& alarm : seen.alarms) {
    if (alarm == "CORRUPT")
      seen.faults.push_back(
          "the saved member had the alarm CORRUPT: its data differed from the other members'");
    else
      seen.warnings.push_back(
          fmt::format("the backup contains the alarm {}: after a restore etcd accepts no writes "
                      "until it is disarmed",
                      alarm));
  }
  if (ours.auth) seen.warnings.push_back("etcd's authentication was disabled for the drill");
}

DrillSeen drill(const DrillPlan& plan, const FileBytes& snapshot, const Ports& ports,
                const Advance& pace) {
  for (;;) {
    try {
      DrillRoom room(plan.work_folder, ports, DrillRoom::Turn::gives_way);
      return drill(plan, snapshot, room, ports, [&](std::uint64_t done, std::uint64_t total) {
        room.give_way_if_asked();
        if (pace) pace(done, total);
      });
    } catch (const RoomIsWanted& wanted) {
      tell(ports.tell, {Event::Kind::notice, "drill",
                        std::string(wanted.what()) + "; the drill starts again after it"});
    }
    pause(ports.clock, kHandOver);
  }
}

DrillSeen drill(const DrillPlan& plan, const FileBytes& snapshot, DrillRoom& room,
                const Ports& ports, const Advance& pace) {
  room.need_space(snapshot.size());
  DrillSeen seen;
  const auto found = find_etcd(plan, room, ports);
  seen.etcd = found.words;
  seen.version = found.version;
  tell(ports.tell, {Event::Kind::began, "drill", "restoring " + plan.name});
  make_data(plan, snapshot, room, ports, pace, seen);
  tell(ports.tell, {Event::Kind::did, "drill", "starting etcd " + found.version});
  {
    const auto program = start_drill_etcd(found.binary, {}, room, ports);
    look_into(*etcd_in(room, ports), room, snapshot, seen);
    if (plan.use) plan.use(room, *program);
    room.give_way_if_asked();
  }
  if (plan.use_data) plan.use_data(room);
  room.remove();
  judge_drill(seen);
  tell(ports.tell, {Event::Kind::ended, "drill", "compared and removed"});
  return seen;
}

}  // namespace kcluster
