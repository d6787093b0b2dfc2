#pragma once
#include "diagnosis/ailments.h"

/// The tests behind the table's rows that look at more than lines, by the file they live in. Each
/// is nullopt when it sees nothing.
namespace kcluster {

using MaybeProof = std::optional<Proof>;

/// The first finding, with the others as further evidence.
MaybeProof proof_of(const std::vector<Finding>& findings);
/// "containerd" or "crio"
std::string runtime_unit_of(const Examination& seen);

// suspects.cpp
MaybeProof prove_changed_file(const Examination& seen);
// prove_machine.cpp
MaybeProof prove_disk_full(const Examination& seen);
MaybeProof prove_inodes(const Examination& seen);
MaybeProof prove_clock(const Examination& seen);
MaybeProof prove_clock_risk(const Examination& seen);
MaybeProof prove_memory(const Examination& seen);
MaybeProof prove_swap(const Examination& seen);
MaybeProof prove_denied_signals(const Examination& seen);
MaybeProof prove_swap_risk(const Examination& seen);
MaybeProof prove_address_gone(const Examination& seen);
MaybeProof prove_ip_forward(const Examination& seen);
MaybeProof prove_bridge_filter(const Examination& seen);
MaybeProof prove_forward_policy(const Examination& seen);
// prove_runtime.cpp
MaybeProof prove_runtime_down(const Examination& seen);
MaybeProof prove_cri_disabled(const Examination& seen);
MaybeProof prove_cni_unconfigured(const Examination& seen);
/// Whether that is so: the node has no pod network.
bool lacks_pod_network(const Examination& seen);
MaybeProof prove_cni_unreadable(const Examination& seen);
MaybeProof prove_cni_plugin(const Examination& seen);
MaybeProof prove_sandbox_image(const Examination& seen);
MaybeProof prove_two_networks(const Examination& seen);
MaybeProof prove_network_pods(const Examination& seen);
MaybeProof prove_firewall_down(const Examination& seen);
MaybeProof prove_unenforced_policies(const Examination& seen);
MaybeProof prove_cni_unloaded(const Examination& seen);
// prove_kubelet.cpp
MaybeProof prove_at_rest(const Examination& seen);
MaybeProof prove_token_expired(const Examination& seen);
MaybeProof prove_kubelet_unreadable(const Examination& seen);
MaybeProof prove_kubelet_unconfigured(const Examination& seen);
MaybeProof prove_kubeconfig_missing(const Examination& seen);
MaybeProof prove_kubelet_masked(const Examination& seen);
MaybeProof prove_kubelet_disabled(const Examination& seen);
MaybeProof prove_kubelet_flag(const Examination& seen);
MaybeProof prove_kubelet_outdated(const Examination& seen);
/// The remedy for a worker whose kubelet.conf is lost or of no use.
std::string new_worker_kubeconfig(const Examination& seen);
bool is_kubelet_starting(const Examination& seen);
MaybeProof prove_kubelet_down(const Examination& seen);
MaybeProof prove_host_renamed(const Examination& seen);
// prove_services.cpp
/// For that service's own row: it is down, and starting it would not help.
MaybeProof prove_unstartable(const Examination& seen, Service::Kind kind);
MaybeProof prove_service_broken(const Examination& seen);
MaybeProof prove_service_disabled(const Examination& seen);

// prove_manifests.cpp
MaybeProof prove_manifest_missing(const Examination& seen);
MaybeProof prove_manifest_unreadable(const Examination& seen);
MaybeProof prove_manifest_not_applied(const Examination& seen);
MaybeProof prove_manifest_files(const Examination& seen);
MaybeProof prove_manifest_copy(const Examination& seen);
MaybeProof prove_manifest_stray(const Examination& seen);
MaybeProof prove_failing_probe(const Examination& seen);
// prove_certificates.cpp
MaybeProof prove_authority_expired(const Examination& seen);
MaybeProof prove_certificate_expired(const Examination& seen);
MaybeProof prove_kubelet_expired(const Examination& seen);
MaybeProof prove_not_yet_valid(const Examination& seen);
MaybeProof prove_unreadable(const Examination& seen);
MaybeProof prove_wrong_authority(const Examination& seen);
MaybeProof prove_etcd_client(const Examination& seen);
MaybeProof prove_wrong_key(const Examination& seen);
MaybeProof prove_wrong_trust(const Examination& seen);
MaybeProof prove_missing_names(const Examination& seen);
MaybeProof prove_wrong_identity(const Examination& seen);
// prove_etcd.cpp
MaybeProof prove_no_space_alarm(const Examination& seen);
MaybeProof prove_corrupt_alarm(const Examination& seen);
MaybeProof prove_emptied(const Examination& seen);
MaybeProof prove_no_member(const Examination& seen);
MaybeProof prove_quorum_lost(const Examination& seen);
MaybeProof prove_member_down(const Examination& seen);
MaybeProof prove_unstarted(const Examination& seen);
MaybeProof prove_slow_disk(const Examination& seen);
MaybeProof prove_etcd_down(const Examination& seen);
// prove_cluster.cpp
MaybeProof prove_left_rules(const Examination& seen);
MaybeProof prove_left_secrets(const Examination& seen);
MaybeProof prove_suspended_webhooks(const Examination& seen);
MaybeProof prove_held_workloads(const Examination& seen);
MaybeProof prove_starting(const Examination& seen);
MaybeProof prove_late(const Examination& seen);
MaybeProof prove_api_down(const Examination& seen);
MaybeProof prove_api_unready(const Examination& seen);
MaybeProof prove_api_refuses(const Examination& seen);
MaybeProof prove_managers(const Examination& seen);
MaybeProof prove_webhooks(const Examination& seen);
MaybeProof prove_unavailable_apis(const Examination& seen);
MaybeProof prove_kubelet_access(const Examination& seen);
MaybeProof prove_refused_static_pods(const Examination& seen);
MaybeProof prove_shared_address(const Examination& seen);
MaybeProof prove_shared_pod_address(const Examination& seen);
MaybeProof prove_api_balancer(const Examination& seen);
MaybeProof prove_virtual_ip_conflict(const Examination& seen);
MaybeProof prove_foreign_virtual_ip(const Examination& seen);
MaybeProof prove_returned_control_plane(const Examination& seen);
MaybeProof prove_unregistered(const Examination& seen);
MaybeProof prove_not_ready(const Examination& seen);
MaybeProof prove_proxy_server(const Examination& seen);
MaybeProof prove_proxy(const Examination& seen);
MaybeProof prove_dns(const Examination& seen);
MaybeProof prove_other_pods(const Examination& seen);
// prove_workloads.cpp
MaybeProof prove_forbidden_administrator(const Examination& seen);
MaybeProof prove_missing_objects(const Examination& seen);
MaybeProof prove_dns_scaled_to_zero(const Examination& seen);
MaybeProof prove_broken_addons(const Examination& seen);
MaybeProof prove_cluster_dns(const Examination& seen);
MaybeProof prove_cni_shadowed(const Examination& seen);
MaybeProof prove_pod_sandbox(const Examination& seen);
MaybeProof prove_unscheduled_pods(const Examination& seen);
MaybeProof prove_no_schedulable_node(const Examination& seen);
MaybeProof prove_all_cordoned(const Examination& seen);
MaybeProof prove_pending_pods(const Examination& seen);
MaybeProof prove_user_kubeconfig(const Examination& seen);
MaybeProof prove_no_user_kubeconfig(const Examination& seen);

}  // namespace kcluster
