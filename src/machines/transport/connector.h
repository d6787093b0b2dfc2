#pragma once
#include <functional>
#include <future>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "config/machines.h"

namespace kcluster {

/// Dials all machines at once, and tells the silent workers from the others without a timeout: they
/// have not responded at all in the time that the others needed to log in.
class Connector {
 public:
  /// Called at a machine's first sign of life. False: the run has gone on without it.
  using Responds = std::function<bool()>;
  /// Connects to one machine. False: its failure stops the run.
  using Dial = std::function<bool(const MachineSpec&, const Responds&)>;

  /// The machines must outlive it, and include a control plane.
  Connector(const std::vector<MachineSpec>& machines, Dial dial);

  /// Waits for the control planes and every worker that responds; the other workers. If the run
  /// stops anyway it waits for all, so that every fault is named. Call it once.
  std::set<std::string> silent();
  /// Waits for the silent ones, too; those of them that responded after all.
  std::set<std::string> late();

 private:
  void call(const MachineSpec& machine);
  bool hear(const std::string& machine);
  void finish(const std::string& machine, bool go_on);

  Dial dial_;
  std::mutex lock_;
  std::promise<std::set<std::string>> closing_;  ///< gets those that are silent then
  std::set<std::string> awaited_, silent_, late_;
  bool closed_ = false, stopped_ = false;
  std::vector<std::shared_future<void>> calls_;  ///< last, so that they end first
};

}  // namespace kcluster
