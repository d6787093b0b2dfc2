#pragma once
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "config/machines.h"
#include "kube/client.h"
#include "machines/executor/fleet.h"
#include "workflow/runner.h"

namespace kcluster {

/// What the machines say of themselves. Those that fail are left in the fleet; it throws nothing.
Survey gather_facts(const MachinesFile& file, Fleet& fleet);

/// Sets which control plane leads, and whether there is a cluster. Throws Error (exit preflight)
/// unless every control plane responds.
void choose_leader(const MachinesFile& file, const Fleet& fleet, Survey& survey);

/// The machines of a file, with what is known of them.
class Members {
 public:
  using Names = std::vector<std::string>;

  Members(const MachinesFile& machines, Fleet& connections, Runner& own_runner, Survey known);

  /// Throws Error (exit preflight) unless they are the nodes of one cluster that the file calls
  /// them.
  void require_cluster() const;
  /// Adds the cluster's Nodes to the survey.
  void read_nodes();

  const MachineFacts& facts(const std::string& name) const {
    return survey.machine(name).facts.value();
  }

  /// A control plane through which the cluster is reached; another than `avoid`, if there is one.
  Remote& control_plane(const std::string& avoid = {});
  Client api(const std::string& avoid = {});

  bool has_etcd_member(const std::string& name);

  /// What `join-command -o json` prints. One serves the whole run, and any thread may ask for it.
  Json invitation(bool for_control_planes);
  /// The same, once the cluster has the joins of this run's workers on record.
  Json invitation_to_join(bool for_control_planes);
  bool has_invited() const { return !invitation_.is_null(); }
  /// Deletes the tokens of this run and of earlier ones. If that fails, they expire by themselves.
  void withdraw_invitations();

  const MachinesFile& file;
  Fleet& fleet;
  Runner& runner;
  Ports& here;
  Survey survey;
  std::set<std::string> left_out;  ///< by the user; a control plane among them is still connected
  std::mutex recording;  ///< lanes take turns at the machines' records, which are one object
  std::mutex checking;   ///< and at `check`, of which the leader serves one at a time

 private:
  std::mutex inviting_;
  Json invitation_;
  bool has_recorded_joins_ = false;
};

}  // namespace kcluster
