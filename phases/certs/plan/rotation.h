#pragma once
#include <map>
#include <string>
#include <vector>

#include "plan/preflight.h"

namespace kcluster {

/// Something that `certs rotate-ca` replaces.
struct RotatablePart {
  const char* name;                   ///< as the user types it
  const char* authority;              ///< its name in pki/table.h; "" for the service account key
  const char *trust_file, *key_file;  ///< below the certificates directory
};
inline constexpr RotatablePart kRotatable[] = {
    {"cluster", "ca", "ca.crt", "ca.key"},
    {"etcd", "etcd-ca", "etcd/ca.crt", "etcd/ca.key"},
    {"front-proxy", "front-proxy-ca", "front-proxy-ca.crt", "front-proxy-ca.key"},
    {"sa", "", "sa.pub", "sa.key"},
};
/// Throws Error (exit usage) for an unknown name.
const RotatablePart& rotatable(const std::string& name);

/// trust: both are trusted, the old one signs. sign: both are trusted, the new one signs.
/// drop: only the new one is trusted.
enum class RotationStage { trust, sign, drop };
std::string stage_name(RotationStage stage);

/// The public state of a rotation, the same for every node.
struct Rotation {
  /// PEM: CA certificates, or for `sa` public keys.
  struct Pair {
    std::string from, to;
  };
  std::string id;
  std::map<std::string, Pair> parts;
  RotationStage stage = RotationStage::trust;
  bool compromised = false, reversed = false;
  std::string settled;  ///< when all control planes had this stage; "": not yet

  std::vector<std::string> part_names() const;
  const std::string& signer(const std::string& part) const;
  /// What a node's annotation says once the node has this stage.
  std::string mark() const;
  bool involves(NodeRole role) const {
    return role == NodeRole::control_plane || parts.contains("cluster");
  }
  /// Whether pods from before `settled` hold something that will not work after this stage.
  bool strands_pods() const;
};

/// The rotation back to the old CAs: what is left of the same stages, with old and new exchanged.
/// Throws Error (exit usage) once the old ones are no longer trusted.
Rotation rolled_back(Rotation rotation);

/// A file of trusted certificates or keys as this stage has it, the signer first. Others that it
/// contains stay, unless the rotation is for a compromise.
std::string trust_bundle(const Rotation& rotation, const std::string& part,
                         const std::string& present);

Json rotation_document(const Rotation& rotation);
/// Throws Error that names `source`.
Rotation parse_rotation(const Json& document, const std::string& source);

}  // namespace kcluster
