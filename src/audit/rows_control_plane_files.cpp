#include "audit/checks.h"
#include "audit/rows.h"
#include "audit/verdicts.h"
#include "kubernetes/paths.h"
#include "base/shell.h"

namespace kcluster {
namespace {

using Weight = AuditRow::Weight;

constexpr unsigned kOwners = 0600, kOwnersFolder = 0700, kReadable = 0644;

constexpr const char* kManifestRead =
    "the manifest reveals every flag, key file and address of the component";
constexpr const char* kManifestOwned =
    "anyone who can write a manifest can run any program as root";
constexpr const char* kCredentialRead =
    "it contains a private key, so a copy is as good as the file";
constexpr const char* kCredentialOwned =
    "its owner can change its mode, and so read or replace the key";

Paths administrators() { return {paths::admin_conf, paths::super_admin_conf}; }

/// The folder itself is everybody's to enter.
Paths network_files(const AuditEvidence& seen) {
  auto all = below(seen, cni_folder, "");
  std::erase_if(all, [&](const std::string& path) { return seen.files.at(path).folder; });
  return all;
}

/// etcd's own user, where it has one, or root.
Verdict etcd_owns_its_data(const AuditEvidence& seen) {
  if (seen.external_etcd) return unneeded("etcd is external");
  if (!seen.etcd.fault.empty()) return unknown(seen.etcd.fault);
  const auto found = seen.files.find(seen.etcd_data);
  if (found == seen.files.end()) return unknown("there is no " + seen.etcd_data);
  const auto& folder = found->second;
  const auto runs_as = std::to_string(seen.etcd.user);
  const auto words =
      folder.path + ": user " + std::to_string(folder.uid) + "; etcd runs as " + runs_as;
  if (folder.uid == seen.etcd.user && seen.etcd.user != 0) return met(words);
  if (folder.uid != seen.etcd.user)
    return unmet({words}, "as root on this node:",
                 "chown -R " + runs_as + ":" + runs_as + " " + shell_word(folder.path) + "\n");
  return unmet({words},
               "run etcd's pod as its own user by patching its manifest (`--patches`); its "
               "certificates and data must belong to that user",
               "# patches/etcd+merge.yaml\nspec:\n  securityContext:\n    runAsUser: 2379\n"
               "    runAsGroup: 2379\n");
}

constexpr AuditRow kControlPlaneFileRows[] = {
    {"1.1.1", "the API server's manifest is readable by root only", Weight::fail,
     [](auto& s) { return modes_within(s, manifest_of("kube-apiserver"), kOwners); },
     kManifestRead},
    {"1.1.2", "the API server's manifest belongs to root", Weight::fail,
     [](auto& s) { return roots_own(s, manifest_of("kube-apiserver")); }, kManifestOwned},
    {"1.1.3", "the controller manager's manifest is readable by root only", Weight::fail,
     [](auto& s) { return modes_within(s, manifest_of("kube-controller-manager"), kOwners); },
     kManifestRead},
    {"1.1.4", "the controller manager's manifest belongs to root", Weight::fail,
     [](auto& s) { return roots_own(s, manifest_of("kube-controller-manager")); }, kManifestOwned},
    {"1.1.5", "the scheduler's manifest is readable by root only", Weight::fail,
     [](auto& s) { return modes_within(s, manifest_of("kube-scheduler"), kOwners); },
     kManifestRead},
    {"1.1.6", "the scheduler's manifest belongs to root", Weight::fail,
     [](auto& s) { return roots_own(s, manifest_of("kube-scheduler")); }, kManifestOwned},
    {"1.1.7", "etcd's manifest is readable by root only", Weight::fail,
     [](auto& s) { return modes_within(s, manifest_of("etcd"), kOwners); }, kManifestRead},
    {"1.1.8", "etcd's manifest belongs to root", Weight::fail,
     [](auto& s) { return roots_own(s, manifest_of("etcd")); }, kManifestOwned},
    {"1.1.9", "the CNI configuration is readable by root only", Weight::warning,
     [](auto& s) { return modes_within(s, network_files(s), kOwners); },
     "some plugins store credentials in it"},
    {"1.1.10", "the CNI configuration belongs to root", Weight::warning,
     [](auto& s) { return roots_own(s, network_files(s)); },
     "it specifies programs that the runtime runs as root"},
    {"1.1.11", "etcd's data directory is accessible by its owner only", Weight::fail,
     [](auto& s) {
       if (s.external_etcd) return unneeded("etcd is external");
       return modes_within(s, {s.etcd_data}, kOwnersFolder);
     },
     "every Secret of the cluster can be read from etcd's files"},
    {"1.1.12", "etcd's data belongs to a dedicated user", Weight::warning, etcd_owns_its_data,
     "this limits what a compromised etcd can write"},
    {"1.1.13", "the administrators' kubeconfigs are readable by root only", Weight::fail,
     [](auto& s) { return modes_within(s, administrators(), kOwners); },
     "anyone who can read them is a cluster administrator"},
    {"1.1.14", "the administrators' kubeconfigs belong to root", Weight::fail,
     [](auto& s) { return roots_own(s, administrators()); }, kCredentialOwned},
    {"1.1.15", "the scheduler's kubeconfig is readable by root only", Weight::fail,
     [](auto& s) { return modes_within(s, {paths::scheduler_conf}, kOwners); }, kCredentialRead},
    {"1.1.16", "the scheduler's kubeconfig belongs to root", Weight::fail,
     [](auto& s) { return roots_own(s, {paths::scheduler_conf}); }, kCredentialOwned},
    {"1.1.17", "the controller manager's kubeconfig is readable by root only", Weight::fail,
     [](auto& s) { return modes_within(s, {paths::controller_manager_conf}, kOwners); },
     kCredentialRead},
    {"1.1.18", "the controller manager's kubeconfig belongs to root", Weight::fail,
     [](auto& s) { return roots_own(s, {paths::controller_manager_conf}); }, kCredentialOwned},
    {"1.1.19", "certificates and keys belong to root", Weight::fail,
     [](auto& s) { return roots_own(s, below(s, s.pki, "")); },
     "the directory's owner can replace the CA"},
    {"1.1.20", "certificates are writable by their owner only", Weight::fail,
     [](auto& s) { return modes_within(s, below(s, s.pki, ".crt"), kReadable); },
     "a replaced CA certificate lets other clients in"},
    {"1.1.21", "private keys are readable by their owner only", Weight::fail,
     [](auto& s) { return modes_within(s, below(s, s.pki, ".key"), kOwners); },
     "with a CA key anybody can authenticate as anyone"},
};

}  // namespace

std::span<const AuditRow> control_plane_file_rows() { return kControlPlaneFileRows; }

}  // namespace kcluster
