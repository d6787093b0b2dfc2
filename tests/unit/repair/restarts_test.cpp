#include "phases/repair/restarts.h"

#include <catch2/catch.hpp>

namespace kcluster {
namespace {

struct PlannedRevert {
  PlannedRevert() { seen.manifests = {{"etcd"}, {"kube-apiserver"}, {"kube-scheduler"}}; }

  Restarts of(const std::string& path, const std::string& reader) const {
    return plan_restarts({{{path, reader}, ""}}, seen);
  }
  static std::string text(const Restarts& restarts, const std::set<std::string>& others = {}) {
    std::string words;
    for (const auto& each : restarts_results(restarts, others)) words += each.words;
    return words;
  }

  Examination seen;
};

}  // namespace

TEST_CASE_METHOD(PlannedRevert, "a revert of the runtime's file may restart the API server") {
  const auto restarts = of("/etc/containerd/config.toml", readers::runtime);
  CHECK(text(restarts) == "restarts: containerd\nmay restart: kube-apiserver, kubelet\n");
  CHECK(text(restarts, {"kube-apiserver"}) ==
        "restarts: containerd, kube-apiserver\nmay restart: kubelet\n");
}

TEST_CASE_METHOD(PlannedRevert, "on a worker, a revert names its runtime and no API server") {
  seen.manifests.clear();
  CHECK(text(of("/etc/crio/crio.conf", readers::runtime)) ==
        "restarts: cri-o\nmay restart: kubelet\n");
  seen.runtime.socket = "unix:///var/run/crio/crio.sock";
  const auto restarts = of("/etc/cni/net.d/10-a.conflist", readers::network);
  CHECK(restarts.runtime == "cri-o");
  CHECK_FALSE(restarts.may_restart_api_server);
}

TEST_CASE_METHOD(PlannedRevert, "a revert of etcd's manifest restarts the API server too") {
  const auto restarts = of("/etc/kubernetes/manifests/etcd.yaml", "etcd");
  CHECK(text(restarts) == "restarts: etcd, kube-apiserver\nmay restart: kubelet\n");
  CHECK(text(of("/etc/kubernetes/scheduler.conf", "kube-scheduler")) ==
        "restarts: kube-scheduler\nmay restart: kubelet\n");
}

TEST_CASE_METHOD(PlannedRevert, "a revert restarts only what reads the file or the object") {
  CHECK(text(of("/var/lib/kubelet/config.yaml", readers::kubelet)) == "restarts: kubelet\n");
  CHECK(text(of("configmap/coredns", "coredns")) == "restarts: coredns\n");
  CHECK(text(of("/etc/containerd/certs.d/r.example/hosts.toml", readers::runtime)) ==
        "may restart: kubelet\n");
  CHECK(text(of("service/kube-dns", "coredns")).empty());
  CHECK(text(of("/etc/kubernetes/admin.conf", readers::kubectl)).empty());
}

}  // namespace kcluster
