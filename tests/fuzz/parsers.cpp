#include "tests/fuzz/parsers.h"

#include <cstdlib>

/// KCLUSTER_FUZZ_TARGET chooses the target.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using kcluster::fuzz::kTargets, kcluster::fuzz::Target;
  const char* name = ::secure_getenv("KCLUSTER_FUZZ_TARGET");
  const auto* target = std::ranges::find(kTargets, name ? name : "", &Target::name);
  kcluster::fuzz::expect(target != std::end(kTargets), "KCLUSTER_FUZZ_TARGET names no target");
  target->run(data, size);
  return 0;
}
