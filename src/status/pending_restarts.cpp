#include "status/pending_restarts.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "base/text.h"
#include "kubernetes/paths.h"
#include "kubernetes/services.h"

namespace kcluster {
namespace {

/// The first deleted file whose code the service's main process has mapped; "": none.
std::string replaced_code(const std::string& unit, const Files& files, const System& system) {
  constexpr std::string_view kDeleted = " (deleted)";
  if (!files.look(Path(paths::systemd_units) / unit)) return "";
  const auto shown = system.ask({"systemctl", "show", "--property=MainPID", "--value", unit});
  const auto maps = files.read(fmt::format("/proc/{}/maps", trim(shown.out))).value_or("");
  for (const auto& line : split(maps, '\n')) {
    const auto start = line.find(" /");
    if (start == line.npos || !line.ends_with(kDeleted) || line.find(" r-xp ") > start) continue;
    auto path = line.substr(start + 1, line.size() - kDeleted.size() - start - 1);
    if (path.starts_with("/usr/") || path.starts_with("/lib")) return path;
  }
  return "";
}

/// haproxy executes itself again when it reloads, and keeps its connections.
std::string gentle_restart(const Service& service) {
  return service.kind == Service::Kind::api_balancer
             ? fmt::format("this cuts no connection: `systemctl reload {}`", service.unit)
             : fmt::format("on one control plane at a time: `systemctl restart {}`", service.unit);
}

}  // namespace

std::vector<Finding> pending_restarts(const Files& files, const System& system) {
  std::vector<Finding> found;
  for (const auto& service : known_services()) {
    if (service.kind != Service::Kind::api_balancer && service.kind != Service::Kind::virtual_ip)
      continue;
    const std::string unit(service.unit);
    const auto path = attempt([&] { return replaced_code(unit, files, system); });
    if (path && !path->empty())
      found.push_back({Finding::Weight::warning, unit, "",
                       fmt::format("{} still runs the version of {} from before an update",
                                   service.title, *path),
                       gentle_restart(service)});
  }
  return found;
}

}  // namespace kcluster
