#pragma once
#include <chrono>
#include <functional>
#include <string>

#include "base/json.h"
#include "http/http.h"

namespace kcluster {

/// How long the API server is asked to keep a watch open. The connection's timeout must be longer.
inline constexpr std::chrono::seconds kWatchTime{300};

struct WatchHandlers {
  std::function<void(const Json& object)> changed, deleted;
  /// After each batch of events, and about once a second while there is none.
  std::function<void()> caught_up;
};

/// Passes on what happens to a collection after that resourceVersion, until the server ends the
/// watch. Returns the version to go on from. Throws Refusal (410) if the version is too old, and
/// otherwise as Client does.
std::string watch_collection(Http& api, const std::string& path, std::string version,
                             const WatchHandlers& handlers);

}  // namespace kcluster
