#include "phases/reset/clean_node.h"

#include <catch2/catch.hpp>
#include <utility>

#include "cri/memory_cri.h"

namespace kcluster {
namespace {

/// Finishes creating its last pod only after it has listed the others once.
class StillCreating : public MemoryCri {
 public:
  std::vector<Sandbox> pods() const override {
    auto all = MemoryCri::pods();
    if (!std::exchange(listed_, true)) all.pop_back();
    return all;
  }

 private:
  mutable bool listed_ = false;
};

}  // namespace

TEST_CASE("reset also removes a pod that was being created when the kubelet stopped") {
  const auto cri = std::make_shared<StillCreating>();
  for (const auto* name : {"etcd", "kube-proxy"})
    cri->runtime.pods.push_back(
        {name, name, "kube-system", name, true, 0, {}, {{"io.kubernetes.pod.uid", name}}});
  remove_pods([&] { return std::shared_ptr<Cri>(cri); }, {});
  CHECK(cri->pods().empty());
}

}  // namespace kcluster
