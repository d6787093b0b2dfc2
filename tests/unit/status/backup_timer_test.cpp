#include "status/backup_timer.h"

#include <catch2/catch.hpp>

#include "host/memory_files.h"
#include "host/memory_system.h"
#include "status/last_backup.h"

namespace kcluster {
namespace {

constexpr const char* kTimer = "/etc/systemd/system/kcluster-etcd-backup.timer";

/// As systemd 252 prints two runs.
std::string runs(const std::string& second) {
  return "Normalized form: *-*-* 00:00:00\n    Next elapse: Fri 2026-12-25 00:00:00 UTC\n"
         "       From now: 1 day 2h ago\n       Iter. #2: Sat 2026-12-26 00:00:00 UTC\n"
         "       From now: " +
         second + "\n";
}

}  // namespace

TEST_CASE("a backup timer that has missed two runs is a fault, unless the node has just booted") {
  MemoryFiles files;
  MemorySystem system;
  files.write(kTimer, "[Timer]\nOnCalendar=daily\n", {0644});
  files.write("/proc/uptime", "90000.12 1.00\n", {0444});
  const Time last = files.look(kTimer)->modified;
  note_backup({last, "/backup/a.tar", 7}, files);
  system.machine.unit_files["kcluster-etcd-backup.timer"] = "enabled";
  system.machine.programs["systemd-analyze"] = {0, runs("2h 5min ago"), ""};
  const auto fault = [&] {
    return backup_timer_fault(files, system, last + std::chrono::days(2)).what;
  };
  CHECK_THAT(fault(), Catch::StartsWith("backups are scheduled daily, but the last good backup"));

  SECTION("one missed run") { system.machine.programs["systemd-analyze"].out = runs("5h left"); }
  SECTION("just booted") { files.write("/proc/uptime", "60.12 1.00\n", {0444}); }
  SECTION("disabled") { system.machine.unit_files["kcluster-etcd-backup.timer"] = "disabled"; }
  CHECK(fault().empty());
}

}  // namespace kcluster
