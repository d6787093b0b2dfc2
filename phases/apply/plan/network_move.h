#pragma once
#include <string>
#include <vector>

#include "machines/plan/fleet_plan.h"

/// The move of a running cluster from the built-in pod network to Calico. The built-in network's
/// ConfigMap is its journal: it is marked first, and removed last.
namespace kcluster {

struct BeginNetworkMove {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

struct LeaveBuiltinNetwork : RunsCommand {
  NotYet missing(ActionRun& run) const;
};

/// For a Calico that came while the bridge was there, and may have taken its address.
struct RestartCalico {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

struct FinishNetworkMove {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// What users will notice.
std::string notice_of_network_move(const Survey& survey);

/// For a run that ends between the beginning and the end of the move.
inline constexpr const char* kPodsStayStopped =
    "the pods that the move to Calico stops, including the cluster's DNS, stay stopped until "
    "Calico runs, so run `apply` again until it has finished";

/// Whether this run or an earlier one has begun the move, and it has not finished.
bool is_amid_network_move(const FleetPlan& plan, const Survey& survey);

/// Machines that stand in the way of the move, and processors that are too old for Calico.
std::vector<Finding> pod_network_faults(const MachinesFile& file, const Survey& survey);

void add_move_to_calico(const MachinesFile& file, const Survey& survey, FleetPlan& plan);

}  // namespace kcluster
