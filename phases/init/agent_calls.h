#pragma once
#include <map>
#include <string>
#include <vector>

#include "machines/transport/operation.h"
#include "plan/cluster.h"

namespace kcluster {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SharedFile, key, path)

/// How the CAs get from one machine's agent to another's, encrypted with that key.
namespace agent {

struct ExportCasRequest {
  std::vector<SharedFile> files;
  std::string key;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ExportCasRequest, files, key)

/// By a SharedFile's key, as the Secret kubeadm-certs holds them.
using EncryptedFiles = std::map<std::string, std::string>;

struct ImportCasRequest {
  std::vector<SharedFile> files;
  std::string key;
  EncryptedFiles sealed;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ImportCasRequest, files, key, sealed)

inline constexpr Operation<ExportCasRequest, EncryptedFiles> export_cas{"export-cas"};
inline constexpr Operation<ImportCasRequest, void> import_cas{"import-cas"};

}  // namespace agent

}  // namespace kcluster
