#include "node/restart.h"

#include <fmt/format.h>
#include <set>

#include "base/attempt.h"
#include "kubernetes/names.h"
#include "node/wait_doctor.h"
#include "status/failing_checks.h"
#include "status/health_probes.h"

namespace kcluster {

void await_restart(const Restart& restart, const Missing& missing, const ReadPorts& ports) {
  std::set<std::string> exited;
  const auto check = [&] {
    if (!restart.gives_up_early) return missing();
    for (const auto& each : ports.runtime()->containers())
      if (each.name == restart.component && each.pod_namespace == names::kube_system &&
          each.state == Container::State::exited)
        exited.insert(each.id);
    if (exited.size() >= kExitsToGiveUp) throw Error("it keeps exiting");
    return missing();
  };
  await_explained(restart.component + " " + restart.goal, restart.limit, check, restart.component,
                  ports);
}

std::optional<std::string> failed_probe(const std::string& component, const Endpoint& user,
                                        const ReadPorts& ports, const WaitPlan& plan) {
  const auto probe = component_probe(component, plan, user, ports.files);
  const auto answer = attempt([&] { return ports.http(probe.endpoint)->get(probe.path); });
  if (!answer) return answer.why;
  if (answer->ok()) return std::nullopt;
  return fmt::format("{}{} returns {}{}", probe.endpoint.url, probe.path, answer->status,
                     failing_checks_suffix(answer->body));
}

}  // namespace kcluster
