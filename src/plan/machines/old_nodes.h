#pragma once
#include <string>
#include <vector>

#include "base/json.h"
#include "config/machines.h"
#include "plan/machines/survey.h"

/// A machine that was reinstalled joins with a new Node. That gets what people had set on the old
/// one, but nothing that describes the old machine.
namespace kcluster {

/// The Node with only those labels, annotations and taints, its role and its cordon.
Json inheritance_of(const Json& node);

/// What of it a new Node of its role would lack, such as "label disk=ssd"; empty if nothing.
std::vector<std::string> inherited_marks(const Json& inheritance);

/// With the taints that the machine registers with, so that no pod is scheduled there before.
/// `applied` is of applied_marks().
MachineSpec with_inherited_taints(MachineSpec spec, const Json& inheritance, const Json& applied);

/// The new Node with the rest; what it has already stays.
Json with_inheritance(Json node, const Json& inheritance);

/// The labels and taints that an earlier `apply` has set on the machine's Node, or on the old Node
/// that it inherits from. They are those of the survey, whatever a kubelet has written since.
Json applied_marks_of(const SeenMachine& machine, const Survey& survey);

}  // namespace kcluster
