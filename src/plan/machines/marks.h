#pragma once
#include <map>
#include <string>
#include <vector>

#include "base/json.h"
#include "config/machines.h"

/// A Node's labels and taints. `apply` records those that it has set, so that the ones which leave
/// the file are removed, and all others stay.
namespace kcluster {

/// In kube-system, where no kubelet can write. It has a record for each machine.
inline constexpr const char* kMachineRecords = "kcluster-machines";
/// A ConfigMap with a key for each worker that has got a token, until its join has finished.
inline constexpr const char* kBegunJoins = "kcluster-joins";
/// Where earlier releases kept the labels and taints. A kubelet can write it.
inline constexpr const char* kAppliedAnnotation = "kcluster/applied";

/// By machine: its "labels", "taints" and "address" in the file, and the "uid" of its Node.
using MachineRecords = std::map<std::string, Json>;

Json machine_record(const MachineSpec& spec, const Json& node);

/// Those "labels" and "taints" of the old annotation that the Node really has.
Json annotated_marks(const Json& node);

/// The machine's record, else the old annotation. Of a worker's annotation, only what its kubelet
/// could remove by itself counts.
Json applied_marks(const MachineRecords& records, const std::string& machine, const Json& node);

/// The Node with the file's labels and taints instead of the applied ones.
Json marked_node(Json node, const MachineSpec& spec, const Json& applied);

/// What the first Node has and the second lacks, such as "label disk" and "taint gpu:NoSchedule".
std::vector<std::string> removed_marks(const Json& before, const Json& after);

}  // namespace kcluster
