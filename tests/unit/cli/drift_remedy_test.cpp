#include "cli/config/drift_remedy.h"

#include <catch2/catch.hpp>

#include "config/print.h"

namespace kcluster {

TEST_CASE("what an upgrade would refuse is corrected first") {
  const std::vector<Drift> drifts{{"manifest", "/m/a.yaml", "a\n"},
                                  {"manifest", "/m/b", "b\n", "`mv /m/b /root/`"}};
  CHECK_THAT(drift_remedy(drifts, std::nullopt), Catch::StartsWith("`mv /m/b /root/`"));
}

TEST_CASE("each kind of drift has a command that goes back to the configuration") {
  const auto config = init_defaults();
  const auto [kind, subject, command] =
      GENERATE(Catch::Generators::table<std::string, std::string, std::string>(
          {{"manifest", "/m/a.yaml", "kcluster upgrade node --reset-manual-changes"},
           {"kubelet", "/var/lib/kubelet/config.yaml", "upgrade node --reset-manual-changes"},
           {"certificate", "/etc/kubernetes/pki/apiserver.crt",
            "kcluster init phase certs apiserver"},
           {"object", "ConfigMap kube-proxy", "kubectl -n kube-system edit cm kubeadm-config"}}));
  const std::vector<Drift> drifts{{kind, subject, "x\n"}};
  CHECK_THAT(drift_remedy(drifts, config), Catch::Contains(command));
}

TEST_CASE("adopt is offered only if it would change the configuration") {
  const std::vector<Drift> drifts{{"manifest", "/m/a.yaml", "x\n"}};
  CHECK_THAT(drift_remedy(drifts, init_defaults(), true), Catch::EndsWith("reconfigure adopt"));
  CHECK_THAT(drift_remedy(drifts, init_defaults(), false), !Catch::Contains("adopt"));
}

}  // namespace kcluster
