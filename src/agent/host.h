#pragma once
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/secret.h"
#include "machines/transport/protocol.h"

namespace kcluster {

/// A program that the agent starts.
struct Launch {
  std::string summary;
  std::vector<std::string> argv;
  Secret input;
  std::string fleet_run;  ///< for kFleetRunVariable; "": the driver holds no lock
  bool is_kcluster = false;
  std::string packages = {};  ///< for kPackagesVariable; "": apt's own sources count
};

/// What an agent needs of its machine and its connection, besides the ports.
class AgentHost {
 public:
  virtual ~AgentHost() = default;

  /// Sends an event to the driver.
  virtual void say(const Json& event) = 0;
  virtual long pid() const = 0;
  /// Takes kFleetLock, and writes the note into it; nullptr if another agent holds it.
  virtual std::unique_ptr<HeldLock> lock(const std::string& note) = 0;
  virtual bool answers_tcp(const TcpTarget& target) const = 0;
  virtual bool has_libcurl() const = 0;

  /// As in host/pod_packets.h. The first call of the second begins to listen.
  virtual void send_pod_packet(const std::string& own, const std::string& machine) const = 0;
  virtual std::set<std::string> pod_packet_senders() = 0;

  /// It ends with the connection.
  virtual Ending run(const Launch& launch) = 0;
  /// A step outlives the connection. A machine has one at a time.
  virtual void start_step(const Launch& launch) = 0;
  /// Its summary; nullopt: none is running.
  virtual std::optional<std::string> running_step() const = 0;
  /// Says its progress events, from the first, until it ends.
  virtual Ending follow_step() = 0;
};

}  // namespace kcluster
