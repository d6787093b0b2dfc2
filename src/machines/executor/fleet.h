#pragma once
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/error.h"
#include "config/machines.h"
#include "machines/transport/connector.h"
#include "machines/transport/remote.h"

namespace kcluster {

/// Gets a machine's progress events, from any thread. Those of a whole action have no subject.
using MachineEvents = std::function<void(const std::string& machine, const Json& event)>;

/// The connections to a file's machines, and what has failed on which.
class Fleet {
 public:
  /// Starts a machine's agent, as Login::open does.
  using OpenAgent = std::function<std::unique_ptr<Connection>(
      const SshTarget&, const std::function<void()>& responds)>;

  Fleet(const MachinesFile& file, OpenAgent open_agent, MachineEvents events)
      : file_(file), open_agent_(std::move(open_agent)), events_(std::move(events)) {}

  /// On the user's request, before any connection. From now on the worker counts as unreachable,
  /// but it is none of the failures().
  void leave_out(const std::string& worker);
  bool is_left_out(const std::string& machine) const { return left_out_.contains(machine); }

  /// Connects to all machines now. Workers that are still silent when the others are connected
  /// count as unreachable, so that nobody waits for their timeout.
  void connect();
  /// Waits for that timeout. True if some responded after all and nothing else has failed: they are
  /// then connected and locked like the others.
  bool admit_latecomers();

  /// Connects at the first use. Also for a machine that is not in the file.
  Remote& at(const MachineSpec& machine);
  Remote& at(const std::string& name);

  /// Runs the job for every machine that has not failed, side by side.
  void each(const std::function<void(const MachineSpec&, Remote&)>& job);
  /// Whether the job succeeded; else the machine has failed. Only an interruption is thrown.
  bool attempt_on(const std::string& machine, const std::function<void()>& job);
  /// The same, shown as one action of that machine.
  bool perform(const std::string& machine, const std::string& summary,
               const std::function<void()>& job);
  /// With the subject under which a later step repeats it, it is shown only once.
  void warn(const std::string& machine, const std::string& text,
            const std::string& subject = {}) const;
  void notify(const std::string& machine, const std::string& text) const;

  /// Each warning so far, once, with the machines that it was for.
  std::map<std::string, std::set<std::string>> warnings() const;

  /// Locks every machine in that user's name, and waits for steps of an earlier run.
  void lock(const std::string& who);

  std::optional<Finding> failure(const std::string& machine) const;
  std::vector<Finding> failures() const;
  bool is_unreachable(const std::string& machine) const;
  /// Whether one of them is unreachable.
  bool lacks_control_plane() const;
  /// Throws Error (exit preflight) with these faults and all failures, but for unreachable workers.
  void refuse_if_unfit(std::vector<Finding> faults = {}) const;
  /// Throws Error that names every machine that failed.
  void require_no_failure() const;
  /// After its reboot: opens a new connection, and locks the machine again. Nobody may be using the
  /// old one.
  Remote& reconnect(const std::string& name);

  /// For a failure that the caller reports in a better way.
  void forget_failure(const std::string& machine);
  /// Forgets the failures and their connections, to try again.
  void retry();

 private:
  Remote& open(const MachineSpec& machine, const std::function<void()>& responds);
  void publish(const std::string& machine, const Json& event) const;
  bool record_failure(const std::string& machine, const std::function<void()>& job);
  /// Whether it has failed in a way that keeps a run from starting.
  bool is_unfit(const MachineSpec& machine) const;
  void fail(const std::string& machine, const Error& error);

  const MachinesFile& file_;
  OpenAgent open_agent_;
  MachineEvents events_;
  mutable std::mutex lock_;
  std::map<std::string, std::unique_ptr<Remote>> remotes_;
  std::map<std::string, Finding> failures_;
  std::set<std::string> unreachable_, left_out_;
  mutable std::map<std::string, std::set<std::string>> warnings_;
  std::string who_;
  bool latecomers_ = false;
  std::optional<Connector> connector_;  ///< last, so that it ends first
};

}  // namespace kcluster
