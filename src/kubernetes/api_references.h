#pragma once
#include <string>

#include "base/json.h"

namespace kcluster {

/// The first field by which a Pod refers to another API object, such as "imagePullSecrets";
/// "": there is none. Since v1.34 the kubelet refuses such a static pod.
std::string api_reference_in(const Json& pod);

}  // namespace kcluster
