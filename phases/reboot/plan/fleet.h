#pragma once
#include <set>
#include <string>
#include <vector>

#include "machines/plan/fleet_plan.h"

/// `kcluster reboot`.
namespace kcluster {

struct RebootOptions {
  DrainChoices drain;
  bool if_needed = false;
  std::string run;               ///< a shell command for each drained machine, before its reboot
  std::string own_machine = {};  ///< that runs this command; "": none of the file's does
  bool updates = false, switches_off = false;
};

inline constexpr const char *kRebootBegins = "begin", *kRebootEnds = "end";  ///< checkpoints

/// Its output says whether it has "rebooted".
struct RebootMachine {
  bool if_needed = false;
  std::string command;  ///< as RebootOptions::run
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// For the machine that runs the command, and can only reboot once that has ended. Its output says
/// whether the "rebootFollows".
struct PrepareOwnReboot {
  bool if_needed = false;
  std::string command;
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

MachineAction own_reboot(const std::string& machine, const std::string& summary,
                         const PrepareOwnReboot& work);
const char* reboot_question(const Survey& survey);

/// The survey has the Nodes. An interrupted run has `done` those machines.
FleetPlan plan_reboot(const Survey& survey, const RebootOptions& options,
                      const std::vector<std::string>& done, const std::set<std::string>& left_out);

}  // namespace kcluster
