#pragma once
#include <map>
#include <optional>
#include <string>

#include "base/attempt.h"
#include "kube/client.h"
#include "kube/resource.h"

namespace kcluster {

/// A kind in the server's list of one API version's resources.
std::optional<Resource> resource_in(const Json& served, const std::string& api_version,
                                    const std::string& kind);

/// "apps" of an object of apps/v1; "" for the core group.
std::string api_group(const Json& object);

/// Which kinds a cluster serves. It asks once for each API version, so it does not see a kind that
/// is defined later. Throws Silence for an aggregated API that is down.
class ServedKinds {
 public:
  explicit ServedKinds(const Client& api) : api_(api) {}

  /// The object's kind in the object's own API version.
  std::optional<Resource> find(const Json& object);
  /// The same, or else in another version of its group.
  std::optional<Resource> find_in_any_version(const Json& object);

 private:
  std::optional<Resource> find_kind(const std::string& api_version, const std::string& kind);
  const Json& document(const std::string& path);

  const Client& api_;
  std::map<std::string, Attempt<Json>> documents_;
};

}  // namespace kcluster
