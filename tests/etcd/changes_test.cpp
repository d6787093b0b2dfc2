#include <catch2/catch.hpp>
#include <random>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "etcd/real_etcd.h"
#include "host/interrupt.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "host/real_files.h"
#include "host/real_system.h"
#include "host/rfc3339.h"
#include "phases/backup/backup_file.h"
#include "phases/backup/drill.h"
#include "phases/backup/take_backup.h"
#include "snapshot/key_store.h"
#include "snapshot/message.h"
#include "status/saved_changes.h"
#include "tests/etcd/real_cluster.h"
#include "tests/support/mortal_files.h"

namespace kcluster {
namespace {

/// By key, its value and the revision of that.
using Contents = std::map<std::string, std::pair<std::string, std::int64_t>>;

constexpr const char* kPlace = "/backups";
constexpr std::string_view kMaps = "/registry/configmaps/shop/";
constexpr std::chrono::minutes kMinute{1};

Contents contents_of(const BackupFile& backup) {
  const auto seen = examine_snapshot(backup.snapshot(), Digest::required);
  require_sound(seen, backup.name());
  Damages none;
  const auto database = open_bolt(backup.snapshot(), seen.size, none).value();
  const KeyStore store(database, seen.contents.revision);
  Contents all;
  for (const auto& [name, each] : store.keys())
    if (name.starts_with(kMaps)) all[name] = {store.value_of(each), each.mod_revision};
  return all;
}

/// A real etcd, and a machine in memory whose timer saves its changes.
class SavingMachine {
 public:
  explicit SavingMachine(EtcdLine line) : cluster({"n1"}, line) {
    files.make_dir(kPlace, 0700);
    files.write("/key", std::string(32, 'k'), {0600});
    request = {.access = {{cluster.client_url("n1")}, "/key", "/key", "/key"},
               .place = kPlace,
               .encrypt = true,
               .keeps_changes = true,
               .key_file = "/key"};
  }

  static SealSource key() { return {SealSource::Kind::key_file, Secret(std::string(32, 'k'))}; }

  Runner runner_on(Files& disk) {
    const OpenEtcd open = [this](const EtcdAccess& asked) {
      auto access = cluster.access();
      access.largest_response = asked.largest_response;
      return make_etcd(access, {});
    };
    const auto no_variable = [](const std::string&) { return std::optional<std::string>(); };
    return {{{disk, system, clock, report, {}, {}, no_variable, {}, open}},
            {.command = "kcluster etcd backup"}};
  }

  void run_timer(Files& disk) {
    auto runner = runner_on(disk);
    save_changes(request, key, runner);
  }

  void put(const std::string& name, const std::string& value) const {
    REQUIRE(cluster.put(std::string(kMaps) + name, value) == 200);
  }

  /// Removes all whose names begin with that, in one revision.
  void remove(const std::string& start) const {
    const auto first = std::string(kMaps) + start;
    cluster.gateway("/v3/kv/deleterange",
                    {{"key", base64(first)}, {"range_end", base64(first + "~")}});
  }

  /// As the scheduler does it, a second before the clock's time.
  void renew_lease() const {
    const auto seconds =
        static_cast<std::uint64_t>(std::chrono::system_clock::to_time_t(clock.now()));
    const auto nested = [](unsigned field, const std::string& text) {
      return MessageWriter().bytes(field, text).text();
    };
    const auto lease =
        nested(2, nested(2, nested(4, MessageWriter().number(1, seconds - 1).text())));
    cluster.put("/registry/leases/kube-system/kube-scheduler", std::string("k8s\0", 4) + lease);
    cluster.put("/registry/events/shop/" + std::to_string(seconds), "an event");
  }

  void compact() const {
    cluster.etcd()->compact(cluster.etcd()->revision(cluster.client_url("n1")));
  }

  Contents in_etcd() const {
    const std::string first(kMaps);
    const auto found = cluster.gateway(
        "/v3/kv/range", {{"key", base64(first)}, {"range_end", base64(first + "~")}});
    Contents all;
    for (const auto& each : list_in(found, "/kvs"))
      all[*unbase64(string_in(each, "/key"))] = {*unbase64(string_in(each, "/value")),
                                                 std::stoll(string_in(each, "/mod_revision"))};
    return all;
  }

  /// Throws Error if that moment is refused.
  void with_backup_at(const std::string& at, const std::function<void(BackupFile&)>& use) {
    auto runner = runner_on(files);
    BackupFile backup(
        {.file = kPlace, .read_key = [](auto&, auto, auto&) { return key(); }, .at = at}, runner,
        {});
    use(backup);
  }

  Contents saved_at(const std::string& at) {
    Contents all;
    with_backup_at(at, [&](const BackupFile& backup) { all = contents_of(backup); });
    return all;
  }

  std::vector<std::string> names_in(const std::string& directory) const {
    return files.list(Path(kPlace) / directory).value();
  }

  RealCluster cluster;
  MemoryFiles files;
  MemorySystem system;
  MemoryClock clock;
  Report report;
  BackupRequest request;
};

void write_at_random(const SavingMachine& machine, std::mt19937& random) {
  for (auto count = random() % 6; count > 0; --count) {
    const auto name = std::to_string(random() % 40);
    if (random() % 4 == 0)
      machine.remove(name);
    else
      machine.put(name, std::string(random() % 3000, 'v') + std::to_string(random()));
  }
}

/// Changes a byte of a file of changes, or removes it.
void damage_a_file(SavingMachine& machine, std::mt19937& random) {
  const auto names = machine.names_in("kcluster-changes");
  const auto path = Path(kPlace) / "kcluster-changes" / names.at(random() % names.size());
  auto bytes = machine.files.read(path).value();
  if (bytes.empty() || random() % 2 == 0) return machine.files.remove(path);
  bytes[random() % bytes.size()] ^= 1;
  machine.files.write(path, bytes, {0600});
}

void require_real_etcd_reads(const BackupFile& backup, const RealCluster& cluster, EtcdLine line) {
  Interrupt interrupt;
  const TempFolder temp;
  RealFiles files;
  RealSystem system(interrupt);
  Report report;
  const OpenEtcd open = [](const EtcdAccess& access) { return make_etcd(access, {}); };
  const Ports ports{files, system, cluster.clock(), report, {}, {}, {}, {}, open};
  const DrillPlan plan{.name = "it", .work_folder = temp.path(), .binary = etcd_binary(line)};
  CHECK(drill(plan, backup.snapshot(), ports, {}).faults.empty());
}

}  // namespace

TEST_CASE("each minute comes back as etcd held it, or is refused", "[lines][changes]") {
  const auto seed = GENERATE(range(0U, 4U));
  const auto line = etcd_lines[seed % 3];
  const bool is_damaged = seed >= 2;
  CAPTURE(seed);
  std::mt19937 random(seed);
  SavingMachine machine(line);
  std::map<std::string, Contents> held;
  std::set<std::string> saved;  // the minutes whose own run has succeeded
  machine.clock.advance(20 * kMinute);
  for (int minute = 0; minute < 60; ++minute) {
    machine.clock.advance(kMinute);
    write_at_random(machine, random);
    machine.renew_lease();
    const auto now = rfc3339(machine.clock.now());
    held[now] = machine.in_etcd();
    if (random() % 20 == 0) machine.compact();
    if (is_damaged && minute > 0 && random() % 20 == 0) damage_a_file(machine, random);
    const auto changes = minute > 0 && random() % 5 == 0 ? 1 + random() % 6 : 1000;
    MortalFiles mortal(machine.files, std::make_shared<Life>(changes, Tear::after));
    bool has_run = false;
    crashes([&] { has_run = attempt([&] { machine.run_timer(mortal); }).value.has_value(); });
    if (has_run) saved.insert(now);
  }
  std::size_t refused = 0;
  for (const auto& minute : held) {
    CAPTURE(minute.first);
    std::string reached;
    Contents contents;
    const auto found = attempt([&] {
      machine.with_backup_at(minute.first, [&](const BackupFile& backup) {
        reached = rfc3339(*backup.taken());
        contents = contents_of(backup);
      });
    });
    refused += found ? 0 : 1;
    if (found) CHECK((contents == held.at(reached)));
    if (!is_damaged && saved.contains(minute.first)) CHECK(reached == minute.first);
    if (found) CHECK(*parse_time(minute.first) - *parse_time(reached) <= kMinute);
  }
  CHECK(refused < (is_damaged ? held.size() * 3 / 4 : held.size() / 10));
  CHECK(machine.names_in("kcluster-changes").size() < 35);  // the first hour is joined
  machine.with_backup_at(
      "latest", [&](auto& backup) { require_real_etcd_reads(backup, machine.cluster, line); });
}

TEST_CASE("changes that fill several frames come back, and so does a revision within them",
          "[changes]") {
  SavingMachine machine(EtcdLine::v3_6);
  machine.run_timer(machine.files);
  Contents half;
  for (int i = 0; i < 20; ++i) {
    machine.put(std::to_string(i % 7), std::string(1'000'000, static_cast<char>('a' + i)));
    if (i == 12) half = machine.in_etcd();
  }
  machine.clock.advance(kMinute);
  machine.run_timer(machine.files);
  CHECK((machine.saved_at("latest") == machine.in_etcd()));
  const auto revision = half.at(std::string(kMaps) + "5").second;
  CHECK((machine.saved_at("revision=" + std::to_string(revision)) == half));
  CHECK(machine.names_in("").size() == 2);  // one backup, and the directory
}

TEST_CASE("a snapshot goes back to each revision that it has the history of", "[changes]") {
  SavingMachine machine(EtcdLine::v3_6);
  std::mt19937 random(1);
  std::map<std::int64_t, Contents> held;
  for (int i = 0; i < 60; ++i) {
    write_at_random(machine, random);
    if (i == 20) machine.compact();
    held[machine.cluster.etcd()->revision(machine.cluster.client_url("n1"))] = machine.in_etcd();
  }
  machine.run_timer(machine.files);
  int refused = 0;
  for (const auto& state : held)
    machine.with_backup_at("", [&](BackupFile& backup) {
      auto runner = machine.runner_on(machine.files);
      if (!attempt([&] { backup.go_back_to(state.first, {}, runner.observed(), {}); }))
        return void(++refused);
      CHECK((contents_of(backup) == state.second));
    });
  CHECK((refused > 10 && refused <= 20));
}

TEST_CASE("an etcd whose past was replaced gets a new backup, not the old one's changes",
          "[changes]") {
  SavingMachine machine(EtcdLine::v3_6);
  machine.run_timer(machine.files);
  machine.put("a", "first life");
  machine.clock.advance(kMinute);
  machine.run_timer(machine.files);
  machine.cluster.stop("n1");
  std::filesystem::remove_all(machine.cluster.folder().path() / "n1");
  machine.cluster.start("n1");
  machine.cluster.await_leader();
  for (const auto* name : {"b", "c", "d"}) machine.put(name, "second life");
  machine.clock.advance(kMinute);
  machine.run_timer(machine.files);
  CHECK((machine.saved_at("latest") == machine.in_etcd()));
}

TEST_CASE("control planes that get a new version take one backup between them", "[changes]") {
  SavingMachine machine(EtcdLine::v3_6);
  const auto run_timer_at = [&](const std::string& version) {
    machine.files.make_dir("/etc/kubernetes/manifests", 0700);
    machine.files.write("/etc/kubernetes/manifests/kube-apiserver.yaml",
                        "spec: {containers: [{name: kube-apiserver, command: [kube-apiserver], "
                        "image: 'kube-apiserver:" +
                            version + "'}]}",
                        {0600});
    machine.clock.advance(kMinute);
    machine.run_timer(machine.files);
    return machine.names_in("").size() - 1;
  };
  REQUIRE(run_timer_at("v1.33.4") == 1);
  const auto note_of_second = saved_changes(machine.files).value();
  CHECK(run_timer_at("v1.34.3") == 2);
  note_saved_changes(note_of_second, machine.files);
  CHECK(run_timer_at("v1.34.3") == 2);
  CHECK(run_timer_at("v1.33.4") == 3);
}

TEST_CASE("retention removes changes with their backup, and does not count a backup after a gap",
          "[changes]") {
  SavingMachine machine(EtcdLine::v3_6);
  machine.request.retention.keep = 2;
  const auto next_day = [&](bool keeps_changes) {
    machine.clock.advance(std::chrono::days(1));
    machine.run_timer(machine.files);
    machine.clock.advance(Seconds(20));
    auto request = machine.request;
    request.keeps_changes = keeps_changes;
    auto runner = machine.runner_on(machine.files);
    take_backup(request, SavingMachine::key, runner);
    return rfc3339(machine.clock.now());
  };
  const auto first = next_day(true);
  for (int gap = 0; gap < 3; ++gap) {
    machine.put("a", "1");
    machine.put("a", "2");
    machine.compact();
    machine.clock.advance(kMinute);
    machine.run_timer(machine.files);
  }
  next_day(true);
  CHECK_NOTHROW(machine.saved_at(first));
  CHECK(machine.names_in("").size() == 1 + 5);
  next_day(false);
  machine.put("b", "after a backup by hand");
  next_day(false);
  CHECK_THROWS(machine.saved_at(first));
  CHECK(machine.names_in("").size() ==
        1 + 3);  // the changes since then need the last scheduled one
  CHECK_NOTHROW(machine.saved_at("12h"));
  for (const auto& name : machine.names_in("kcluster-changes"))
    CHECK(machine.files.look(Path(kPlace) / name.substr(0, name.find('_'))));
}

}  // namespace kcluster
