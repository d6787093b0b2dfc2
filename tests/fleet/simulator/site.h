#pragma once
#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/fleet/simulator/clock.h"
#include "tests/fleet/simulator/computer.h"
#include "tests/fleet/simulator/datastore.h"

namespace kcluster::simulated {

/// A load balancer in front of all API servers.
inline constexpr const char* kBalancer = "https://10.0.0.100:6443";

/// How the next programs end whose command line has that text.
struct ScriptedProgram {
  std::string text;
  Outcome outcome;
  unsigned times = 0;
};

/// All machines, and what has happened on them.
struct Site {
  Computer& named(const std::string& name);
  /// The machine of that URL's host, as `from` sees it; nullptr if there is none.
  Computer* addressed(const std::string& url, Computer& from);
  /// The machine whose API server responds at that URL; nullptr if none does.
  Computer* api_server(const std::string& url, Computer& from);
  void reconcile_control_planes();

  /// Notes an incident if the machine still has pods that a drain would have evicted.
  void require_drained(Computer& computer, const std::string& what);
  /// Notes an incident if an API server or a kubelet of this cluster is outside the skew policy.
  void require_allowed_skew(const Computer& changed);
  /// Returns its outcome, if that is scripted.
  std::optional<Outcome> note_program(const Computer& computer, const std::string& line);

  std::recursive_mutex mutex;
  SharedClock clock;
  std::map<std::string, Computer> computers;  ///< by address
  std::set<Computer*> control_planes;         ///< those that have ever run a static pod
  std::map<std::string, Datastore> datastores;
  std::deque<StoredState> saved;  ///< what each database file stands for
  std::vector<ScriptedProgram> scripted;
  Json new_proxies = Json::object();  ///< annotations for kube-proxy's pods from now on

  Words incidents;  ///< what must never happen
  Words programs;   ///< "MACHINE: COMMAND LINE" of those that are not kcluster

  std::size_t api_requests = 0;
  std::size_t api_bytes = 0;  ///< in the responses
};

}  // namespace kcluster::simulated
