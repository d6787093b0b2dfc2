#include <catch2/catch.hpp>

#include "base/error.h"
#include "config/machines.h"

using namespace kcluster;

namespace {

MachinesFile load_with(const std::string& more) {
  return load_machines(R"(apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: 1.37.3
---
apiVersion: kcluster.dev/v1alpha1
kind: Machines
ssh: {user: ubuntu}
machines:
- {name: w, address: 10.0.0.2, role: worker, ssh: {host: alias, port: 2222}}
- {name: c, address: 10.0.0.1, role: control-plane}
)" + more,
                       "/site/cluster.yaml");
}

}  // namespace

TEST_CASE("a file of machines gets its defaults, control planes first") {
  const auto file = load_with(
      "podNetwork: bridge\ninstall: bundle images.tar\nendpoint: {virtualIP: 10.0.0.9}\n");
  CHECK(file.warnings.empty());
  CHECK(file.version() == "v1.37.3");
  CHECK(file.machines[0].ssh.host == "10.0.0.1");
  CHECK(file.machines[1].ssh.user + "@" + file.machines[1].ssh.host == "ubuntu@alias");
  CHECK(file.bundle == "/site/images.tar");
  CHECK(file.endpoint() == "10.0.0.9:6443");
  CHECK(file.documents.at("ClusterConfiguration")["networking"]["podSubnet"] == "10.244.0.0/16");
}

TEST_CASE("several control planes get the API balancer, unless the file has an endpoint") {
  const std::string second = "- {name: x, address: 10.0.0.3, role: control-plane}\n";
  CHECK(load_with(second).endpoint() == "127.0.0.1:7445");
  CHECK_FALSE(load_with(second + "endpoint: {virtualIP: 10.0.0.9}\n").has_api_balancer());
  CHECK_FALSE(load_with("").has_api_balancer());
}

TEST_CASE("a fault in a file of machines is one finding with its line") {
  const auto [line, says] = GENERATE(Catch::Generators::table<std::string, std::string>(
      {{"- {name: w, address: 10.0.0.3, role: worker}",
        ":11: machines[2].name: w is already used in line 9"},
       {"- {name: x, address: 10.0.0.1, role: worker}", "10.0.0.1 is already used in line 10"},
       {"endpoint: {virtualIP: 10.0.0.2}", "already used"},
       {"- {name: x, address: x.example, role: worker}", "ssh.host"},
       {"- {name: x, address: 10.0.0.3, role: master}", "invalid role \"master\""},
       {"podNetwork: vxlan:31000", "a UDP port below 30000"},
       {"- {name: x, address: 10.0.0.3, role: worker, ssh: {host: -oProxyCommand}}",
        "invalid name"},
       {"- {name: x, address: 10.0.0.3, role: worker, labels: {a: b c}}", "invalid label"},
       {"- {name: x, address: 10.0.0.3, role: worker, taints: [{key: a}]}",
        "machines[2].taints[0].effect"},
       {"runtime: docker", "use containerd or cri-o"},
       {"podNetwork: [bridge, calico.yaml]", "cannot be combined"},
       {"podNetwork: {url: a}", "expected a string or a list of strings"},
       {"podnetwork: bridge", "did you mean podNetwork?"},
       {"install: yum", "bundle FILE"},
       {"backup: {keep: -1}", "out of range"}}));
  try {
    load_with(line + "\n");
    FAIL("accepted: " << line);
  } catch (const Error& error) {
    CHECK_THAT(render(error), Catch::Contains(says));
    CHECK(error.findings.size() == 1);
  }
}

TEST_CASE("a Cilium that reaches the API through one of several control planes gets a warning") {
  const auto warnings = [](const std::string& host) {
    return load_with(
               "- {name: x, address: 10.0.0.3, role: control-plane}\n"
               "addons: [{name: cilium, chart: ./c, podNetwork: true, values: "
               "{k8sServiceHost: " +
               host + "}}]\n")
        .warnings;
  };
  CHECK(warnings("127.0.0.1").empty());
  CHECK_THAT(warnings("10.0.0.1").at(0).remedy, Catch::Contains("k8sServicePort: 7445"));
}
