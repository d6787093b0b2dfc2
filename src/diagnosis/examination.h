#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/finding.h"
#include "diagnosis/changed_file.h"
#include "diagnosis/evidence.h"
#include "diagnosis/health_finding.h"
#include "etcd/health.h"
#include "host/clock.h"
#include "host/files.h"
#include "host/system.h"
#include "kubernetes/services.h"

namespace kcluster {

/// What one look at this node and its cluster showed; plain values, judged by the table of ailments
/// (diagnosis/ailments.h). An empty `why` or `fault` says: nothing wrong was seen.
struct Examination {
  enum class Role { none, worker, control_plane };
  /// Which of a node's files are there, and how its kubelet does.
  struct Kubelet {
    bool active = true;      ///< its unit runs
    std::optional<Time> since;  ///< its process runs
    std::string unit_file;   ///< "enabled" …; empty: there is no such unit, or it was not seen
    std::string unwell;      ///< why its health endpoint is not content
    std::string config_file = "/var/lib/kubelet/config.yaml";  ///< or another that its unit names
    bool has_config = true;
    std::string config_fault;
    bool has_kubeconfig = true, has_bootstrap = false;
    std::string bootstrap_refused;  ///< what the API server says to the bootstrap credentials
    bool fail_swap_on = true;
    std::string cgroup_driver;  ///< of its configuration
    std::string cluster_dns;    ///< likewise, the first
    bool was_stopped = false;   ///< on purpose, and did not fail
    bool has_usual_config = true;                   ///< also if its unit names another
    std::map<std::string, std::string> flag_files;  ///< its unit, drop-ins and their texts
    std::string config_named_by;                    ///< the one of those that has --config
    std::string installed_version;                  ///< "": not known
  };
  struct Runtime {
    std::string socket;   ///< "": none was found
    std::string silence;  ///< why it did not answer
    bool network_ready = true;
    std::string reason, cgroup_driver;
    std::vector<std::string> plugin_directories = {};  ///< of CNI; empty: it does not say
    std::optional<Time> since = {};                    ///< its process runs
    bool was_stopped = false;                          ///< on purpose, and did not fail
    std::vector<std::string> journal = {};             ///< its end, if it does not respond
    bool has_bundled_images = false;  ///< so the node probably reaches no registry or time server
    std::string lost_sandbox_image = {};  ///< only looked for on such a node
  };
  struct Cni {
    std::string configuration;  ///< the file that counts; "": none
    bool used = true;           ///< a pod here has had a network at some time
    std::string fault;
    std::vector<std::string> types;            ///< of its plugins
    std::vector<std::string> missing_plugins;  ///< programs that it names
    bool bridges = false;                      ///< it connects pods by a Linux bridge
    std::string plugins_elsewhere = {};        ///< a directory that has the missing ones
    std::vector<std::string> file_names = {};  ///< of all configurations, in the runtime's order
    Time last_pod_start{};                     ///< of those that still have their network
  };
  struct Kernel {
    std::vector<std::string> swaps;
    std::optional<bool> ip_forward, bridge_filter;  ///< nullopt: no such setting
    bool drops_forwarded = false;  ///< FORWARD's policy is DROP, and no rule accepts pod traffic
    std::vector<std::string> denied_signals = {};  ///< recent lines, as in kubernetes/apparmor.h
  };
  struct Disk {
    std::string path;
    Space space;
    std::uint64_t inodes = 0, free_inodes = 0;  ///< 0 of 0: they are not counted, or not known
  };
  struct Manifest {
    std::string component, path;
    bool there = true;
    std::string fault;                       ///< why it cannot be read
    std::string elsewhere;                   ///< a file that looks as if it had been renamed away
    std::string address;                     ///< that it advertises
    std::vector<std::string> missing_files;  ///< that its flags name
    std::map<std::string, std::string> renamed_files = {};  ///< where some of those are now
    Time modified{};
    std::string kubelet_says = {};  ///< its newest error about this version, which does not run
    std::string probe_fault = {};   ///< the component responds, but not to the kubelet's probe
    /// The kubelet keeps the pod of an earlier version, so the component's log is about that one.
    bool is_unapplied = false;
  };
  /// A file among the static pod manifests that does not belong there (kube/manifest_folder.h).
  struct StrayManifest {
    std::string path, what, remedy;
    bool runs = true;  ///< the kubelet runs it; false: it can make nothing of it
  };
  /// The host, or the kubelet's --hostname-override, was renamed (kube/renamed_host.h); what "":
  /// no.
  struct Renamed {
    std::string registered, what, remedy;
  };
  struct Certificate {
    std::string file, authority_file;
    bool is_authority = false, kubelets = false;  ///< kubelets: the kubelet's own client's
    std::string fault;                            ///< why it cannot be read
    std::optional<Time> begins, ends;
    std::string signature_fault;  ///< why the authority on disk has not signed it
    std::string key_fault;        ///< why its key does not fit
    std::string trust_fault;      ///< of a kubeconfig: it trusts another authority
    std::string identity_fault;   ///< why it is somebody else's than this file needs
    std::string identity_remedy;  ///< the command that makes the right one
    std::vector<std::string> missing_names;
  };
  /// A static pod by its own health endpoint.
  struct Component {
    std::string name, why;
    bool refuses_anonymous = false;
    bool well() const { return why.empty(); }
  };
  struct EtcdSide {
    std::optional<EtcdHealth> health;
    std::string silence;    ///< why there is none
    std::string own_name;   ///< of the member whose manifest is here
    bool external = false;  ///< the cluster's etcd is elsewhere
    double slow_syncs = 0;  ///< share of fsyncs of its log that took longer than half a second
    bool emptied = false;   ///< it has none of the objects that this node's cluster was made with
  };
  struct NodeObject {
    bool registered = true;  ///< as far as it was seen
    bool ready = true;
    std::string why;
    std::vector<std::string> addresses;
    std::string kubelet_version;
  };
  /// A pod in kube-system that is not ready.
  struct Pod {
    std::string name, app, why;
    std::string node = {};
  };
  struct Webhook {
    std::string name, service;  ///< "namespace/name"
    std::string what, remedy;   ///< as kube/webhooks.h says it
  };
  /// As status/core_objects.h and status/pending_pods.h find them. A worker sees only its own pods.
  struct Workloads {
    std::vector<Finding> missing_objects, broken_addons;
    std::optional<Finding> dns_scaled_to_zero, no_schedulable_node;
    std::vector<Finding> pods_without_sandbox, unscheduled_pods, pending_pods;
    std::map<std::string, std::string> objects;  ///< observe/tracked_objects.h
    std::string dns_address;                     ///< of the Service kube-dns
    std::vector<std::string> system_service_addresses;
    std::optional<std::vector<std::string>> network_agents;  ///< the pods on this node
  };
  struct Api {
    std::string server;                ///< that answered; "": none did
    std::string silence;               ///< why none did
    std::string refusal;               ///< it answers, and refuses these credentials
    std::vector<std::string> unready;  ///< checks of readyz that fail
    std::optional<Seconds> ahead;      ///< this clock against the farthest server's
    std::string ahead_of;
    NodeObject node;
    std::vector<Pod> pods;
    std::vector<Webhook> dead_webhooks;  ///< fail whatever they are asked: nobody serves them
    std::vector<Finding> shared_addresses = {}, unavailable_apis = {};  ///< status/cluster_faults.h
    std::vector<Finding> unreachable_kubelets = {}, shared_pod_addresses = {};
    std::vector<Finding> network_pods = {}, unenforced_policies = {};  ///< status/pod_network.h
    std::vector<Finding> firewall = {};                                ///< status/firewall.h
    std::vector<Finding> two_networks = {};                            ///< likewise
    std::vector<Finding> returned_control_planes = {};  ///< status/replaced.h
    std::vector<Finding> leftovers = {};  ///< status/leftovers.h
    std::string pod_subnet = {};                                        ///< "": not seen
    std::optional<Finding> proxy_server = {};                           ///< status/kube_proxy.h
    std::string service_subnet = {};
    std::optional<Finding> forbidden = {};  ///< the administrator has lost its binding
    Workloads workloads = {};
  };

  Time now{};
  Role role = Role::control_plane;
  std::string node;  ///< its name in the cluster; "": not known
  Facts machine;
  Evidence told;  ///< containers with their logs, and the kubelet's journal
  Kubelet kubelet;
  Runtime runtime;
  Cni cni;
  Kernel kernel;
  std::vector<Disk> disks;
  std::string at_rest;  ///< what a command that was cut off left: its note's path
  std::vector<Manifest> manifests;
  std::vector<StrayManifest> strays;
  Renamed renamed;
  std::vector<Certificate> certificates;
  std::vector<Component> components;
  std::vector<Component> late;  ///< did not answer in time, which says nothing about their health
  EtcdSide etcd;
  Api api;
  HealthFindings findings = {};  ///< of `status`; the command doctor fills this in
  std::optional<Finding> virtual_ip_conflict = {}, foreign_virtual_ip = {};
  std::optional<Finding> api_balancer_fault = {};
  NodeServices services = {};
  std::vector<Finding> refused_static_pods = {};  ///< each is named after its manifest
  std::vector<Finding> leftovers = {};  ///< status/leftovers.h
  std::string sandbox_error = {};  ///< the kubelet keeps failing to start pods, with this error
  std::vector<ChangedFile> changed = {};        ///< phases/repair/compare.h fills this in
  std::optional<Finding> user_kubeconfig = {};  ///< observe/user_kubeconfig.h
  std::vector<std::string> unseen;  ///< what could not be looked at, and why

  const Manifest* manifest(std::string_view component) const;
  const Component* component(std::string_view name) const;
  bool is_unapplied(std::string_view component) const;
  /// Static pods whose manifest is here, and addons, that do not run or are not well.
  std::set<std::string> troubled() const;
  bool kubelet_well() const { return kubelet.active && kubelet.unwell.empty(); }
};

}  // namespace kcluster
