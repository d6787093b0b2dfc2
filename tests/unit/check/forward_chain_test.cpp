#include <catch2/catch.hpp>

#include "diagnosis/check_causes.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "phases/check/agent_calls.h"
#include "phases/check/on_node.h"

namespace kcluster {
namespace {

/// As nft 1.0.6 prints it.
Outcome chain_list(const std::string& family, const std::string& name) {
  return {0,
          R"({"nftables": [{"metainfo": {"version": "1.0.6", "json_schema_version": 1}}, )"
          R"({"chain": {"family": "inet", "table": "filter", "name": "input", "handle": 1, )"
          R"("type": "filter", "hook": "input", "prio": 0, "policy": "drop"}}, )"
          R"({"chain": {"family": ")" +
              family + R"(", "table": "filter", "name": ")" + name +
              R"(", "handle": 2, "type": "filter", "hook": "forward", "prio": 0, )"
              R"("policy": "drop"}}]})",
          ""};
}

/// Three nodes with VXLAN. Nothing gets to or from the pods of w2, and so the Service fails too.
struct CutOffWorker {
  CutOffWorker() {
    seen.pod_subnet = "10.244.0.0/16";
    seen.bridge = true;
    seen.vxlan_port = 4789;
    seen.nodes = {{"c1", "10.0.0.1", true, true},
                  {"w1", "10.0.0.2", false, true},
                  {"w2", "10.0.0.3", false, true}};
    for (auto& from : seen.nodes) {
      from.network = NodeNetwork();
      const auto result = [](bool lost) {
        return lost ? ProbeResult::timed_out : ProbeResult::accepted;
      };
      for (const std::string to : {"c1", "w1", "w2"})
        from.tried.probes.push_back(
            {Probe::Kind::pod, "10.244.0.5", to, result(from.name == "w2" || to == "w2")});
      from.tried.probes.push_back({Probe::Kind::service, "10.96.3.3", "", result(true)});
      for (const auto kind : {Probe::Kind::api, Probe::Kind::dns})
        from.tried.probes.push_back({kind, "10.96.0.1", "", result(from.name == "w2")});
    }
  }

  void add_chain(const std::string& family, const std::string& rules) {
    system.machine.programs["nft --json list chains"] = chain_list(family, "forward");
    system.machine.programs["nft list chain " + family + " filter forward"] = {
        0,
        "table " + family +
            " filter {\n\tchain forward {\n"
            "\t\ttype filter hook forward priority filter; policy drop;\n"
            "\t\tct state established,related accept\n" +
            rules + "\t}\n}\n",
        ""};
  }

  /// That node gets the firewall, as its agent reports it.
  void describe(std::size_t node) {
    Report report;
    const Ports ports{files, system, clock, report, {}, {}, {}, {}, {}};
    seen.nodes[node].network = Json(describe_network("", {}, ports)).get<NodeNetwork>();
  }

  std::string findings() const {
    std::string text;
    for (const auto& each : explain_check(seen))
      text += each.place + ": " + each.what + "; " + each.remedy + "\n";
    return text;
  }

  MemoryFiles files;
  MemorySystem system{Machine{}};
  MemoryClock clock;
  CheckEvidence seen;
};

}  // namespace

TEST_CASE_METHOD(CutOffWorker, "an nftables forward chain with policy drop is one finding") {
  add_chain("inet", GENERATE("", "\t\tiifname \"docker0\" accept\n",
                             "\t\tip saddr 10.244.0.0/16 accept\n"));
  describe(2);
  CHECK(findings() ==
        "w2: the firewall drops the traffic of pods (nftables chain inet filter forward, policy "
        "drop); `nft insert rule inet filter forward ip saddr 10.244.0.0/16 accept && "
        "nft insert rule inet filter forward ip daddr 10.244.0.0/16 accept`, and the same in your "
        "firewall's configuration, such as /etc/nftables.conf\n");
}

TEST_CASE_METHOD(CutOffWorker, "the remedy for an nftables chain covers both IP families") {
  seen.pod_subnet = "10.244.0.0/16,fd00:10::/56";
  add_chain("inet", "");
  describe(2);
  CHECK_THAT(findings(), Catch::Contains("ip saddr 10.244.0.0/16 accept") &&
                             Catch::Contains("ip6 daddr fd00:10::/56 accept"));
}

TEST_CASE_METHOD(CutOffWorker, "the FORWARD policy of iptables is one finding, with its remedy") {
  system.machine.programs["nft --json list chains"] = chain_list("ip", "FORWARD");
  system.machine.programs["iptables-save"] = {0, "*filter\n:FORWARD DROP [9:540]\nCOMMIT\n", ""};
  describe(2);
  CHECK(seen.nodes[2].network->drop_chains.empty());
  CHECK(explain_check(seen).size() == 1);
  CHECK_THAT(findings(), Catch::StartsWith("w2: ") && Catch::Contains("`iptables -A FORWARD"));
}

TEST_CASE_METHOD(CutOffWorker, "an nftables chain that cannot be the cause is not blamed") {
  SECTION("it accepts the pods' range") {
    add_chain("inet", "\t\tip daddr 10.244.0.0/16 accept\n\t\tip saddr 10.244.0.0/16 accept\n");
    describe(2);
  }
  SECTION("it accepts the pods' interfaces") {
    add_chain("inet", "\t\tiifname \"cali*\" accept\n\t\toifname \"cali*\" accept\n");
    describe(2);
  }
  SECTION("it is for the other IP family") {
    add_chain("ip6", "");
    describe(2);
  }
  SECTION("its node's pods reach others") {
    add_chain("inet", "\t\tjump allowed\n");
    describe(1);
  }
  CHECK_THAT(findings(), Catch::Contains("cannot be reached") && !Catch::Contains("nft insert"));
}

TEST_CASE_METHOD(CutOffWorker, "checksum offload is named only if ping passes and offload is on") {
  seen.tunnel_offload = GENERATE(true, false);
  const bool pings = GENERATE(true, false);
  for (auto& node : seen.nodes)
    for (auto& probe : node.tried.probes)
      probe.only_ping_works = pings && probe.kind == Probe::Kind::pod && !probe.passed();
  seen.nodes[0].tried = Json(seen.nodes[0].tried).get<NodeProbes>();
  const auto says = [&](const char* words) { return findings().find(words) != std::string::npos; };
  CHECK(says("`tunnelChecksumOffload: false`") == (pings && seen.tunnel_offload));
  CHECK(says("open UDP port 4789") == !pings);
}

}  // namespace kcluster
