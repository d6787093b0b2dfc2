#pragma once
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "machines/plan/fleet_plan.h"

/// The planners of `certs` with -f. How many steps a change needs, only the nodes
/// can tell, so most of them plan again from what the run has performed.
namespace kcluster {

/// Or recovers them. Its output lists them with their new dates.
struct RenewCertificates : RunsCommand {
  NotYet missing(ActionRun& run) const;
};

/// Begins a rotation, its rollback or its next stage.
struct LeadRotation : RunsCommand {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

struct FollowRotation : RunsCommand {
  std::string stage;
  NotYet missing(ActionRun& run) const;
};

/// With a new invitation.
struct RecoverWorker {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// What the leader has made for the other control planes, while its own step still runs.
using PendingKeys = std::shared_ptr<std::optional<Secret>>;

/// After a compromise. The leader's step goes on, and waits for the other control planes.
struct CreateNewCas {
  NodeCommand command;
  PendingKeys keys;
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// On all control planes at once.
struct ReplaceCas {
  RotationChoices choices;
  PendingKeys keys;
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// On a node that follows later, with the keys that the leader keeps for it.
struct TakeOverKeys {
  RotationChoices choices;
  std::string stage;
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// `arguments` are the names and flags of `certs renew`.
FleetPlan plan_renewal(const MachinesFile& file, const Survey& survey,
                       const std::vector<std::string>& arguments);

FleetPlan plan_certificate_recovery(const MachinesFile& file, const Survey& survey);

/// Through all stages, to the end of the rotation or of its rollback. `rotation` is null
/// if none is under way.
FleetPlan plan_ca_rotation(const MachinesFile& file, const Survey& survey, const Json& rotation,
                           const RotationChoices& choices);

}  // namespace kcluster
