#include <catch2/catch.hpp>

#include "diagnosis/evidence.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "tests/support/spoken_cri.h"

namespace kcluster {
namespace {

/// Its kubelet logs an error and exits just before it is asked about.
struct SystemWithExitingKubelet : MemorySystem {
  SystemWithExitingKubelet() : MemorySystem(Machine{}) {}
  bool active(const std::string&) const override {
    lines.emplace_back("unknown flag: --pods");
    return false;
  }
  std::vector<std::string> journal(const std::string&, unsigned) const override { return lines; }

  mutable std::vector<std::string> lines;
};

}  // namespace

TEST_CASE("a kubelet that exits during the examination has its error among the evidence") {
  const auto evidence = gather(SpokenCri(), SystemWithExitingKubelet(), MemoryFiles());
  CHECK_FALSE(evidence.kubelet_active);
  CHECK(evidence.kubelet == std::vector<std::string>{"unknown flag: --pods"});
}

}  // namespace kcluster
