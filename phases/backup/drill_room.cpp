#include "phases/backup/drill_room.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "etcd/endpoint.h"
#include "host/await.h"
#include "kubernetes/paths.h"
#include "snapshot/raft_log.h"
#include "status/drill_directories.h"

namespace kcluster {
namespace {

constexpr Millis kSweeping = Seconds(5);  // the sweeper of a killed drill may hold the lock
constexpr Millis kGivingWay = std::chrono::minutes(2), kOthersTurn = std::chrono::minutes(30);
/// Empty files in the room. Its owner writes the first, and whoever waits for it the second.
constexpr const char *kGivesWay = "gives-way", *kWanted = "wanted";
constexpr std::uint64_t kMargin = 128 << 20;  // bytes: the program, the log, what etcd adds
constexpr std::uint64_t kLargestProgram = 512 << 20;

void check_place(const Path& folder, const Files& files, unsigned uid) {
  if (!is_socket_path((folder / "client.sock").string()))
    throw Error(
        fmt::format(
            "cannot create a socket in {}: the path is too long or contains special characters",
            folder.string()),
        "choose a directory whose path consists of letters, digits and /.-_ with --work-dir",
        Exit::usage);
  const auto seen = files.look(folder);
  if (seen && (seen->kind != Stat::Kind::folder || seen->uid != uid))
    throw Error(fmt::format("{} exists and is not a directory owned by this user", folder.string()),
                "remove it, or choose another directory with --work-dir");
}

void copy_program(const Path& from, const Path& to, Files& files) {
  const auto program = files.open(from);
  if (!program || program->size() > kLargestProgram)
    throw Error(fmt::format("{} is not an executable file", from.string()),
                "specify an etcd binary with --etcd-binary");
  const auto copy = files.create(to, {0700});
  read_pieces(*program, 0, program->size(), [&](std::string_view bytes) { copy->append(bytes); });
  copy->keep();
}

/// The etcd of this node's static pod.
struct Running {
  std::string image;
  unsigned process = 0;
};

std::optional<Running> running_etcd(const Cri& cri) {
  for (const auto& each : cri.containers()) {
    if (each.name != "etcd" || each.pod_namespace != "kube-system") continue;
    if (each.state != Container::State::running) continue;
    if (const auto process = cri.process(each.id)) return Running{each.image, *process};
  }
  return std::nullopt;
}

Running find_running(const DrillPlan& plan, const Ports& ports) {
  std::string why;
  for (const auto& socket : plan.cri_sockets) {
    const auto found = attempt([&] { return running_etcd(*ports.cri(socket)); });
    if (found && *found) return **found;
    why += found.why.empty() ? "" : "; " + found.why;
  }
  throw Error("no etcd is running on this node whose binary the drill could use" + why,
              "run it on a control plane as root, or specify an etcd binary with --etcd-binary");
}

std::string version_of(const std::string& binary, const System& system) {
  const auto outcome = system.ask({binary, "--version"});
  constexpr std::string_view head = "etcd Version: ";
  const std::string_view said = outcome.out;
  if (outcome.exit == 0 && said.starts_with(head)) {
    const auto version = said.substr(head.size(), said.find('\n') - head.size());
    if (!version.empty() && version.find_first_not_of("0123456789.") == version.npos)
      return std::string(version);
  }
  throw Error(fmt::format("{} does not report an etcd version: {}", binary,
                          outcome.err.substr(0, outcome.err.find('\n'))),
              "specify an etcd binary that runs on this machine with --etcd-binary; if the "
              "directory is mounted noexec, choose another --work-dir");
}

}  // namespace

void DrillRoom::take_lock(const Ports& ports) {
  const auto try_lock = [&]() -> std::optional<std::string> {
    files_.make_dir(path_, 0700);  // its last owner removes it
    held_ = ports.system.lock(path_ / kDrillLock);
    if (held_) return std::nullopt;
    if (turn_ == Turn::keeps_room && files_.look(path_ / kGivesWay))
      attempt([&] { files_.write(path_ / kWanted, "", {0600}); });
    return "another process holds it";
  };
  const auto what = "the lock of " + path_.string();
  if (!try_lock() || !try_await(ports.clock, what, kSweeping, try_lock)) return;
  const bool owner_gives_way = files_.look(path_ / kGivesWay).has_value();
  const bool gives_way = turn_ == Turn::gives_way;
  if (owner_gives_way != gives_way)
    try_await(ports.clock, what, gives_way ? kOthersTurn : kGivingWay, try_lock);
  if (!held_)
    throw Error(fmt::format("another drill is running in {}", path_.string()),
                "wait until it has finished, or choose another directory with --work-dir");
}

void DrillRoom::give_way_if_asked() const {
  if (turn_ == Turn::gives_way && files_.look(path_ / kWanted)) throw RoomIsWanted();
}

DrillRoom::DrillRoom(const Path& work_folder, const Ports& ports, Turn turn)
    : files_(ports.files), path_(work_folder / kDrillDirectory), turn_(turn) {
  auto& system = ports.system;
  check_place(path_, files_, system.facts().uid);
  remove_abandoned_drill_directories(files_, system);
  take_lock(ports);
  check_place(path_, files_, system.facts().uid);  // a sweeper may have removed it meanwhile
  empty_drill_directory(path_, files_);
  start_drill_sweeper(path_, files_, system);
  if (turn_ == Turn::gives_way) attempt([&] { files_.write(path_ / kGivesWay, "", {0600}); });
  oom_score_.emplace();  // after the sweeper's start, which must not inherit it
  // A laptop has no such directory, and a full disk there is a reason for another work directory.
  attempt([&] {
    if (files_.look(paths::state) && files_.resolved(work_folder) != files_.resolved(paths::state))
      files_.link(path_, drill_link(path_));
  });
}

DrillRoom::~DrillRoom() {
  if (there_) attempt([this] { remove(); });
}

void DrillRoom::remove() {
  there_ = false;
  remove_drill_directory(path_, files_);
}

void DrillRoom::need_space(std::uint64_t size) const {
  const auto needed = size + 2 * raft_log::log_bytes + kMargin;
  const auto free = files_.space(path_).free;
  if (free < needed)
    throw Error(fmt::format("{} has {} MB free, the drill needs {} MB",
                            path_.parent_path().string(), free >> 20, needed >> 20),
                "free some disk space there, or choose another directory with --work-dir");
}

FoundEtcd find_etcd(const DrillPlan& plan, const DrillRoom& room, const Ports& ports) {
  if (!plan.binary.empty())
    return {plan.binary, version_of(plan.binary, ports.system), plan.binary};
  const auto running = find_running(plan, ports);
  copy_program(fmt::format("/proc/{}/exe", running.process), room.binary(), ports.files);
  const auto binary = room.binary().string();
  return {binary, version_of(binary, ports.system), "of " + running.image};
}

}  // namespace kcluster
