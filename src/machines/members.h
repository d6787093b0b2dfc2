#pragma once
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "config/machines.h"
#include "kube/client.h"
#include "machines/fleet.h"
#include "report/columns.h"
#include "workflow/confirm.h"
#include "workflow/runner.h"

namespace kcluster {

/// The machines of a file, for a command that takes them through kcluster's own steps.
class Members {
 public:
  using Names = std::vector<std::string>;

  /// Asks them who they are. Throws Error (exit preflight) unless every control plane responds.
  Members(const MachinesFile& machines, Fleet& connections, Runner& own_runner, Approve approve);

  /// Throws Error (exit preflight) unless they are the nodes of one cluster that the file calls
  /// them.
  void require_cluster() const;

  const MachineFacts& facts(const std::string& name) const {
    return survey.machine(name).facts.value();
  }
  Names control_planes() const;  ///< the leader first
  Names workers() const;         ///< those that were reached

  /// Shows the report so far and a table of machines and actions, and asks. False in a dry run.
  bool approve(const Rows& actions, const std::string& question);

  /// Shows the job as an action of that machine. Throws Error if it fails.
  void perform(const std::string& name, const std::string& summary,
               const std::function<void()>& job);
  /// Side by side. Throws once all have ended.
  void perform_each(const Names& names, const std::string& summary,
                    const std::function<void(const std::string& name)>& job);

  /// Runs kcluster there as a step, and returns what it printed with -o json.
  Json command(const std::string& name, Names words, std::string_view input = {});
  /// Both: the command as an action.
  Json run(const std::string& name, const std::string& summary, const Names& words,
           std::string_view input = {});

  /// A control plane through which the cluster is reached; another than `avoid`, if there is one.
  Remote& control_plane(const std::string& avoid = {});
  Client api(const std::string& avoid = {});

  /// Gives the user's kubeconfig the leader's present credentials.
  void refresh_kubeconfig();

  /// After keys have changed: has the leader's backup timer take one. False if there is no timer,
  /// or if it fails, which is left in the fleet.
  bool take_backup();
  bool can_take_backup() const;

  /// Adds the actions that were performed to the report, with these closing words.
  void finish(const std::string& summary);

  const MachinesFile& file;
  Fleet& fleet;
  Runner& runner;
  Ports& here;
  Survey survey;

 private:
  bool attempt_action(const std::string& name, const std::string& summary,
                      const std::function<void()>& job);

  Approve approve_;
  std::mutex lock_;
  Json performed_ = Json::array();
  std::optional<Result> kubeconfig_;
};

}  // namespace kcluster
