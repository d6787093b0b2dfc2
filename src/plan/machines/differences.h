#pragma once
#include <string>
#include <vector>

#include "config/machines.h"
#include "plan/machines/plan.h"

/// Where machines and their Nodes differ from the file.
namespace kcluster {

/// Of "containerd", "cri-o", "kubelet", "keepalived" and "haproxy". A member's kubelet is replaced
/// later.
std::vector<std::string> missing_packages(const MachinesFile& file, const SeenMachine& machine);
/// "containerd" or "cri-o", installed or not; "" for a member, and for any other runtime.
std::string runtime_to_set_up(const MachinesFile& file, const SeenMachine& machine);
/// What the set-up scripts are run for: the missing packages, and the runtime of every new machine,
/// because one that came with Docker or as a bare package does not suit Kubernetes yet.
std::vector<std::string> packages_to_set_up(const MachinesFile& file, const SeenMachine& machine);
/// The version that the machine's Node reports.
std::string running_kubelet(const Survey& survey, const SeenMachine& machine);
std::vector<std::string> unlisted_nodes(const MachinesFile& file, const Survey& survey);
/// Those of them that are control planes and have stopped reporting. etcd takes no new member
/// beside them.
std::vector<std::string> lost_control_planes(const MachinesFile& file, const Survey& survey);
/// Whether the cluster still has a node or an etcd member of its name, while the machine is in no
/// cluster: it was reinstalled, or another one has taken its line in the file.
bool has_predecessor(const Survey& survey, const SeenMachine& machine);

/// Whether --prune or --replace allows the removal of a node that is not in the file.
bool may_remove(const ApplyChoices& choices, const std::string& node);

/// Whether its API server advertises an address that the machine lacks: an old one, or a NAT's.
bool has_lost_address(const SeenMachine& machine);
/// Whether the cluster knows this member by another address than the file's.
bool needs_move(const MachinesFile& file, const Survey& survey, const SeenMachine& machine);
/// "" unless the Node has a valid one.
std::string internal_address(const Json& node);

/// The Node with the file's labels and taints. An annotation remembers them, so that those which
/// leave the file are removed and all others stay.
Json marked_node(Json node, const MachineSpec& spec);
/// That annotation: labels and taints.
Json applied_marks(const Json& node);

/// Half way through `certs rotate-ca --compromised`, the nodes of one cluster share no CA. This
/// gives each of them both.
void accept_changing_cas(Survey& survey);

/// Machines that are not what the file calls them, or are of another cluster than the leader.
/// `endpoint` is the file's; "": it has none.
std::vector<Finding> identity_faults(const Survey& survey, const std::string& endpoint = {});
/// What else the file asks for that cannot be done.
std::vector<Finding> apply_faults(const MachinesFile& file, const Survey& survey,
                                  const ApplyChoices& choices);

/// Whether two lists of CA pins have one in common.
bool share_a_pin(const std::vector<std::string>& some, const std::vector<std::string>& others);

/// "IP:PORT" of that control plane, as the file wants it.
std::string api_server_of(const MachinesFile& file, const MachineSpec& machine);
/// The same of the control planes that are in the cluster, as they are now.
std::vector<std::string> running_api_servers(const MachinesFile& file, const Survey& survey);

}  // namespace kcluster
