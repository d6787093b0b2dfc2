#include "phases/overview/audit.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "base/error.h"
#include "node/reach.h"
#include "phases/overview/observe/audit.h"
#include "workflow/history.h"

namespace kcluster {

AuditReport audit_node(const std::string& kubeconfig, const Ports& ports) {
  const auto path = kubeconfig_path(kubeconfig, ports);
  if (!kubeconfig.empty() && !ports.files.look(path))
    throw Error("there is no kubeconfig " + path.string(), "specify one with --kubeconfig",
                Exit::usage);
  const auto user = attempt([&] { return read_kubeconfig(path, ports.files); });
  const auto seen = observe_audit(read_only(ports), user);
  auto report = audit_report(seen, ports.clock.now());
  // The next `apply` would undo a `reconfigure`.
  if (was_set_up_from_file(ports.files))
    for (auto& point : report.points)
      if (auto& verdict = point.verdict; !verdict.in_file.empty()) {
        verdict.remedy = "change the Machines file as follows, then run `kcluster apply -f FILE`";
        verdict.paste = verdict.in_file;
      }
  return report;
}

void require_audit_passed(const AuditReport& report, bool strict) {
  using Mark = AuditPoint::Result;
  const auto failed = report.count(Mark::fail);
  const auto rest = strict ? report.count(Mark::warning) + report.count(Mark::unseen) : 0;
  if (failed + rest == 0) return;
  throw Error(fmt::format("{} audit checks failed{}", failed,
                          rest ? fmt::format(", {} have warnings or could not run", rest) : ""),
              "see the remedy of each above");
}

}  // namespace kcluster
