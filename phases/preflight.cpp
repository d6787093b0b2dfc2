#include "phases/preflight.h"

#include "base/warnings.h"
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

}  // namespace kcluster
