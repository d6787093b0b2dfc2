#pragma once
#include <string>
#include <vector>

#include "config/machines.h"
#include "plan/machines/survey.h"

/// Where machines and their Nodes differ from the file.
namespace kcluster {

/// Of "containerd", "cri-o", "kubelet", "keepalived" and "haproxy". A member's kubelet is replaced
/// later.
std::vector<std::string> missing_packages(const MachinesFile& file, const SeenMachine& machine);
/// "containerd" or "cri-o", installed or not; "" for a member, and for any other runtime.
std::string runtime_to_set_up(const MachinesFile& file, const SeenMachine& machine);
/// Of the runtime that it has or gets; "": that is not known.
std::string runtime_socket(const MachinesFile& file, const SeenMachine& machine);
/// What the set-up scripts are run for: the missing packages, and the runtime of every new machine,
/// because one that came with Docker or as a bare package does not suit Kubernetes yet.
std::vector<std::string> packages_to_set_up(const MachinesFile& file, const SeenMachine& machine);
/// The version that the machine's Node reports.
std::string running_kubelet(const Json& node);
std::string running_kubelet(const Survey& survey, const SeenMachine& machine);
/// The Nodes that are not in the file: those that --prune removes, and those with kUnmanagedLabel.
std::vector<std::string> unlisted_nodes(const MachinesFile& file, const Survey& survey);
std::vector<std::string> unmanaged_nodes(const MachinesFile& file, const Survey& survey);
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
/// Where the file last had that node; if `apply` has no record of it, where its kubelet says it is.
std::string last_known_address(const Survey& survey, const std::string& node);

/// Also by the label `master`, which is all that a control plane from before v1.20 may have.
bool has_control_plane_role(const Json& node);
/// The command that gives that control plane the label by which it is found today.
std::string label_command(const std::string& node);

/// `stored` if one of the kubeconfigs' `servers` is that HOST:PORT. Otherwise the first of those
/// that other nodes could use too, and `stored` again if there is none.
std::string endpoint_in_use(const std::string& stored, const std::vector<std::string>& servers);

/// What a worker says of itself, without anything that would decide about other machines.
MachineFacts worker_facts(const MachineFacts& said);

/// Half way through `certs rotate-ca --compromised`, the nodes of one cluster share no CA. This
/// gives each of them both.
void accept_changing_cas(Survey& survey);

/// Machines that are not what the file calls them, or are of another cluster than the leader.
/// `endpoint` is the file's; "": it has none.
std::vector<Finding> identity_faults(const Survey& survey, const std::string& endpoint = {});
/// The same for `reset`. A worker that was off during an earlier one has outlived the CAs that
/// would identify it; then it must name the file's API server. No worker vouches for another.
std::vector<Finding> reset_faults(const Survey& survey, const std::string& endpoint);

/// Whether two lists of CA pins have one in common.
bool share_a_pin(const std::vector<std::string>& some, const std::vector<std::string>& others);

/// "IP:PORT" of that control plane, as the file wants it.
std::string api_server_of(const MachinesFile& file, const MachineSpec& machine);
/// The same of the control planes that are in the cluster, as they are now.
std::vector<std::string> running_api_servers(const MachinesFile& file, const Survey& survey);

Finding machine_fault(const std::string& subject, const std::string& what,
                      const std::string& remedy);

}  // namespace kcluster
