#include "node/endpoint/api_forwarding.h"

#include <catch2/catch.hpp>

#include "base/text.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "manifest/static_pod.h"
#include "node/api_shutdown.h"
#include "status/virtual_ip.h"

namespace kcluster {
namespace {

/// It holds 192.168.1.10, and has the peers .23 and .24.
struct Holder {
  MemoryFiles files;
  MemorySystem system{Machine()};
  std::set<std::string> ready{"https://192.168.1.23:6443", "https://192.168.1.24:6443"};

  Holder() {
    system.machine.facts.addresses.push_back({"eth0", "192.168.1.10", 32, true, false});
    for (const auto& folder : {Path("/run"), virtual_ip_state_path().parent_path(),
                               Path(manifest_path("etcd")).parent_path()})
      files.make_dir(folder, 0755);
    files.write(virtual_ip_state_path(), R"({"address": "192.168.1.10", "own": "192.168.1.20",
        "peers": {"192.168.1.23": "", "192.168.1.24": ""}})",
                {0600});
    set_flags(R"("--shutdown-delay-duration=3s", "--shutdown-watch-termination-grace-period=2s")");
  }
  void set_flags(const std::string& flags) {
    files.write(
        manifest_path("kube-apiserver"),
        R"({"spec": {"containers": [{"name": "kube-apiserver", "command": ["kube-apiserver", )" +
            flags + "]}]}}",
        {0600});
  }
  /// The targets of the DNAT rules that exist.
  std::multiset<std::string> targets() const {
    std::multiset<std::string> found;
    for (const auto& change : system.changes())
      if (std::ranges::count(change.argv, "DNAT") > 0 &&
          std::ranges::count(change.argv, "--to-destination") > 0)
        std::ranges::count(change.argv, "-I") > 0 ? void(found.insert(change.argv.back()))
                                                  : void(found.erase(change.argv.back()));
    return found;
  }
  bool check(bool own_is_ready, Seconds later = {}) {
    const auto note = files.look("/run/kcluster-api-forwarding.json").value_or(Stat());
    return tend_forwarding(
        own_is_ready, [&](const auto& url) { return ready.contains(url); }, note.modified + later,
        files, system);
  }
};

}  // namespace

TEST_CASE_METHOD(Holder, "the virtual IP is forwarded until the restarted API server is ready") {
  divert_virtual_ip(files, system, {});
  CHECK(check(true));  // it has not begun to stop
  CHECK(check(false));
  CHECK(targets().count("192.168.1.23:6443") == 2);
  CHECK_FALSE(check(true));
  CHECK(targets().empty());
}

TEST_CASE_METHOD(Holder, "forwarding follows a ready peer, and ends when there is none") {
  divert_virtual_ip(files, system, {});
  ready.erase(ready.begin());
  CHECK(check(false));
  CHECK(targets() == std::multiset<std::string>{"192.168.1.24:6443", "192.168.1.24:6443"});
  ready.clear();
  CHECK_FALSE(check(false));
  CHECK(targets().empty());
}

TEST_CASE_METHOD(Holder, "forwarding ends by itself if the server never stops, or never returns") {
  divert_virtual_ip(files, system, {});
  CHECK_FALSE(check(GENERATE(true, false), Seconds(200)));
  CHECK(targets().empty());
}

TEST_CASE_METHOD(Holder,
                 "without a shutdown delay or without iptables the address is handed over") {
  SECTION("no delay") { set_flags(R"("--secure-port=6443")"); }
  SECTION("no iptables") { system.machine.programs["iptables"] = {127, "", ""}; }
  system.machine.unit_files["kcluster-virtual-ip"] = "enabled";
  divert_virtual_ip(files, system, {});
  CHECK(targets().empty());
  CHECK(system.changes().back().action == UnitAction::restart);
}

TEST_CASE_METHOD(Holder,
                 "connections that are held for a reboot are let in again if none follows") {
  REQUIRE(forward_virtual_ip(NewConnections::held, files, system, {}));
  CHECK(check(false));
  CHECK_FALSE(check(true));
  CHECK_THAT(join(system.changes().back().argv, " "), Catch::Contains("-t raw -D PREROUTING"));
}

TEST_CASE_METHOD(Holder, "an API server gets the time that its flags ask for, unless it is alone") {
  CHECK(api_server_grace(20, files) == 10);
  CHECK(api_server_grace(kNoGrace, files) == kNoGrace);
  set_flags(R"("--shutdown-delay-duration=1m")");
  CHECK(api_server_grace(20, files) == 65);
}

TEST_CASE_METHOD(Holder, "a rule that cannot be deleted stays on record, and is tried again") {
  divert_virtual_ip(files, system, {});
  system.machine.programs["iptables"] = {4, "",
                                         "Another app is currently holding the xtables lock"};
  system.machine.programs["iptables-save"] = {
      0, "*nat\n-A OUTPUT -p tcp -m comment --comment kcluster-virtual-ip -j DNAT\nCOMMIT\n"};
  stop_forwarding(files, system);
  REQUIRE(files.look("/run/kcluster-api-forwarding.json"));
  const auto before = system.changes().size();
  CHECK_FALSE(check(false));
  REQUIRE(system.changes().size() > before);
  CHECK(join(system.changes().back().argv, " ") ==
        "iptables -w 5 -t nat -D OUTPUT -p tcp -m comment --comment kcluster-virtual-ip -j DNAT");
  system.machine.programs.clear();
  check(false);
  CHECK_FALSE(files.look("/run/kcluster-api-forwarding.json"));
}

}  // namespace kcluster
