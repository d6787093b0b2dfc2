#include "node/stop_pod.h"

#include <catch2/catch.hpp>
#include <latch>

#include "base/error.h"
#include "tests/support/spoken_cri.h"

namespace kcluster {
namespace {

/// Each stop ends once `together` of them are under way, or fails.
class StoppingCri : public SpokenCri {
 public:
  explicit StoppingCri(std::ptrdiff_t together) : all_here_(together) {}
  void stop(const std::string& id, unsigned) override {
    all_here_.arrive_and_wait();
    if (id == "stubborn") throw Error("it stays");
  }
  void remove_pod(const std::string& id) override { removed.push_back(id); }
  std::vector<std::string> removed;

 private:
  std::latch all_here_;
};

Container running(const char* id, const char* pod) {
  Container made;
  made.id = id;
  made.pod_id = pod;
  made.state = Container::State::running;
  return made;
}

}  // namespace

TEST_CASE("a pod's containers are stopped side by side, other pods' are left alone") {
  StoppingCri cri(2);
  Sandbox pod;
  pod.id = "p1";
  stop_pod(pod, {running("c1", "p1"), running("c2", "p1"), running("c3", "p2")}, 1, cri);
  CHECK(cri.removed == std::vector<std::string>{"p1"});
}

TEST_CASE("a container that cannot be stopped does not keep its pod from being removed") {
  StoppingCri cri(1);
  Sandbox pod;
  pod.id = "p1";
  stop_pod(pod, {running("stubborn", "p1")}, 1, cri);
  CHECK(cri.removed == std::vector<std::string>{"p1"});
}

}  // namespace kcluster
