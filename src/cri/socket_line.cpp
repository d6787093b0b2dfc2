#include "cri/socket_line.h"

#include <fmt/format.h>

#include "base/timed_out.h"

namespace kcluster {
namespace {

using Code = CallStatus::Code;

ChannelOptions options_for(const std::string& socket,
                           std::vector<std::pair<std::string, std::string>> metadata) {
  constexpr std::string_view kScheme = "unix://";
  ChannelOptions made;
  made.endpoint.timeout = std::chrono::seconds(10);  // nobody there refuses at once
  made.socket = socket.starts_with(kScheme) ? socket.substr(kScheme.size()) : socket;
  made.largest_answer = 16u << 20;  // as the kubelet and crictl allow
  made.metadata = std::move(metadata);
  return made;
}

}  // namespace

SocketLine::SocketLine(const std::string& socket, std::stop_token stop,
                       std::vector<std::pair<std::string, std::string>> metadata)
    : Channel(options_for(socket, std::move(metadata)), std::move(stop)), socket_(socket) {}

void SocketLine::check(const CallStatus& status, const std::string& doing) const {
  if (status.ok()) return;
  if (stop().stop_requested()) throw Interrupted();
  const std::string what =
      fmt::format("{}: the container runtime at {}: {}", doing, socket_, status.message);
  switch (status.code) {
    case Code::deadline_exceeded:
      throw TimedOut(what, "it may be busy: run the same command again");
    case Code::unavailable:
      throw Silence(what, "check that the container runtime runs: systemctl status containerd");
    case Code::unimplemented:
      throw Error(what,
                  "it must support CRI v1; in containerd, \"cri\" must not be in disabled_plugins "
                  "of /etc/containerd/config.toml");
    case Code::permission_denied:
      throw Error(what, "run as root");
    default:
      throw Error(what, "see the runtime's log: journalctl -u containerd -n 50");
  }
}

}  // namespace kcluster
