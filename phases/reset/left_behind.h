#pragma once
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/event.h"
#include "base/report.h"
#include "plan/reset/plan.h"
#include "preflight/check.h"

namespace kcluster {

/// One thing that is still there after a reset.
struct Left {
  std::string what;
  std::string command;  ///< that takes it away
  bool ours = false;    ///< should have gone
  /// How --clean-network removes it: not at all, by its command, or as the `target` of that kind.
  enum class Cleaning { none, command, file, ipset };
  Cleaning cleaning = Cleaning::none;
  std::string target = {};  ///< a path without links, or an ipset's name
};

/// A row of the table of what a reset leaves.
struct LeftRow {
  std::string_view name;
  std::vector<Left> (*find)(const LeftPlan&, const ReadPorts&);
};
std::span<const LeftRow> left_rows();

/// Adds what is left to the report. Throws Error with everything as findings when something stays
/// that should have gone.
void tell_left(const LeftPlan& plan, const ReadPorts& look, Report& report);

/// Removes what pod networks and kube-proxy left. What cannot be removed is a warning here, and an
/// error in tell_left.
void clean_network(const LeftPlan& plan, const ReadPorts& look, Files& files, System& system,
                   const Tell& tell);

// left_files.cpp
std::vector<Left> left_mounts(const LeftPlan& plan, const ReadPorts& look);
std::vector<Left> left_files(const LeftPlan& plan, const ReadPorts& look);
std::vector<Left> left_kubeconfigs(const LeftPlan& plan, const ReadPorts& look);
std::vector<Left> left_network_state(const LeftPlan& plan, const ReadPorts& look);
// left_network.cpp
std::vector<Left> left_rules(const LeftPlan& plan, const ReadPorts& look);
std::vector<Left> left_rules_of_ipv6(const LeftPlan& plan, const ReadPorts& look);
std::vector<Left> left_tables(const LeftPlan& plan, const ReadPorts& look);
std::vector<Left> left_balancing(const LeftPlan& plan, const ReadPorts& look);
std::vector<Left> left_logins(const LeftPlan& plan, const ReadPorts& look);
std::vector<Left> left_ipsets(const LeftPlan& plan, const ReadPorts& look);
std::vector<Left> left_routes(const LeftPlan& plan, const ReadPorts& look);
std::vector<Left> left_links(const LeftPlan& plan, const ReadPorts& look);

}  // namespace kcluster
