#include "phases/monitor/ledger.h"

#include <catch2/catch.hpp>
#include <random>

namespace kcluster {
namespace {

using namespace std::chrono_literals;
using Severity = HealthFinding::Severity;

const HealthFinding kQuota{Severity::warning, "etcd-quota", "", "", "etcd fills up"};
const HealthFinding kBackup{Severity::problem, "backup-failing", "", "b", "it fails"};
const HealthFinding kDown{Severity::problem, "not-ready", "", "b", "b is not ready"};

/// Three control planes. The ledger goes through its stored form in every round.
struct Monitors {
  Ledger ledger;
  Time now{Seconds(1795271400)};
  Sighting cluster{.ready = {{"a", true}, {"b", true}, {"c", true}}};
  std::vector<std::string> messages;

  void round(const std::string& node, const HealthFindings& findings) {
    auto sighting = cluster;
    sighting.node = node;
    sighting.findings = findings;
    enter_sighting(sighting, now, ledger);
    const auto news = take_news(5min, now, ledger);
    ledger = ledger_in(ledger_json(ledger));
    std::string text;
    for (const auto& each : news.found) text += "+" + each.name;
    for (const auto& each : news.gone) text += "-" + each.name;
    if (!text.empty()) messages.push_back(text);
  }

  /// Each ready one sees `shared`, and b also its `own`.
  void pass(std::chrono::minutes span, const HealthFindings& shared, HealthFindings own = {}) {
    own.insert(own.end(), shared.begin(), shared.end());
    for (const auto end = now + span; now < end;)
      for (const auto& [node, is_ready] : cluster.ready) {
        now += 20s;
        if (is_ready) round(node, node == "b" ? own : shared);
      }
  }
};

using Texts = std::vector<std::string>;

}  // namespace

TEST_CASE("a finding makes one message, another when it gets worse, and one when it is gone") {
  Monitors monitors;
  auto worse = kQuota;
  worse.severity = Severity::problem;
  monitors.pass(4min, {kQuota});
  CHECK(monitors.messages.empty());
  monitors.pass(60min, {kQuota});
  monitors.pass(60min, {worse});
  monitors.pass(60min, {kQuota});
  monitors.pass(60min, {});
  CHECK(monitors.messages == Texts{"+etcd-quota", "+etcd-quota", "-etcd-quota"});
  CHECK(monitors.ledger.empty());
}

TEST_CASE("what comes and goes within the delay makes no message, nor does a short relief") {
  Monitors monitors;
  for (int times = 0; times < 10; ++times) {
    monitors.pass(3min, {kQuota});
    monitors.pass(2min, {});
  }
  CHECK(monitors.messages.empty());
  for (int times = 0; times < 10; ++times) {
    monitors.pass(8min, {kQuota});
    monitors.pass(2min, {});
  }
  CHECK(monitors.messages == Texts{"+etcd-quota"});
}

TEST_CASE("a control plane's own finding is not called gone while that control plane is down") {
  Monitors monitors;
  monitors.pass(10min, {}, {kBackup});
  monitors.cluster.ready["b"] = false;
  monitors.pass(30min, {kDown, {Severity::problem, "etcd-member-down", "", "b", "no response"}});
  monitors.cluster.ready["b"] = true;
  monitors.pass(30min, {}, {kBackup});
  CHECK(monitors.messages == Texts{"+backup-failing", "+not-ready", "-not-ready"});
  monitors.cluster.ready.erase("b");
  monitors.pass(10min, {});
  CHECK(monitors.messages.back() == "-backup-failing");
}

TEST_CASE("maintenance keeps a finding back, but not for more than an hour") {
  Monitors monitors;
  monitors.cluster.is_maintenance = true;
  monitors.pass(40min, {kDown});
  monitors.cluster.is_maintenance = false;
  monitors.pass(2min, {kDown});
  monitors.pass(20min, {});
  CHECK(monitors.messages.empty());
  monitors.cluster.cordoned = {"b"};
  monitors.pass(70min, {kDown});
  CHECK(monitors.messages == Texts{"+not-ready"});
}

TEST_CASE("what one control plane saw during maintenance is not sent until it is seen again") {
  Monitors monitors;
  monitors.cluster.is_maintenance = true;
  monitors.round("b", {kBackup});
  monitors.cluster.is_maintenance = false;
  monitors.now += 10min;
  monitors.round("a", {});
  CHECK(monitors.messages.empty());
  monitors.round("b", {kBackup});
  CHECK(monitors.messages == Texts{"+backup-failing"});
}

TEST_CASE("a round in which not everything has responded calls nothing gone") {
  Monitors monitors;
  monitors.pass(10min, {kQuota});
  monitors.cluster.is_complete = false;
  monitors.pass(30min, {});
  CHECK(monitors.messages == Texts{"+etcd-quota"});
}

TEST_CASE("news that could not be sent is taken again") {
  Ledger ledger;
  const Time now{Seconds(1795271400)};
  for (const auto& findings : {HealthFindings{kQuota}, HealthFindings{}}) {
    enter_sighting({"a", findings}, now, ledger);
    return_news(take_news(0s, now, ledger), now, 0s, ledger);
    CHECK_FALSE(take_news(0s, now, ledger).empty());
    CHECK(take_news(0s, now, ledger).empty());
  }
}

TEST_CASE("whichever control planes run, a finding's appearance and its end take turns") {
  std::mt19937 random(GENERATE(range(1U, 21U)));
  Monitors monitors;
  for (int step = 0; step < 40; ++step) {
    monitors.cluster.ready = {{"a", random() % 3 != 0}, {"b", random() % 3 != 0}, {"c", true}};
    monitors.pass(std::chrono::minutes(1 + random() % 12),
                  random() % 2 == 0 ? HealthFindings{kQuota} : HealthFindings{});
  }
  monitors.pass(10min, {});
  REQUIRE(monitors.messages.size() % 2 == 0);
  for (std::size_t at = 0; at < monitors.messages.size(); ++at)
    CHECK(monitors.messages[at] == (at % 2 == 0 ? "+etcd-quota" : "-etcd-quota"));
}

}  // namespace kcluster
