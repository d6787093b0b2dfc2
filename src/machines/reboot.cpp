#include "machines/reboot.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "kube/objects.h"
#include "kubernetes/names.h"
#include "machines/members.h"
#include "machines/remote.h"
#include "phases/metrics.h"
#include "phases/reconfigure/cluster.h"
#include "pki/digest.h"
#include "report/columns.h"

namespace kcluster {
namespace {

constexpr const char* kProgress = "kcluster-reboot";

std::string boot_id(Remote& remote) {
  return std::string(trim(remote.read("/proc/sys/kernel/random/boot_id")));
}

bool needs_reboot(Remote& remote) { return remote.run({"test", "-e", kRebootRequired}).exit == 0; }

class RollingReboot {
 public:
  RollingReboot(const RebootOptions& options, Members& members)
      : options_(options),
        members_(members),
        maintenance_(options.drain, members),
        request_(hex(sha256(fmt::format("{} {}", options.if_needed, options.run)))) {}

  void run() {
    const auto done = done_before();
    Members::Names due;
    Rows actions;
    for (const auto& machine : members_.file.machines) {
      const auto& name = machine.name;
      const bool finished = std::ranges::count(done, name) > 0;
      const bool idle =
          options_.if_needed && options_.run.empty() && !needs_reboot(members_.fleet.at(name));
      if (maintenance_.is_unfinished(name) || (!finished && !idle)) due.push_back(name);
      actions.push_back({name, !due.empty() && due.back() == name ? summary()
                               : finished ? "nothing: the interrupted run has done it"
                                          : "nothing: it needs no reboot"});
    }
    if (due.empty() && done.empty()) return members_.finish("no machine needs a reboot");
    if (!members_.approve(actions, question())) return;
    if (done.empty())
      members_.api().create_or_update(config_map(
          names::kube_system, kProgress,
          {{"request", request_}, {"started", rfc3339(members_.here.clock.now())}, {"done", ""}}));
    maintenance_.roll(
        due, summary(), [this](const std::string& name) { work(name); },
        [this](const std::string& name) { note_done(name); });
    members_.api().remove(system_config_map(kProgress));
    members_.finish(
        fmt::format("rebooted {} of {} machines", rebooted_.load(), members_.file.machines.size()));
  }

 private:
  std::string summary() const {
    return std::string("drain, ") + (options_.run.empty() ? "" : "run the command, ") +
           (options_.if_needed ? "reboot if needed" : "reboot");
  }

  std::string question() const {
    return std::string(members_.control_planes().size() > 2
                           ? ""
                           : "The API is down while a control plane reboots.\n") +
           "Go ahead?";
  }

  Members::Names done_before() const {
    const auto progress = members_.api().get(system_config_map(kProgress)).value_or(Json());
    const auto started = parse_time(string_in(progress, "/data/started"));
    if (string_in(progress, "/data/request") != request_ || !started ||
        members_.here.clock.now() - *started > std::chrono::days(1))
      return {};
    auto done = split(string_in(progress, "/data/done"), ' ');
    std::erase(done, "");
    return done;
  }

  void note_done(const std::string& name) {
    members_.api(name).change(system_config_map(kProgress), [&](Json& progress) {
      progress["data"]["done"] = string_in(progress, "/data/done") + " " + name;
    });
  }

  void work(const std::string& name) {
    auto& remote = members_.fleet.at(name);
    if (!options_.run.empty())
      remote.step("run the command",
                  {"env", "--chdir=/", "DEBIAN_FRONTEND=noninteractive", "sh", "-c", options_.run});
    const auto id = !options_.if_needed || needs_reboot(remote) ? reboot(name) : boot_id(remote);
    maintenance_.await_node(name, [&](const Json& node) -> std::optional<std::string> {
      if (string_in(node, "/status/nodeInfo/bootID") == id) return std::nullopt;
      return "its kubelet has not reported since the boot";
    });
  }

  /// Returns the new boot ID.
  std::string reboot(const std::string& name) {
    auto* remote = &members_.fleet.at(name);
    const auto before = boot_id(*remote);
    maintenance_.hand_over(name);
    const auto asked = attempt([&] {
      return remote->run({"systemctl", "reboot"});
    });  // the connection may end first
    if (asked && asked->exit == 1 && !asked->err.empty()) require_success(*asked);
    std::string now;
    const auto look = [&] {
      if (remote == nullptr) remote = &members_.fleet.reconnect(name);
      return now = boot_id(*remote);
    };
    members_.here.clock.await(
        name + " to boot", maintenance_.timeout(), [&]() -> std::optional<std::string> {
          const auto seen = attempt(look);
          if (seen)
            return now.empty() || now == before
                       ? std::optional<std::string>("it has not shut down yet")
                       : std::nullopt;
          remote = nullptr;
          throw Silence(seen.why, "check its console; once it is back, run the same command again");
        });
    ++rebooted_;
    return now;
  }

  const RebootOptions& options_;
  Members& members_;
  Maintenance maintenance_;
  std::string request_;
  std::atomic<std::size_t> rebooted_ = 0;
};

}  // namespace

void reboot_machines(const RebootOptions& options, Members& members) {
  RollingReboot(options, members).run();
}

}  // namespace kcluster
