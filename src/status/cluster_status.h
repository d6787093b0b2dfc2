#pragma once
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "diagnosis/health_finding.h"
#include "etcd/health.h"
#include "host/clock.h"
#include "host/files.h"
#include "http/http.h"
#include "kube/bootstrap_token.h"
#include "kube/kubeconfig.h"
#include "ports/read_ports.h"
#include "status/findings/growth.h"
#include "status/last_backup.h"
#include "status/local_path.h"
#include "status/protections.h"

namespace kcluster {

/// A Node as the cluster lists it.
struct NodeStatus {
  std::string name;
  std::vector<std::string> roles;  ///< of node-role.kubernetes.io/ROLE; empty: none
  bool ready = false, cordoned = false;
  std::string why;      ///< it is not ready: the condition's message
  std::string version;  ///< kubelet's, "v1.36.3"
  std::string runtime;  ///< "containerd://2.1.4"
  std::string address;  ///< internal, the first
  bool silent = false;  ///< its kubelet reports no more, so nothing is known of its pods either
  std::vector<std::string> pressures = {};  ///< "DiskPressure" and the like
  std::string hostname = {};                ///< its label kubernetes.io/hostname
  std::string report = {};                  ///< of a worker's monitor, unchecked
};

/// A component of a control plane, or a node's kubelet.
struct ComponentStatus {
  /// Those of other nodes listen on their loopback: of them it is judged by the kubelet's word.
  enum class Evidence { answer, pod };
  std::string node, name;  ///< "cka-control", "kube-scheduler"
  Evidence evidence = Evidence::answer;
  bool well = false, leads = false;
  std::string why;    ///< it is not well
  bool late = false;  ///< not well only in that it has not answered in time
  bool refuses_anonymous = false;  ///< its probe got the status 401
};

struct CertificateStatus {
  std::string file;
  std::chrono::sys_seconds expires{};
  bool authority = false;
  std::chrono::sys_seconds begins{};
  bool rotates = false;  ///< the kubelet renews it by itself
};

/// Something large on this node that nothing needs.
struct Removable {
  std::string title;
  std::int64_t bytes = 0;
  std::string command;
};

/// A cluster as this node sees it at one moment.
struct ClusterStatus {
  std::string version;   ///< kubeadm-config's kubernetesVersion; empty: not seen
  std::string endpoint;  ///< API server that answered; empty: none did
  std::vector<NodeStatus> nodes;
  std::vector<ComponentStatus> components;
  std::optional<EtcdHealth> etcd;
  std::optional<LastBackup> backup;             ///< taken on this node
  std::optional<Time> changes_reach = {};       ///< a restore can go up to then
  bool backup_gone = false;                     ///< it was a file on this node, which is missing
  HealthFindings findings = {};  ///< those that the other fields do not show (findings/all.h)
  std::vector<CertificateStatus> certificates;  ///< of this node, the first to expire first
  std::vector<TokenSecret> tokens;              ///< without their secrets
  std::vector<std::string> unseen;              ///< what could not be seen, and why
  std::vector<std::string> late;     ///< of what is unseen, what keeps it from being healthy
  std::string api_fault;             ///< why no API server can be reached, for certain
  std::string etcd_fault;            ///< why etcd cannot be asked, for certain
  std::vector<std::string> pending;  ///< parts that are still waited for: "etcd"
  /// By node: "cluster DNS", and the workloads whose ready replicas all run there.
  std::map<std::string, std::vector<std::string>> confined = {};
  std::vector<MissingProtection> missing_protections = {};
  std::optional<LocalPathStatus> local_path = {};  ///< nullopt: no such class, or not seen
  bool lacks_firewall = false;  ///< it has the built-in network, and nothing enforces policies
  std::string node = {};            ///< this one's name; "": it is in no cluster
  std::string served_version = {};  ///< of the API server, or kubeadm-config's if that is newer
  FillHistory fill_history = {};
  std::vector<Removable> removables = {};  ///< only looked for if this node's disk is short
  bool has_monitor = false;
  std::string fleet_command = {};  ///< the note of another's command with -f that is running
};

/// When what has arrived so far is shown.
inline constexpr std::chrono::milliseconds status_soon{800};

/// The ports, and whom to ask through them.
struct StatusQuery : ReadPorts {
  std::optional<Kubeconfig> cluster = {};  ///< who asks; none: only the node is checked
  /// Opens etcd with a timeout for each call; empty: etcd is not checked.
  std::function<std::shared_ptr<const Etcd>(std::chrono::milliseconds)> open_etcd = {};
  /// Whether to try what the API server calls on users' behalf: kubelets, webhooks, aggregated
  /// APIs.
  bool try_requests = false;
  /// Whether to look for what will stop: certificates, disks, timers and workloads.
  bool looks_ahead = false;
};

/// Whom to show what is there, once, when not everything has come by then.
struct ShowSoon {
  std::function<void(const ClusterStatus&)> show;
  std::chrono::milliseconds after = status_soon;
};

/// Asks everything at once. Nothing that fails is an Error: it is named in `unseen`. What fails is
/// asked again within some seconds, and what does not answer in time is no failure but `late`.
ClusterStatus look_at_cluster(const StatusQuery& query, const ShowSoon& soon = {});

}  // namespace kcluster
