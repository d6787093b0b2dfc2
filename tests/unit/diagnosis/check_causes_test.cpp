#include "diagnosis/check_causes.h"

#include <catch2/catch.hpp>

using namespace kcluster;
using Catch::Contains;

namespace {

/// The control plane a and the worker b. The pod on a has tried b, a Service, the API and DNS.
struct TwoNodes {
  TwoNodes() {
    seen.pod_subnet = "10.244.0.0/16";
    seen.dns_service = "10.96.0.10";
    seen.nodes = {{"a", "10.0.0.1", true, true}, {"b", "10.0.0.2", false, true}};
    a().pod_addresses = {"10.244.0.5"};
    b().pod_addresses = {"10.244.1.5"};
    a().network = b().network = NodeNetwork();
    a().tried.probes = {{Probe::Kind::pod, "10.244.1.5", "b", ProbeResult::closed},
                        {Probe::Kind::service, "10.96.3.3", "", ProbeResult::closed},
                        {Probe::Kind::api, "10.96.0.1", "", ProbeResult::accepted},
                        {Probe::Kind::dns, "10.96.0.10", "", ProbeResult::accepted}};
  }

  CheckedNode& a() { return seen.nodes[0]; }
  CheckedNode& b() { return seen.nodes[1]; }
  Probe& probe(Probe::Kind kind) {
    return *std::ranges::find(a().tried.probes, kind, &Probe::kind);
  }
  Finding only_cause() const {
    const auto causes = explain_check(seen);
    REQUIRE(causes.size() == 1);
    return causes.front();
  }

  CheckEvidence seen;
};

}  // namespace

TEST_CASE_METHOD(TwoNodes,
                 "a cluster whose probes pass has no findings, whatever its firewall drops") {
  a().network->drop_rules = {{"-P FORWARD DROP", true, 9}};
  CHECK(explain_check(seen).empty());
}

TEST_CASE_METHOD(TwoNodes, "a cause that breaks every probe is named once") {
  for (auto& each : a().tried.probes) each.result = ProbeResult::timed_out;
  a().network->drop_rules = {{"-P FORWARD DROP", true, 9}};
  a().network->ufw = true;
  CHECK_THAT(only_cause().remedy, Contains("ufw route allow from 10.244.0.0/16"));
}

TEST_CASE_METHOD(TwoNodes,
                 "a firewall that drops an overlay's packets is named on the node that has it") {
  probe(Probe::Kind::pod).result = probe(Probe::Kind::dns).result = ProbeResult::timed_out;
  b().network->drop_rules = {{"-A INPUT -p udp --dport 8472 -j DROP", false, 4}};
  CHECK(only_cause().place == "b");
  CHECK_THAT(only_cause().remedy, Contains("`iptables -I INPUT -s 10.0.0.1 -j ACCEPT`"));
}

TEST_CASE_METHOD(TwoNodes, "lost large packets between nodes of one MTU blame the pod network's") {
  probe(Probe::Kind::pod).result = ProbeResult::too_large;
  a().network->mtu = b().network->mtu = 1500;
  CHECK_THAT(only_cause().remedy, Contains("set the pod network's MTU"));
}

TEST_CASE_METHOD(TwoNodes, "a kubelet that the API server asks through a proxy gets an exception") {
  b().kubelet_error = "proxyconnect tcp: dial tcp 10.9.9.9:3128: connection refused";
  CHECK_THAT(only_cause().remedy, Contains("NO_PROXY=") && Contains(",10.0.0.2 kcluster"));
}

TEST_CASE_METHOD(TwoNodes, "pods that ask the wrong name server are told from a broken CoreDNS") {
  probe(Probe::Kind::dns) = {Probe::Kind::dns, "10.0.0.53", "", ProbeResult::timed_out};
  CHECK_THAT(only_cause().what, Contains("10.0.0.53") && Contains("10.96.0.10"));
}

TEST_CASE_METHOD(TwoNodes,
                 "a Node with an address that its machine lacks is not blamed on the kubelet") {
  b().tried.addresses = {"10.0.0.7"};
  b().kubelet_error = "the request timed out";
  CHECK_THAT(only_cause().remedy, Contains("kcluster reconfigure address"));
}

TEST_CASE_METHOD(TwoNodes, "every failed probe leads to a finding, also without a known cause") {
  probe(GENERATE(Probe::Kind::pod, Probe::Kind::service, Probe::Kind::api, Probe::Kind::dns))
      .result = GENERATE(ProbeResult::rejected, ProbeResult::timed_out);
  a().network = b().network = std::nullopt;
  CHECK_FALSE(only_cause().remedy.empty());
}

TEST_CASE_METHOD(TwoNodes, "pods that cannot reach their own node's API server name the firewall") {
  seen.api_port = 6443;
  probe(Probe::Kind::api).result = ProbeResult::timed_out;
  CHECK_THAT(only_cause().remedy, Contains("allow TCP port 6443 from 10.244.0.0/16"));
}

TEST_CASE_METHOD(TwoNodes, "a missing kube-proxy is the one cause of all that needs a Service") {
  seen.cluster_faults = {{Finding::Weight::error, "kube-proxy", "", "it is missing", "`fix`"}};
  for (auto& each : std::span(a().tried.probes).subspan(1)) each.result = ProbeResult::timed_out;
  CHECK(only_cause().what == "it is missing");
}
