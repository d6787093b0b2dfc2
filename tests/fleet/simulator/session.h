#pragma once
#include <future>
#include <memory>
#include <optional>
#include <string>

#include "agent/agent.h"
#include "tests/fleet/simulator/process.h"

namespace kcluster::simulated {

/// The real agent on a simulated machine, for as long as one connection lasts.
class AgentSession : public AgentHost {
 public:
  explicit AgentSession(Computer& computer);

  /// Throws Unreachable once the machine has gone down.
  void require_machine() const;
  /// Likewise.
  Json answer(const Json& request, std::string& bytes, const Connection::Events& events);

  void say(const Json& event) override { events_(event); }
  long pid() const override { return kAgentPid; }
  std::unique_ptr<HeldLock> lock(const std::string& note) override;
  bool answers_tcp(const TcpTarget&) const override { return true; }
  bool has_libcurl() const override { return !computer_.lacks_libcurl; }
  void send_pod_packet(const std::string& own, const std::string& machine) const override;
  std::set<std::string> pod_packet_senders() override;
  Ending run(const Launch& launch) override;
  void start_step(const Launch& launch) override;
  std::optional<std::string> running_step() const override;
  Ending follow_step() override;

 private:
  Computer& computer_;
  unsigned boots_;
  Process process_;
  Platform platform_;
  Connection::Events events_;
  std::unique_ptr<Agent> agent_;
  std::string summary_;
  std::future<Ending> step_;  ///< it runs to its end, also if nobody follows it
};

}  // namespace kcluster::simulated
