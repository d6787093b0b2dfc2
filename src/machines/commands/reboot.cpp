#include "machines/commands/reboot.h"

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
#include "machines/executor/members.h"
#include "machines/transport/remote.h"
#include "phases/reconfigure/cluster.h"
#include "pki/digest.h"

namespace kcluster {
namespace {

constexpr const char* kProgress = "kcluster-reboot";

std::string boot_id(Remote& remote) {
  return std::string(trim(remote.read("/proc/sys/kernel/random/boot_id")));
}

class RollingReboot {
 public:
  RollingReboot(const RebootOptions& options, Members& members)
      : options_(options),
        members_(members),
        request_(hex(sha256(fmt::format("{} {}", options.if_needed, options.run)))) {}

  void run(Executor& executor) {
    members_.fleet.require_no_failure();
    members_.read_nodes();
    members_.survey.rebooted = done_before();
    if (!members_.runner.dry_run()) release_abandoned_lock(members_);
    const FleetCommand command{
        .plan = [this](const Survey& survey) { return plan_reboot(survey, options_); },
        .handlers = {std::bind_front(&RollingReboot::work, this),
                     std::bind_front(&RollingReboot::checkpoint, this)}};
    if (executor.run(command, members_) && ended_)
      std::ranges::find(members_.here.report.results, "performed", &Result::name)->words =
          fmt::format("rebooted {} of {} machines\n", rebooted_.load(),
                      members_.file.machines.size());
  }

 private:
  void checkpoint(const std::string& name) {
    ended_ = name == kRebootEnds;
    if (ended_) return void(members_.api().remove(system_config_map(kProgress)));
    members_.api().create_or_update(config_map(
        names::kube_system, kProgress,
        {{"request", request_}, {"started", rfc3339(members_.here.clock.now())}, {"done", ""}}));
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

  void work(const MachineAction& action, Maintenance& maintenance) {
    const auto& name = action.machine;
    auto& remote = members_.fleet.at(name);
    // needrestart would restart the very service that runs the command.
    if (!options_.run.empty())
      remote.step_of_program("run the command",
                             {"env", "--chdir=/", "DEBIAN_FRONTEND=noninteractive",
                              "NEEDRESTART_SUSPEND=1", "sh", "-c", options_.run});
    const auto id = !options_.if_needed || remote.facts().needs_reboot
                        ? reboot(name, maintenance.timeout())
                        : boot_id(remote);
    maintenance.await_node(name, [&](const Json& node) -> std::optional<std::string> {
      if (string_in(node, "/status/nodeInfo/bootID") == id) return std::nullopt;
      return "its kubelet has not reported since the boot";
    });
    note_done(name);
  }

  /// Returns the new boot ID.
  std::string reboot(const std::string& name, Millis timeout) {
    auto* remote = &members_.fleet.at(name);
    const auto before = boot_id(*remote);
    if (members_.survey.machine(name).spec.control_plane) remote->prepare_reboot();
    const auto asked = attempt([&] {
      return remote->run_program({"systemctl", "reboot"});
    });  // the connection may end first
    if (asked && asked->exit == 1 && !asked->err.empty()) require_success(*asked);
    std::string now;
    const auto look = [&] {
      if (remote == nullptr) remote = &members_.fleet.reconnect(name);
      return now = boot_id(*remote);
    };
    members_.here.clock.await(name + " to boot", timeout, [&]() -> std::optional<std::string> {
      const auto seen = attempt(look);
      if (seen)
        return now.empty() || now == before ? std::optional<std::string>("it has not shut down yet")
                                            : std::nullopt;
      remote = nullptr;
      throw Silence(seen.why, "check its console; once it is back, run the same command again");
    });
    ++rebooted_;
    return now;
  }

  const RebootOptions& options_;
  Members& members_;
  std::string request_;
  std::atomic<std::size_t> rebooted_ = 0;
  bool ended_ = false;
};

}  // namespace

void reboot_machines(const RebootOptions& options, Executor& executor, Members& members) {
  RollingReboot(options, members).run(executor);
}

}  // namespace kcluster
