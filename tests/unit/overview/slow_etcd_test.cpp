#include <catch2/catch.hpp>
#include <set>

#include "base/timed_out.h"
#include "etcd/memory_etcd.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "machines/transport/protocol.h"
#include "phases/overview/fleet.h"
#include "phases/restore/agent_calls.h"
#include "phases/restore/loss.h"
#include "workflow/confirm.h"
#include "workflow/runner.h"

namespace kcluster {
namespace {

struct BusyEtcd : MemoryEtcd {
  std::set<std::string> busy;  ///< client URLs

  EtcdStatus status(const std::string& endpoint) const override {
    if (busy.contains(endpoint)) throw TimedOut("deadline exceeded");
    return MemoryEtcd::status(endpoint);
  }
};

/// A control plane's agent. Its own `status` and `doctor` find nothing.
class MemberAgent : public Connection {
 public:
  MemberAgent(std::string name, const Ports& ports) : name_(std::move(name)), ports_(ports) {}

  Json exchange(const Json& request, std::string&, const Events&) override {
    if (request.at("op") == "etcd-members") return {{"result", known_members(ports_)}};
    if (request.at("op") == "run") return {{"result", Ending{0, "{}"}}};
    MachineFacts facts;
    facts.node = name_;
    facts.control_plane = "v1.36.3";
    facts.etcd_member = name_ + "=https://" + name_ + ":2380";
    return {{"result", facts}};
  }

 private:
  std::string name_;
  const Ports& ports_;
};

std::string client_url(const std::string& name) { return "http://" + name + ":2379"; }

/// The control planes c1, c2, … as c1 sees them.
struct ControlPlanes {
  explicit ControlPlanes(unsigned count) {
    etcd->cluster.members.clear();
    etcd->cluster.leader = 1;
    for (unsigned id = 1; id <= count; ++id) {
      const auto name = "c" + std::to_string(id);
      etcd->cluster.members.push_back({id, name, {}, {client_url(name)}, false});
      file.machines.push_back({name, "10.0.0." + std::to_string(id), true});
      file.machines.back().ssh.host = name;
    }
    files.write("/etc/kubernetes/manifests/etcd.yaml",
                "spec: {containers: [{name: etcd, image: 'etcd:3.6.16-0', command: [etcd, "
                "--name=c1, --data-dir=/var/lib/etcd, '--advertise-client-urls=http://c1:2379', "
                "'--initial-advertise-peer-urls=http://c1:2380']}]}",
                {});
  }

  std::unique_ptr<Connection> open(const SshTarget& target, const std::function<void()>&) const {
    if (off.contains(target.host)) throw Unreachable("connection timed out");
    return std::make_unique<MemberAgent>(target.host, ports);
  }

  std::string status() {
    return status_overview("FILE", file, fleet, runner).report.results.front().words;
  }
  Overview doctor() { return doctor_overview(file, fleet, runner); }

  MemoryFiles files;
  MemorySystem system{Machine{}};
  MemoryClock clock;
  Report report;
  std::shared_ptr<BusyEtcd> etcd = std::make_shared<BusyEtcd>();
  Ports ports{files,
              system,
              clock,
              report,
              {},
              {},
              [](auto&) { return std::nullopt; },
              {},
              [this](auto&) { return etcd; }};
  Runner runner{{ports}, {.command = "kcluster doctor"}};
  std::set<std::string> off;
  MachinesFile file;
  Fleet fleet{file, std::bind_front(&ControlPlanes::open, this), {}};
};

}  // namespace

TEST_CASE("etcd members that run but time out could not be checked, and need no restore") {
  ControlPlanes site(GENERATE(1U, 3U));
  site.etcd->busy = {client_url("c1"), client_url("c2")};
  const auto status = site.status();
  CHECK_THAT(status, Catch::Contains("could not be checked") && !Catch::Contains("restore"));
  const auto doctor = site.doctor();
  CHECK_THAT(doctor.report.results.front().words,
             Catch::Contains("could not be checked") && !Catch::Contains("restore"));
  CHECK_FALSE(doctor.error);
}

TEST_CASE("a member that has a leader has a quorum, however slow the others are") {
  ControlPlanes site(3);
  site.etcd->busy = {client_url("c2"), client_url("c3")};
  CHECK(known_members(site.ports).has_quorum);
  site.etcd->cluster.leader = 0;
  CHECK_FALSE(known_members(site.ports).has_quorum);
}

TEST_CASE("members that time out because their machines are off have lost the quorum") {
  ControlPlanes site(3);
  site.etcd->busy = {client_url("c1"), client_url("c2"), client_url("c3")};
  site.off = {"c2", "c3"};
  CHECK_THAT(site.status(), Catch::Contains("--from-member --destroyed c2,c3"));
}

TEST_CASE("members that time out and are not in the file are not taken for lost") {
  ControlPlanes site(3);
  site.file.machines.resize(1);
  site.etcd->busy = {client_url("c1"), client_url("c2"), client_url("c3")};
  CHECK_THAT(site.status(), Catch::Contains("could not be checked") &&
                                !Catch::Contains("it has no quorum") &&
                                Catch::Contains("--from-member --destroyed c2,c3"));
  auto survey = gather_facts(site.file, site.fleet);
  CHECK_FALSE(members_known_to("c1", survey, site.fleet, {"c2", "c3"}).may_have_quorum());
  site.etcd->busy.erase(client_url("c1"));
  site.etcd->cluster.leader = 0;
  CHECK_THAT(site.status(), Catch::Contains("it has no quorum"));
}

TEST_CASE("doctor names a lost quorum once") {
  ControlPlanes site(3);
  site.etcd->cluster.silent = {2, 3};
  const auto doctor = site.doctor();
  REQUIRE(doctor.error);
  CHECK_THAT(render(*doctor.error), Catch::Contains("it has no quorum"));
  CHECK_THAT(doctor.report.results.front().words, !Catch::Contains("quorum"));
}

TEST_CASE("a member that is only slow is not restored from its own data") {
  ControlPlanes site(1);
  site.etcd->busy = {client_url("c1")};
  const Confirm agree = [](const std::string&) {};
  CHECK_THROWS_WITH(restore_from_member({}, agree, site.runner),
                    Catch::Contains("could not be checked"));
}

}  // namespace kcluster
