#include "agent/serve.h"

#include <unistd.h>

#include <future>

#include "agent/agent.h"
#include "agent/step.h"
#include "base/text.h"
#include "host/dialog.h"
#include "host/fd.h"
#include "host/lock.h"
#include "host/pod_packets.h"
#include "host/probe.h"
#include "host/process.h"
#include "host/scratch_folder.h"
#include "http/real_http.h"
#include "status/leftovers.h"
#include "workflow/node_lock.h"

namespace kcluster {
namespace {

class RealAgentHost : public AgentHost {
 public:
  RealAgentHost(int input, int output, Ports& ports)
      : requests_(input),
        output_(output),
        ports_(ports),
        scratch_(ports.files, agent_directory(paths::agent_run, ::getpid())) {}

  void serve() {
    const auto agent = make_agent(*this, ports_);
    write_all(output_, std::string(kAgentReady) + "\n");
    while (const auto line = requests_.next(kDriverGone)) {
      if (line->empty()) continue;
      const auto request = parse_json(*line);
      auto bytes = request.contains("bytes")
                       ? requests_.take(request["bytes"].get<std::size_t>(), kDriverGone)
                       : "";
      if (!bytes) return;
      auto response = agent->answer(request, *bytes);
      if (!bytes->empty()) response["bytes"] = bytes->size();
      write_all(output_, message_line(response) + *bytes);
    }
  }

  void say(const Json& event) override { write_all(output_, message_line(event)); }
  long pid() const override { return ::getpid(); }

  std::unique_ptr<HeldLock> lock(const std::string& note) override {
    return lock_file(kFleetLock, note);
  }

  bool answers_tcp(const TcpTarget& target) const override {
    return kcluster::answers_tcp(target.address, target.port, Seconds(3));
  }

  bool has_libcurl() const override { return kcluster::has_libcurl(); }

  void send_pod_packet(const std::string& own, const std::string& machine) const override {
    kcluster::send_pod_packet(own, machine);
  }

  std::set<std::string> pod_packet_senders() override {
    if (!pod_packets_) pod_packets_.emplace();
    return pod_packets_->senders();
  }

  Ending run(const Launch& launch) override {
    auto& files = ports_.files;
    const auto& directory = scratch_.path();
    files.write(directory / "input", launch.input.reveal(), {0600, Secrecy::secret});
    auto argv = launch_command(launch, directory);
    argv.insert(argv.begin(), {"sh", "-c", R"(cd "$0" && exec "$@" <input)", directory.string()});
    std::stop_source stop;
    auto running =
        std::async(std::launch::async, [&] { return run_program(argv, {}, stop.get_token()); });
    while (running.wait_for(Millis(100)) != std::future_status::ready)
      if (requests_.hangs_up()) stop.request_stop();
    auto outcome = running.get();
    auto ending = ending_of(std::move(outcome), files.read(directory / "error").value_or(""));
    for (const auto* name : {"input", "error"}) files.remove(directory / name);
    return ending;
  }

  void start_step(const Launch& launch) override { kcluster::start_step(launch, ports_); }
  std::optional<std::string> running_step() const override {
    return kcluster::running_step(ports_);
  }

  Ending follow_step() override {
    auto heard = std::chrono::steady_clock::now();
    const auto pause = [&] {
      const auto now = std::chrono::steady_clock::now();
      if (requests_.next(Millis(100))) heard = now;
      if (requests_.ended() || now - heard > kDriverGone) throw Interrupted();
    };
    return kcluster::follow_step(
        ports_, [this](const Json& event) { say(event); }, pause);
  }

 private:
  LineReader requests_;
  int output_;
  Ports& ports_;
  ScratchFolder scratch_;
  std::optional<PodPacketListener> pod_packets_;
};

}  // namespace

void serve_driver(int input, int output, Ports& ports) {
  RealAgentHost(input, output, ports).serve();
}

}  // namespace kcluster
