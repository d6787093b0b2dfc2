#include "audit/checks.h"
#include "audit/rows.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

using Weight = AuditRow::Weight;

constexpr unsigned kOwners = 0600, kReadable = 0644;

constexpr AuditRow kWorkerFileRows[] = {
    {"4.1.1", "the kubelet's unit is readable by root only", Weight::fail,
     [](auto& s) { return modes_within(s, s.kubelet.unit_files, kOwners); },
     "its flags reveal what the node allows"},
    {"4.1.2", "the kubelet's unit belongs to root", Weight::fail,
     [](auto& s) { return roots_own(s, s.kubelet.unit_files); },
     "anyone who can write it can run any program as root"},
    {"4.1.3", "kube-proxy's kubeconfig is readable by root only", Weight::warning,
     [](auto& s) { return modes_within(s, {proxy_kubeconfig}, kOwners); },
     "it may contain a private key"},
    {"4.1.4", "kube-proxy's kubeconfig belongs to root", Weight::warning,
     [](auto& s) { return roots_own(s, {proxy_kubeconfig}); },
     "its owner can redirect the node's Service traffic"},
    {"4.1.5", "the kubelet's kubeconfig is readable by root only", Weight::fail,
     [](auto& s) { return modes_within(s, {paths::kubelet_conf}, kOwners); },
     "a copy is enough to impersonate the node"},
    {"4.1.6", "the kubelet's kubeconfig belongs to root", Weight::fail,
     [](auto& s) { return roots_own(s, {paths::kubelet_conf}); },
     "its owner can point the kubelet to another cluster"},
    {"4.1.7", "the client CA file is writable by root only", Weight::warning,
     [](auto& s) { return modes_within(s, {client_authority(s)}, kReadable); },
     "a replaced CA lets its clients into every pod"},
    {"4.1.8", "the client CA file belongs to root", Weight::warning,
     [](auto& s) { return roots_own(s, {client_authority(s)}); }, "its owner can replace the CA"},
    {"4.1.9", "the kubelet's configuration is readable by root only", Weight::fail,
     [](auto& s) { return modes_within(s, {s.kubelet.path}, kOwners); },
     "it reveals what the node allows (kubeadm's upgrades rewrite the file)"},
    {"4.1.10", "the kubelet's configuration belongs to root", Weight::fail,
     [](auto& s) { return roots_own(s, {s.kubelet.path}); },
     "its owner can open the kubelet to everyone"},
};

}  // namespace

std::span<const AuditRow> worker_file_rows() { return kWorkerFileRows; }

}  // namespace kcluster
