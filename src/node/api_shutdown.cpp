#include "node/api_shutdown.h"

#include <fmt/format.h>
#include <algorithm>

#include "base/attempt.h"
#include "base/net.h"
#include "base/text.h"
#include "config/duration.h"
#include "diagnosis/network_remedies.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "node/endpoint/api_forwarding.h"
#include "node/endpoint/virtual_ip.h"
#include "status/health_probes.h"
#include "status/leftovers.h"

namespace kcluster {
namespace {

constexpr Seconds kLongestHold{90};

}  // namespace

unsigned shutdown_seconds(const Files& files) {
  const auto command = attempt([&] { return component_command("kube-apiserver", files); });
  const auto seconds = [&](const char* flag) {
    const auto given = parse_duration(flag_value(*command, flag).value_or(""));
    return std::chrono::ceil<Seconds>(given.value_or(Duration::zero())).count();
  };
  if (!command || seconds(flag_names::shutdown_delay) <= 0) return 0;
  return static_cast<unsigned>(seconds(flag_names::shutdown_delay) +
                               std::max<Seconds::rep>(0, seconds(flag_names::watch_grace)));
}

unsigned api_server_grace(unsigned usual, const Files& files) {
  constexpr unsigned kForLastRequests = 5;
  const auto needed = shutdown_seconds(files);
  return needed == 0 || usual == kNoGrace ? usual : needed + kForLastRequests;
}

void divert_virtual_ip(Files& files, System& system, const Tell& sink) {
  if (shutdown_seconds(files) == 0 ||
      !forward_virtual_ip(NewConnections::forwarded, files, system, sink))
    hand_over_virtual_ip(files, system, sink);
}

// Calico keeps moving its own rule to the top of the filter table's INPUT, where it accepts pods.
// The mangle table's INPUT comes before that, and after the Service's address has been translated.
void hold_new_connections(const std::string& program, const Files& files, System& system) {
  attempt([&] {
    const auto command = component_command("kube-apiserver", files);
    const auto address =
        required(parse_ip(flag_value(command, flag_names::advertise_address).value_or("")),
                 "the API server advertises no address");
    const auto iptables = [&](const char* verb, int seconds_for_lock) {
      return fmt::format(
          "{} -w {} -t mangle {} INPUT ! -i lo -p tcp --syn --dport {} -m comment --comment {} "
          "-j DROP",
          iptables_for(address.family), seconds_for_lock, verb,
          std::stoi(flag_value(command, flag_names::secure_port).value_or("6443")), kHoldComment);
    };
    return system.run({"systemd-run", "--quiet", "--collect", std::string("--unit=") + kHoldComment,
                       "--property=ExecStartPre=" + iptables("-I", 2),
                       "--property=ExecStopPost=" + iptables("-D", 60),
                       fmt::format("--property=RuntimeMaxSec={}", kLongestHold.count()), program,
                       "agent", "--await-api-restart"});
  });
}

void await_api_restart(const ReadPorts& ports) {
  const auto is_ready = [&] {
    const auto response = attempt([&] {
      const Endpoint anonymous{.verify = Endpoint::Verify::no, .timeout = Seconds(1)};
      const auto probe = component_probe("kube-apiserver", {}, anonymous, ports.files);
      return ports.http(probe.endpoint)->get("/readyz");
    });
    constexpr int kUnauthorized = 401;  // it takes no anonymous requests, so that is all it says
    return response && (response->ok() || response->status == kUnauthorized);
  };
  for (const bool wanted : {false, true})
    ports.clock.await("the API server to restart", kLongestHold, [&] {
      return is_ready() == wanted ? std::nullopt : std::optional<std::string>("it has not yet");
    });
}

}  // namespace kcluster
