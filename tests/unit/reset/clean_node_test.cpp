#include "phases/reset/clean_node.h"

#include <catch2/catch.hpp>
#include <utility>

#include "base/error.h"
#include "cri/memory_cri.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"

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

const Path kLoopback = "/etc/cni/net.d/0-kcluster-reset.conflist";

/// As containerd does with Calico and without an API.
class HeldByNetwork : public MemoryCri {
 public:
  explicit HeldByNetwork(const Files& files) : files_(files) {
    runtime.pods = {
        {"web", "web", "default", "web", true, 0, {}, {{"io.kubernetes.pod.uid", "web"}}}};
  }

  void remove_pod(const std::string& id) override {
    if (files_.look(kLoopback)) return MemoryCri::remove_pod(id);
    ++refusals;
    throw Error(R"(failed to destroy network for sandbox: plugin type="calico" failed (delete))",
                "");
  }

  int refusals = 0;

 private:
  const Files& files_;
};

}  // namespace

TEST_CASE("reset also removes a pod that was being created when the kubelet stopped") {
  const auto cri = std::make_shared<StillCreating>();
  for (const auto* name : {"etcd", "kube-proxy"})
    cri->runtime.pods.push_back(
        {name, name, "kube-system", name, true, 0, {}, {{"io.kubernetes.pod.uid", name}}});
  MemoryFiles files;
  remove_pods([&] { return std::shared_ptr<Cri>(cri); }, true, files, MemoryClock(), {});
  CHECK(cri->pods().empty());
}

TEST_CASE(
    "a network is asked to release the pods only if its cluster goes on, and cannot keep them") {
  const bool cluster_goes_on = GENERATE(true, false);
  MemoryFiles files;
  files.write("/etc/cni/net.d/10-calico.conflist", R"({"kubeconfig": "calico-kubeconfig"})", {});
  const auto cri = std::make_shared<HeldByNetwork>(files);
  remove_pods([&] { return std::shared_ptr<Cri>(cri); }, cluster_goes_on, files, MemoryClock(), {});
  CHECK(cri->pods().empty());
  CHECK((cri->refusals > 0) == cluster_goes_on);
  CHECK_FALSE(files.look(kLoopback));
}

}  // namespace kcluster
