#pragma once
#include "preflight/check.h"
#include "preflight/words.h"

/// The tests behind the tables' rows, by the file they live in. Each finds nothing when all is
/// well.
namespace kcluster {

// machine.cpp
Findings check_user(const CheckPlan& plan, const ReadPorts& look);
Findings check_cpus(const CheckPlan& plan, const ReadPorts& look);
Findings check_memory(const CheckPlan& plan, const ReadPorts& look);
Findings check_clock(const CheckPlan& plan, const ReadPorts& look);
// disk.cpp
Findings check_disk(const CheckPlan& plan, const ReadPorts& look);
// system.cpp
/// By the configuration, or by the node's own kubelet flags, which an upgrade keeps.
bool cgroup_v1_allowed(const CheckPlan& plan, const Files& files);
Findings check_system(const CheckPlan& plan, const ReadPorts& look);
// kernel.cpp
Findings check_modules(const CheckPlan& plan, const ReadPorts& look);
Findings check_sysctls(const CheckPlan& plan, const ReadPorts& look);
// swap.cpp
Findings check_swap(const CheckPlan& plan, const ReadPorts& look);
// files.cpp
Findings check_programs(const CheckPlan& plan, const ReadPorts& look);
Findings check_absent_files(const CheckPlan& plan, const ReadPorts& look);
Findings check_etcd_data(const CheckPlan& plan, const ReadPorts& look);
// authorities.cpp
Findings check_authorities(const CheckPlan& plan, const ReadPorts& look);
// network.cpp
Findings check_hostname(const CheckPlan& plan, const ReadPorts& look);
Findings check_advertise_address(const CheckPlan& plan, const ReadPorts& look);
// ranges.cpp
Findings check_ranges(const CheckPlan& plan, const ReadPorts& look);
Findings check_service_route(const CheckPlan& plan, const ReadPorts& look);
// previous_network.cpp
Findings check_previous_network(const CheckPlan& plan, const ReadPorts& look);
// bridge_segment.cpp
Findings check_bridge_segment(const CheckPlan& plan, const ReadPorts& look);
// ports.cpp
Findings check_ports(const CheckPlan& plan, const ReadPorts& look);
// proxy.cpp
Findings check_proxy(const CheckPlan& plan, const ReadPorts& look);
Findings check_range_proxy(const CheckPlan& plan, const ReadPorts& look);
// resolver.cpp
Findings check_name_server(const CheckPlan& plan, const ReadPorts& look);
// runtime.cpp
inline constexpr const char* kNeedsRuntime = "this needs a container runtime that responds";
Findings check_apparmor(const CheckPlan& plan, const ReadPorts& look);
Findings check_runtime(const CheckPlan& plan, const ReadPorts& look);
Findings check_runtime_version(const CheckPlan& plan, const ReadPorts& look);
Findings check_cgroup_driver(const CheckPlan& plan, const ReadPorts& look);
// sandbox.cpp
Findings check_sandbox_image(const CheckPlan& plan, const ReadPorts& look);
/// How to make a runtime ("containerd", "cri-o") use that image: a command to paste.
std::string set_sandbox_image(const std::string& runtime, const std::string& image,
                              const Files& files);
// versions.cpp
/// A command to paste.
std::string install_kubelet(const CheckPlan& plan);
/// A warning if kcluster knows that version's minor only from a release candidate.
Findings candidate_notice(const char* check, const Version& version);
Findings check_kubernetes_version(const CheckPlan& plan, const ReadPorts& look);
Findings check_kubelet_version(const CheckPlan& plan, const ReadPorts& look);
// units.cpp
Findings check_kubelet_unit(const CheckPlan& plan, const ReadPorts& look);
Findings check_firewall(const CheckPlan& plan, const ReadPorts& look);
// cluster.cpp
Findings check_clock_skew(const CheckPlan& plan, const ReadPorts& look);
Findings check_node_name(const CheckPlan& plan, const ReadPorts& look);
Findings check_stable_endpoint(const CheckPlan& plan, const ReadPorts& look);
Findings check_shared_files(const CheckPlan& plan, const ReadPorts& look);
// left_on_node.cpp
Findings check_manifest_folder(const CheckPlan& plan, const ReadPorts& look);
Findings check_manifest_copies(const CheckPlan& plan, const ReadPorts& look);
Findings check_host_name_kept(const CheckPlan& plan, const ReadPorts& look);
// external_etcd.cpp
Findings check_etcd_client_files(const CheckPlan& plan, const ReadPorts& look);
Findings check_external_etcd(const CheckPlan& plan, const ReadPorts& look);
// upgrade_cluster.cpp
Findings check_nodes_ready(const CheckPlan& plan, const ReadPorts& look);
Findings check_pressure(const CheckPlan& plan, const ReadPorts& look);
Findings check_findings(const CheckPlan& plan, const ReadPorts& look);
Findings check_components(const CheckPlan& plan, const ReadPorts& look);
Findings check_etcd_members(const CheckPlan& plan, const ReadPorts& look);
Findings check_skew(const CheckPlan& plan, const ReadPorts& look);
Findings check_removed_flags(const CheckPlan& plan, const ReadPorts& look);
Findings check_deprecated_apis(const CheckPlan& plan, const ReadPorts& look);
Findings check_proxy_mode(const CheckPlan& plan, const ReadPorts& look);
Findings check_volume_types(const CheckPlan& plan, const ReadPorts& look);
Findings check_pod_network_version(const CheckPlan& plan, const ReadPorts& look);
Findings check_stored_versions(const CheckPlan& plan, const ReadPorts& look);
Findings check_webhooks(const CheckPlan& plan, const ReadPorts& look);
Findings check_budgets(const CheckPlan& plan, const ReadPorts& look);
Findings check_unseen(const CheckPlan& plan, const ReadPorts& look);
// kubelet_restart.cpp
Findings check_kubelet_restart(const CheckPlan& plan, const ReadPorts& look);
Findings check_kubelet_flags(const CheckPlan& plan, const ReadPorts& look);
Findings check_static_pod_references(const CheckPlan& plan, const ReadPorts& look);
// upgrade_node.cpp
Findings check_manifests(const CheckPlan& plan, const ReadPorts& look);
Findings check_kubelet_cgroups(const CheckPlan& plan, const ReadPorts& look);
Findings check_certificates(const CheckPlan& plan, const ReadPorts& look);
Findings check_upgrade_room(const CheckPlan& plan, const ReadPorts& look);
Findings check_corefile(const CheckPlan& plan, const ReadPorts& look);
Findings check_images_at_hand(const CheckPlan& plan, const ReadPorts& look);

}  // namespace kcluster
