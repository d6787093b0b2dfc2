#include <algorithm>
#include <catch2/catch.hpp>
#include <future>

#include "base/timed_out.h"
#include "etcd/memory_etcd.h"
#include "status/verdict.h"
#include "tests/unit/status/cluster_world.h"

namespace kcluster {
namespace {

constexpr const char* kBalancer = "https://balancer:6443";
constexpr const char* kScheduler = "https://127.0.0.1:10259";

/// A peer that takes that long for each answer, by the world's clock.
struct Slow : Http {
  const MemoryClock& clock;
  Endpoint endpoint;
  Millis takes;
  Slow(const MemoryClock& its, Endpoint to, Millis each)
      : clock(its), endpoint(std::move(to)), takes(each) {}
  Response get(const std::string&) const override {
    clock.advance(std::min(takes, endpoint.timeout));
    if (takes > endpoint.timeout) throw TimedOut("timed out");
    return {200, R"({"items":[]})", {}};
  }
  Response send(const Request& request) override { return get(request.path); }
};

/// A world in which one peer is another one.
StatusQuery with_peer(const ClusterWorld& w, const std::string& url,
                      std::function<std::shared_ptr<Http>(const Endpoint&)> made) {
  auto query = w.ports();
  query.http = [others = query.http, url, made = std::move(made)](const Endpoint& to) {
    return to.url == url ? made(to) : others(to);
  };
  return query;
}

StatusQuery with_slow(const ClusterWorld& w, const std::string& url, Millis takes) {
  return with_peer(w, url, [&w, takes](const Endpoint& to) {
    return std::make_shared<Slow>(w.clock, to, takes);
  });
}

const ComponentStatus& find(const ClusterStatus& status, const std::string& name) {
  const auto found = std::find_if(status.components.begin(), status.components.end(),
                                  [&](const auto& each) { return each.name == name; });
  REQUIRE(found != status.components.end());
  return *found;
}

/// A control plane on which everybody answers.
void put_healthy(ClusterWorld& w) {
  w.put_control_plane();
  for (const auto* url : {kBalancer, "https://192.168.1.20:6443", "https://127.0.0.1:10257",
                          kScheduler, "http://127.0.0.1:10248"})
    w.peer(url);
  for (const auto* path : {"/readyz", "/healthz", "/livez"})
    for (const auto& [url, peer] : w.peers) peer->answer(path, {200, "ok", {}});
}

ClusterHealth health_of(const ClusterStatus& status, const ClusterWorld& w) {
  return judge(status, w.clock.now()).health;
}

}  // namespace

TEST_CASE("an answer after three seconds is an answer") {
  ClusterWorld w;
  put_healthy(w);
  const auto status = look_at_cluster(with_slow(w, kScheduler, Millis(3000)));
  CHECK(find(status, "kube-scheduler").well);
  CHECK(health_of(status, w) == ClusterHealth::healthy);
}

TEST_CASE("who does not answer in time is neither well nor down") {
  ClusterWorld w;
  put_healthy(w);
  auto query = with_slow(w, kScheduler, Millis(60000));
  query.patience = Millis(800);
  const auto status = look_at_cluster(query);
  const auto& scheduler = find(status, "kube-scheduler");
  CHECK_FALSE(scheduler.well);
  CHECK(scheduler.late);
  CHECK(scheduler.why == "no response in 0.8 s");
  CHECK(health_of(status, w) == ClusterHealth::unknown);
}

namespace {

/// Refuses a few times before it answers, as one does that is just starting.
struct Starting : Http {
  std::shared_ptr<int> refusals;
  explicit Starting(std::shared_ptr<int> left) : refusals(std::move(left)) {}
  Response get(const std::string&) const override {
    if ((*refusals)-- > 0) throw Silence("connection refused");
    return {200, "ok", {}};
  }
  Response send(const Request& request) override { return get(request.path); }
};

ClusterStatus after_refusals(ClusterWorld& w, int count) {
  const auto left = std::make_shared<int>(count);
  return look_at_cluster(with_peer(
      w, kScheduler, [left](const Endpoint&) { return std::make_shared<Starting>(left); }));
}

}  // namespace

TEST_CASE("what fails is asked again before it is judged, a few times within some seconds") {
  ClusterWorld w;
  put_healthy(w);
  CHECK(find(after_refusals(w, 2), "kube-scheduler").well);
  const auto begun = w.clock.now();
  const auto status = after_refusals(w, 1000);
  CHECK_FALSE(find(status, "kube-scheduler").well);
  CHECK_FALSE(find(status, "kube-scheduler").late);
  CHECK(health_of(status, w) == ClusterHealth::degraded);
  CHECK(w.clock.now() - begun <= Seconds(5));
}

TEST_CASE("the limit holds for all that is asked, not for each answer") {
  ClusterWorld w;
  w.cluster = Kubeconfig{"kubernetes", "admin", kBalancer};
  auto query = with_slow(w, kBalancer, Millis(900));
  query.patience = Millis(3000);
  const auto begun = w.clock.now();
  const auto status = look_at_cluster(query);
  CHECK(status.endpoint == kBalancer);
  CHECK_FALSE(status.late.empty());
  CHECK(w.clock.now() - begun <= Millis(4500));  // who is asked last is given a moment
  CHECK(health_of(status, w) == ClusterHealth::unknown);
}

TEST_CASE("a server that does not answer in time is not known to be down, one that refuses is") {
  ClusterWorld w;
  const auto late = look_at_cluster(with_slow(w, kBalancer, Millis(60000)));
  CHECK(late.endpoint.empty());
  CHECK(late.api_fault.empty());
  CHECK(health_of(late, w) == ClusterHealth::unknown);
  const auto refused = look_at_cluster(w.ports());
  CHECK(refused.api_fault == "connection refused");
  CHECK(health_of(refused, w) == ClusterHealth::down);
}

TEST_CASE("what is there is shown while the rest is waited for") {
  ClusterWorld w;
  note_backup({w.clock.now(), "/var/backups/a.tar", 12}, w.files);
  std::promise<void> shown;
  const auto seen = shown.get_future().share();
  struct Held : MemoryHttp {
    std::shared_future<void> until;
    Response get(const std::string& path) const override {
      until.wait();
      return MemoryHttp::get(path);
    }
  };
  auto held = std::make_shared<Held>();
  held->until = seen;
  std::vector<ClusterStatus> parts;
  const auto show = [&](const ClusterStatus& status) {
    parts.push_back(status);
    shown.set_value();
  };
  const auto whole = look_at_cluster(with_peer(w, kBalancer, [&](const Endpoint&) { return held; }),
                                     {show, Millis(0)});
  REQUIRE(parts.size() == 1);
  CHECK(parts[0].backup);
  CHECK(parts[0].endpoint.empty());
  CHECK(std::count(parts[0].pending.begin(), parts[0].pending.end(), "the API server") == 1);
  CHECK(whole.endpoint == kBalancer);
  CHECK(whole.pending.empty());
}

namespace {

template <class Fault>
struct FaultyEtcd : MemoryEtcd {
  std::vector<EtcdMember> members(Reading) const override { throw Fault("no answer"); }
};

}  // namespace

TEST_CASE("an etcd that is late is named so, one that refuses is degraded") {
  ClusterWorld w;
  put_healthy(w);
  w.etcd = std::make_shared<FaultyEtcd<Silence>>();
  auto status = look_at_cluster(w.ports());
  CHECK(status.etcd_fault == "no answer");
  CHECK(health_of(status, w) == ClusterHealth::degraded);
  w.etcd = std::make_shared<FaultyEtcd<TimedOut>>();
  status = look_at_cluster(w.ports());
  CHECK(status.etcd_fault.empty());
  CHECK(status.late.size() == 1);
  CHECK(health_of(status, w) == ClusterHealth::unknown);
}

TEST_CASE("of the reasons that count the worst word is taken") {
  ClusterWorld w;
  put_healthy(w);
  auto status = look_at_cluster(w.ports());
  CHECK(health_of(status, w) == ClusterHealth::healthy);
  status.components.front().late = true;
  status.components.front().well = false;
  CHECK(health_of(status, w) == ClusterHealth::unknown);
  status.nodes.push_back({"node-1"});
  CHECK(health_of(status, w) == ClusterHealth::degraded);
  for (auto& each : status.components) each.well = each.late = false;
  const auto verdict = judge(status, w.clock.now());
  CHECK(verdict.health == ClusterHealth::down);
  CHECK(verdict.why == std::vector<std::string>{"no API server is healthy"});
}

}  // namespace kcluster
