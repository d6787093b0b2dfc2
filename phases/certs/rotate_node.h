#pragma once
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "host/files.h"
#include "phases/certs/plan/rotation.h"
#include "pki/certificate.h"
#include "pki/key.h"

/// A rotation's part on one node. Each stage is a state to reach, so a node can be brought to it
/// from any other, and again.
namespace kcluster {

/// Private keys as PEM, by part.
using RotationKeys = std::map<std::string, Secret>;

/// The keys of those parts that sign on this node now. Throws Error (exit usage) for a missing one.
RotationKeys signing_keys(const std::vector<std::string>& parts, const std::string& folder,
                          const Files& files);
/// Whether it is the private key of that CA certificate or public key.
bool is_key_of(const Secret& key, const std::string& pem);

struct NewRotation {
  Rotation rotation;
  RotationKeys keys;  ///< the new ones
};
/// New self-signed CAs with the subjects of the present ones. Writes nothing.
NewRotation new_rotation(const std::vector<std::string>& parts, const ClusterConfiguration& cluster,
                         const Files& files, Time now);

/// `keys`: those that sign in this stage.
void rotate_control_plane(const Rotation& rotation, const RotationKeys& keys,
                          const ClusterConfiguration& cluster, Files& files, Time now);

/// Has the cluster sign a client certificate for this kubelet's new key.
using SignKubelet = std::function<std::vector<Certificate>(const Key&)>;
/// A serving certificate of the other CA is removed, so that the kubelet requests a new one.
void rotate_worker(const Rotation& rotation, const SignKubelet& sign, Files& files, Time now);

/// Why a kubelet with serverTLSBootstrap cannot serve yet; nullopt: it can, or it has no such
/// setting.
std::optional<std::string> lacks_serving_certificate(const Files& files, Time now);

/// Adds this control plane's present CA to paths::previous_ca, so that a restore recognizes the
/// backups that were taken with it.
void remember_ca(Files& files);

}  // namespace kcluster
