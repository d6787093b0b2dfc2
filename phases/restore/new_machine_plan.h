#pragma once
#include <optional>
#include <string>

#include "phases/backup/replacement/plan.h"
#include "phases/backup/stored_data.h"
#include "phases/restore/notes.h"
#include "phases/restore/workflow.h"
#include "plan/preflight.h"

namespace kcluster {

/// All that `etcd restore --pki` does.
struct NewMachinePlan {
  const ArchivedNode* archived = nullptr;
  StoredData stored;
  NewMachine machine;
  Replacement replacement;
  NewMachineNote note;  ///< as an earlier run has left it, or as the first phase writes it

  /// What the machine will run, as far as checks and waits need to know it.
  Config config;
  std::optional<std::vector<Taint>> taints;  ///< that the user has asked for
  PreflightPlan preflight;
  BegunRestore begun;
  EtcdRestorePlan etcd;  ///< with an external etcd, only its spec and the choices are set
  ApiPlan api;
  WaitPlan wait;
  std::string endpoint_url;  ///< in admin.conf
  std::string virtual_ip;    ///< "": this machine starts none
  bool has_api_balancer = false;
  Time began;

  bool has_own_etcd() const { return !config.cluster.external_etcd; }
  /// Of several, the first does what the cluster needs only once.
  bool is_first() const {
    return machine.members.empty() || machine.members.front().name == machine.name;
  }
};

/// Reads the machine, and changes nothing. Throws Error if the backup cannot be restored there.
/// `backup` must outlive the plan.
NewMachinePlan plan_new_machine(const RestoreOptions& options, const BackupFile& backup,
                                const Advance& pace, const Ports& observed);

/// Throws Error (exit usage) if the machine is a control plane that no restore has made.
void require_new_machine(const Files& files);

}  // namespace kcluster
