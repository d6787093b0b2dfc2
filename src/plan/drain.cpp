#include "plan/drain.h"

#include "base/error.h"
#include "config/duration.h"

namespace kcluster {

Duration workload_timeout(const std::string& text) {
  if (text.empty()) return DrainPlan().workload_limit;
  if (const auto limit = parse_duration(text); limit && *limit >= Duration::zero()) return *limit;
  throw Error("invalid duration \"" + text + "\" in --workload-timeout",
              "use one such as 5m, or 0 not to wait", Exit::usage);
}

}  // namespace kcluster
