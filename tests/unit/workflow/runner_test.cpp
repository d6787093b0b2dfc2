#include "workflow/runner.h"

#include <catch2/catch.hpp>

#include "base/error.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "http/memory_http.h"
#include "kube/client.h"
#include "kube/kubeconfig.h"
#include "kubernetes/names.h"
#include "workflow/dry_run.h"
#include "workflow/history.h"
#include "workflow/node_lock.h"

#include <future>

using namespace kcluster;
using Catch::Contains;

namespace {

using Ending = HistoryEntry::State;

constexpr const char* kBannerFile = "/etc/kubernetes/banner";
constexpr const char* kBannerObject = "/api/v1/namespaces/kube-system/configmaps/banner";
constexpr const char* kLockLease =
    "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kcluster-control-plane";

/// A new command, as docs/architecture.md describes it: a plan and a table, and nothing else.
struct BannerPlan {
  std::string text;
  bool fails = false;
};

void publish_banner(const BannerPlan& plan, Ports& ports) {
  Client(ports.http({})).change(kBannerObject, [&](Json& map) { map["data"]["text"] = plan.text; });
}

/// Reports whether the cluster lock is held, by the name of its phase.
void report_lock(const BannerPlan&, Ports& ports, std::string_view phase) {
  ports.report.results.push_back({std::string(phase), ports.http({})->get(kLockLease).ok(), ""});
}

void verify_banner(const BannerPlan& plan, Ports&) {
  if (plan.fails) throw Error("the banner is wrong");
}

constexpr Phase<BannerPlan> kBanner[] = {
    {.name = "check", .run = report_lock, .read_only = true},
    {.name = "write", .run = [](auto& p, auto& w) { w.files.write(kBannerFile, p.text, {0600}); }},
    {.name = "restart", .run = report_lock, .needs_cluster_lock = kAlways},
    {.name = "wait", .run = report_lock, .needs_cluster_lock = kAlways, .skip_in_dry_run = true},
    {.name = "publish", .run = publish_banner},
    {.name = "after", .run = report_lock},
    {.name = "verify", .run = verify_banner},
};

struct RunnerNode {
  explicit RunnerNode(int control_planes = 1) {
    files.write(kBannerFile, "old", {0600});
    Kubeconfig admin{"kubernetes", "admin", "https://192.168.1.20:6443", "pem"};
    admin.token = std::make_shared<const Secret>("t");
    files.write(paths::admin_conf, kubeconfig_text(admin), {0600});
    api->put(kBannerObject, {{"kind", "ConfigMap"},
                             {"metadata", {{"name", "banner"}, {"uid", "1"}}},
                             {"data", {{"text", "old"}}}});
    api->put("/api/v1/namespaces/kube-system", {{"metadata", {{"uid", "this-one"}}}});
    for (int i = 0; i < control_planes; ++i)
      api->put(
          "/api/v1/nodes/cp" + std::to_string(i),
          {{"metadata",
            {{"name", "cp" + std::to_string(i)}, {"labels", {{names::control_plane_label, ""}}}}}});
  }

  Platform platform(Files& disk, const std::shared_ptr<Http>& server) {
    return {{disk,
             system,
             clock,
             report,
             [server](const Endpoint&) { return server; },
             {},
             [this](const std::string& name) { return environment[name]; }},
            {journals},
            [this] { return stop.get_token(); },
            [this] { stop = {}; }};
  }
  Runner runner(const std::string& command = "kcluster banner", bool dry_run = false) {
    return {platform(files, api), {.command = command, .dry_run = dry_run}};
  }
  void run(const BannerPlan& plan) {
    auto one = runner();
    one.begin_transaction(Operation::reconfigure);
    one.run<BannerPlan>(kBanner, plan);
  }

  /// "file/object"
  std::string banners() const {
    return *files.read(kBannerFile) + "/" +
           api->object(kBannerObject)->at("data").at("text").get<std::string>();
  }
  Json lock_by_phase() const {
    Json held;
    for (const auto& result : report.results) held[result.name] = result.value;
    return held;
  }

  MemoryFiles files;
  MemorySystem system;
  MemoryClock clock;
  Report report;
  std::shared_ptr<MemoryHttp> api = std::make_shared<MemoryHttp>();
  std::vector<JournalKind> journals;
  std::map<std::string, std::string> environment;
  std::stop_source stop;
};

}  // namespace

TEST_CASE("a table runs, and the history says that it succeeded") {
  RunnerNode node;
  node.run({"new"});
  CHECK(node.banners() == "new/new");
  const auto history = read_history(node.files);
  REQUIRE(history.size() == 1);
  CHECK(history[0].command == "kcluster banner");
  CHECK(history[0].state == Ending::succeeded);
  CHECK_NOTHROW(node.runner("kcluster other").begin_transaction(Operation::reconfigure));
}

TEST_CASE("the history says at which phase a table failed, and who ran it") {
  RunnerNode node;
  node.environment["SUDO_USER"] = "anna";
  CHECK_THROWS_WITH(node.run({"new", true}), "the banner is wrong");
  const auto entry = read_history(node.files).back();
  CHECK(entry.state == Ending::failed);
  CHECK(entry.phase == "verify");
  CHECK(entry.by == "anna");
}

TEST_CASE("while a command with -f works on the node, only its own steps change anything") {
  RunnerNode node;
  node.files.write(kFleetLock, "anna@laptop (kcluster reboot) has been working", {0600});
  node.system.machine.locked = {kFleetLock};
  CHECK_THROWS_WITH(node.run({"new"}), Contains("anna@laptop (kcluster reboot)"));
  CHECK_THROWS_WITH(publish_banner({"new"}, node.runner().ports()), Contains("anna@laptop"));
  CHECK(node.banners() == "old/old");
  CHECK_NOTHROW(node.runner("kcluster recover").lock_node());
  SECTION("a step of that run") { node.environment[kFleetRunVariable] = "anna@laptop"; }
  SECTION("after its agent was killed") { node.system.machine.locked.clear(); }
  node.run({"new"});
  CHECK(node.banners() == "new/new");
}

TEST_CASE("the cluster lock is held across the phases that ask for it, and no others") {
  RunnerNode node(3);
  node.run({"new"});
  CHECK(node.lock_by_phase() ==
        Json{{"check", false}, {"restart", true}, {"wait", true}, {"after", false}});
}

TEST_CASE("a command that cannot get the node lock changes nothing") {
  RunnerNode node;
  node.system.machine.locked = {paths::rest_lock};
  CHECK_THROWS_WITH(node.run({"new"}), Contains("changing this node"));
  CHECK_THROWS(node.runner().ports().files.write(kBannerFile, "new", {0600}));
  CHECK(node.banners() == "old/old");
  CHECK(read_history(node.files).empty());
}

TEST_CASE("a dry run takes no lock, and no port of it reaches the node or the cluster") {
  RunnerNode node(3);
  node.system.machine.locked = {paths::rest_lock};
  const auto file_changes = node.files.changes().size();
  {
    auto runner = node.runner("kcluster banner", true);
    runner.reach({"https://192.168.1.20:6443"});
    runner.run<BannerPlan>(kBanner, {"new"});
    CHECK(runner.dry_run_changes().files.size() == 1);
    CHECK(runner.dry_run_changes().requests.size() == 1);
    runner.observed().files.remove(kBannerFile);
    runner.observed().system.unit("kubelet.service", UnitAction::stop);
    CHECK_THROWS_WITH(publish_banner({"new"}, runner.observed()), Contains("a dry run"));
  }
  CHECK_FALSE(node.lock_by_phase().contains("wait"));
  CHECK(node.files.changes().size() == file_changes);
  CHECK(node.system.changes().empty());
  CHECK(node.api->sent().empty());
}

TEST_CASE("Ctrl-C stops a transaction, but not its rollback") {
  RunnerNode node;
  const Step steps[] = {{"first", "", [&] { node.stop.request_stop(); }},
                        {"second", "", [] { FAIL("it ran after Ctrl-C"); }}};
  bool undone = false;
  auto runner = node.runner();
  const Step undo{"undo", "", [&] { undone = true; }};
  CHECK_THROWS_AS(runner.run_transaction(steps, {.roll_back =
                                                     [&] {
                                                       return runner.run({&undo, 1}), true;
                                                     }}),
                  Interrupted);
  CHECK(undone);
}

TEST_CASE("an unfinished journal refuses every transaction but its own") {
  RunnerNode node;
  node.journals = {
      {kUpgradeJournal, [](const Files&) { throw Error("an upgrade is unfinished"); }}};
  CHECK_THROWS_WITH(node.run({"new"}), "an upgrade is unfinished");
  CHECK_NOTHROW(node.runner().begin_transaction(Operation::upgrade));
  CHECK(read_history(node.files).empty());
}

TEST_CASE("the history keeps 20 runs of a command, and what made a rollback unsafe") {
  RunnerNode node;
  node.journals = {
      {kUpgradeJournal, [](const Files&) {}, [](const Files&) { return std::string("7"); }}};
  CHECK(node.runner().rollback_blocker("7").empty());
  node.runner().invalidate_rollbacks();
  node.runner("kcluster other").run<BannerPlan>(kBanner, {"other"});
  for (int run = 0; run < 25; ++run) node.run({"new"});
  CHECK(read_history(node.files).size() == 22);
  CHECK(node.runner("kcluster other").rollback_blocker("7") == "kcluster banner");
  CHECK(node.runner("kcluster other").rollback_blocker("8").empty());
}

TEST_CASE("a damaged history entry hides no other, and stops no command") {
  RunnerNode node;
  node.run({"first"});
  node.files.write(kHistoryDirectory / "000000002-1-banner.json", "{\"state\": 5", {0600});
  node.files.write(kHistoryDirectory / "notes.txt", "mine", {0600});
  node.run({"second"});
  CHECK(read_history(node.files).size() == 2);
  CHECK(node.banners() == "second/second");
}

TEST_CASE("a failure stops a background phase, and the history calls it a failure") {
  RunnerNode node;
  auto platform = node.platform(node.files, node.api);
  platform.interrupt = [&] { node.stop.request_stop(); };
  const auto until_stopped = [stop = node.stop.get_token()] {
    std::promise<void> stopped;
    const std::stop_callback wake(stop, [&] { stopped.set_value(); });
    stopped.get_future().wait();
  };
  const Step steps[] = {
      {.name = "write", .run = [] { throw Error("no room"); }},
      {.name = "pull", .run = until_stopped, .needs = "preflight", .background = true}};
  const auto run = [&] {
    Runner runner(platform, {"kcluster banner"});
    runner.lock_node();
    runner.run(steps);
  };
  CHECK_THROWS_WITH(run(), "no room");
  CHECK(read_history(node.files).at(0).state == Ending::failed);
}
