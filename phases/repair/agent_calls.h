#pragma once
#include <string>

#include "machines/transport/operation.h"

namespace kcluster::agent {

struct KubeletCertificate {
  std::string chain, key;  ///< PEM
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(KubeletCertificate, chain, key)

inline constexpr Operation<KubeletCertificate, void> replace_kubelet_certificate{
    "kubelet-certificate"};

}  // namespace kcluster::agent
