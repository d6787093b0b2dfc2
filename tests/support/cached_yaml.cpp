/// Simulated machines read the same few manifests and kubeconfigs thousands of times. The linker
/// sends their calls of read_yaml() here, which parses each text once; see link_cached_yaml().
#include <mutex>
#include <unordered_map>

#include "base/yaml.h"

namespace kcluster {

using Documents = std::vector<YamlDocument>;
Documents parse(std::string_view text, std::string_view source) asm("__real_" READ_YAML);
Documents parse_once(std::string_view text, std::string_view source) asm("__wrap_" READ_YAML);

/// Only errors name the source, and those are not kept.
Documents parse_once(std::string_view text, std::string_view source) {
  static std::mutex mutex;
  static std::unordered_map<std::string, Documents> parsed;
  const std::lock_guard held(mutex);
  const auto found = parsed.find(std::string(text));
  if (found != parsed.end()) return found->second;
  return parsed.emplace(text, parse(text, source)).first->second;
}

}  // namespace kcluster
