#pragma once
#include <string>
#include <vector>

#include "kube/client.h"
#include "observe/examine.h"
#include "status/pod_network.h"

/// The parts of an examination, by the file they live in. What they could not look at they add to
/// `unseen`; each may run in a thread of its own.
namespace kcluster {

using Unseen = std::vector<std::string>;
using LateOnes = std::vector<Examination::Component>;

// examine_machine.cpp
Examination::Kernel examine_kernel(const Files& files);
bool drops_forwarded_packets(const System& system);
std::vector<Examination::Disk> examine_disks(const Files& files, const System& system,
                                             Unseen& unseen);
/// `directories`: where the runtime looks for plugins; empty: it does not say.
Examination::Cni examine_cni(const Files& files, const std::vector<std::string>& directories = {});
// examine_runtime.cpp
struct RuntimeSide {
  Examination::Runtime runtime;
  Evidence told;
  std::vector<ContainerEvidence> crashes;  ///< the last of each that may run only between two
  Unseen unseen;
  LateOnes late;
};
RuntimeSide examine_runtime(const ReadPorts& ports);
/// Of one that crashes again and again the crash is told, not that it runs just now. One that is
/// well must have been started anew often for that: few ends are somebody's who wanted it so.
void tell_crashes(const std::vector<ContainerEvidence>& crashes, Examination& seen);
// examine_kubelet.cpp
Examination::Kubelet examine_kubelet(const ReadPorts& ports, Unseen& unseen);
// examine_manifests.cpp
/// As its manifest here says; empty: there is none, or none that can be read.
std::vector<std::string> command_here(const std::string& component, const Files& files);
/// Where etcd's command says that its peers reach it; "": it does not say.
std::string peer_host(const std::vector<std::string>& command);
Examination::Role examine_role(const Files& files);
/// Whether the API server here is told to use an etcd on other machines.
bool uses_external_etcd(const Files& files);
/// Of a control plane: one for each component that it is to have.
std::vector<Examination::Manifest> examine_manifests(const Files& files);
/// Files beside them that the kubelet reads too; of a node that is to go on running what it runs.
std::vector<Examination::StrayManifest> examine_strays(const Files& files, Examination::Role role,
                                                       Unseen& unseen);
// examine_starts.cpp
/// The newest 2000 lines that match journalctl's `filters`, oldest first; empty if it fails.
std::vector<std::string> read_journal(const std::vector<std::string>& filters,
                                      const System& system);
Time last_pod_start(const Files& files);
bool was_stopped(const std::string& unit, const System& system);
/// After all other parts: why static pods and sandboxes do not start, and whether probes fail.
void examine_starts(const ReadPorts& ports, Examination& seen);
// examine_workloads.cpp
Examination::Workloads examine_workloads(const Client& api, Examination::Role role,
                                         const std::string& node, Time now);
// examine_certificates.cpp
std::vector<Examination::Certificate> examine_certificates(const Files& files,
                                                           Examination::Role role);
// examine_etcd.cpp
struct EtcdFindings {
  Examination::EtcdSide etcd;
  Unseen unseen;
  LateOnes late;
};
EtcdFindings examine_etcd(const ReadPorts& ports);
// examine_api.cpp
struct ApiFindings {
  Examination::Api api;
  Unseen unseen;
  LateOnes late;
};
ApiFindings examine_api(const ReadPorts& ports, Examination::Role role, const std::string& node);
// examine_objects.cpp
void examine_pod_network(const std::shared_ptr<Http>& http, Examination::Role role,
                         const std::string& node, const ReadPorts& ports, ApiFindings& found);
/// The node's own object, pods, webhooks, as far as whoever asks may see them.
void examine_objects(Client& api, const LogTail& logs, Examination::Role role,
                     const std::string& node, Time now, ApiFindings& found);

}  // namespace kcluster
