#include "node/preflight.h"

#include <algorithm>

#include "base/warnings.h"
#include "node/user_phases/steps.h"
#include "preflight/run.h"

namespace kcluster {

void settle_findings(std::vector<Finding> findings, std::span<const std::string> ignored,
                     const Tell& sink) {
  apply_ignores(findings, ignored);
  judge(findings);  // shows the warnings too
  tell_warnings(sink, findings);
}

void preflight(const PreflightPlan& plan, std::span<const Check> rows, const ReadPorts& look,
               const Tell& sink) {
  settle_findings(findings_of(run_checks(rows, plan.checks, look)), plan.ignored, sink);
}

std::vector<Checked> run_all_checks(const std::string& command, std::span<const Check> rows,
                                    const CheckPlan& plan, const ReadPorts& look) {
  auto checks = run_checks(rows, plan, look);
  const bool is_new = command == "init" || command == "join";
  const auto* role = plan.role == NodeRole::worker ? "worker" : "control-plane";
  const PhaseFacts facts{command, plan.node_name, is_new ? role : "", plan.advertise_address,
                         plan.kubernetes_version.text()};
  std::ranges::move(run_user_checks(facts, look), std::back_inserter(checks));
  return checks;
}

void preflight(const std::string& command, const PreflightPlan& plan, std::span<const Check> rows,
               const ReadPorts& look, const Tell& sink) {
  settle_findings(findings_of(run_all_checks(command, rows, plan.checks, look)), plan.ignored,
                  sink);
}

}  // namespace kcluster
