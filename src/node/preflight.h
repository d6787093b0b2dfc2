#pragma once
#include "base/event.h"
#include "cri/cri.h"
#include "host/clock.h"
#include "plan/preflight.h"
#include "preflight/check.h"
#include "ports/ports.h"

namespace kcluster {

/// Runs a table's checks and tells the warnings. Throws Error (exit preflight) with every finding
/// when an error is left that is not ignored. Leaves nothing behind.
void preflight(const PreflightPlan& plan, std::span<const Check> rows, const ReadPorts& look,
               const Tell& tell);

/// Tells the findings as warnings; throws Error (exit preflight) with all of them when there is an
/// error among them whose name is not ignored.
void settle_findings(std::vector<Finding> findings, std::span<const std::string> ignored,
                     const Tell& tell);

/// Pulls what the runtime lacks (or everything, by policy); each image is tried five times. Leaves
/// the images in the runtime; a finding named ImagePull for each that does not come. With
/// Order::parallel the port is used from many threads.
std::vector<Finding> try_pulls(const PullPlan& plan, Cri& cri, const Clock& clock,
                               const Tell& tell);

/// These rows, then the checks that the user has declared for a command such as "upgrade apply".
std::vector<Checked> run_all_checks(const std::string& command, std::span<const Check> rows,
                                    const CheckPlan& plan, const ReadPorts& look);
/// preflight() with those.
void preflight(const std::string& command, const PreflightPlan& plan, std::span<const Check> rows,
               const ReadPorts& look, const Tell& tell);

}  // namespace kcluster
