#pragma once
#include <memory>
#include <string>

#include "agent/host.h"
#include "ports/ports.h"

namespace kcluster {

/// The machine's end of transport/protocol.h. Its lock and its spool end with it.
class Agent {
 public:
  virtual ~Agent() = default;
  /// The response. `bytes` are those that came with the request, and then those that go with it.
  virtual Json answer(const Json& request, std::string& bytes) = 0;
};

std::unique_ptr<Agent> make_agent(AgentHost& host, Ports& ports);

}  // namespace kcluster
