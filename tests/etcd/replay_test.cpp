#include "snapshot/replay.h"

#include <catch2/catch.hpp>
#include <random>

#include "base/json_in.h"
#include "base/text.h"
#include "host/real_files.h"
#include "tests/etcd/real_cluster.h"

namespace kcluster {
namespace {

/// Requests of every kind that changes keys, on few keys and leases, so that many meet or fail.
class RandomRequests {
 public:
  explicit RandomRequests(unsigned seed) : random_(seed) {}

  Response send_one(const RealCluster& cluster, bool may_nest) {
    const auto kind = below(20);
    if (kind < 5) return cluster.post("/v3/kv/put", put());
    if (kind < 6) return cluster.post("/v3/kv/deleterange", range());
    if (kind < 8) return cluster.post("/v3/lease/grant", {{"ID", lease()}, {"TTL", 9000}});
    if (kind < 9) return cluster.post("/v3/lease/revoke", {{"ID", lease()}});
    return cluster.post("/v3/kv/txn", txn(may_nest));
  }

 private:
  unsigned below(unsigned limit) { return random_() % limit; }
  std::string key() { return base64("/k" + std::to_string(below(9))); }
  std::string value() { return base64(std::string(below(3) * below(3) * 1500, 'v')); }
  unsigned lease() { return 1 + below(3); }

  Json range() {
    Json made{{"key", key()}};
    if (below(4) == 0) made["range_end"] = below(4) == 0 ? base64(std::string(1, '\0')) : key();
    return made;
  }

  Json put() {
    Json made{{"key", key()}};
    if (below(8) == 0)
      made["ignore_value"] = true;
    else
      made["value"] = value();
    if (const auto kind = below(6); kind < 2)
      made["lease"] = lease();
    else if (kind == 2)
      made["ignore_lease"] = true;
    return made;
  }

  Json compare() {
    constexpr const char* kRelations[] = {"EQUAL", "GREATER", "LESS", "NOT_EQUAL"};
    const Json targets[] = {{{"target", "VERSION"}, {"version", below(4)}},
                            {{"target", "CREATE"}, {"create_revision", below(2) * below(200)}},
                            {{"target", "MOD"}, {"mod_revision", below(2) * below(200)}},
                            {{"target", "VALUE"}, {"value", value()}},
                            {{"target", "LEASE"}, {"lease", below(4)}}};
    auto made = range();
    made.update(targets[below(5)]);
    made["result"] = kRelations[below(4)];
    return made;
  }

  Json operation(bool may_nest) {
    const auto kind = below(8);
    if (kind == 0) return {{"request_delete_range", range()}};
    if (kind == 1) return {{"request_range", range()}};
    if (kind == 2 && may_nest) return {{"request_txn", txn(false)}};
    return {{"request_put", put()}};
  }

  Json txn(bool may_nest) {
    Json made = Json::object();
    for (auto count = below(3); count > 0; --count) made["compare"].push_back(compare());
    for (const char* branch : {"success", "failure"})
      for (auto count = below(3); count > 0; --count) made[branch].push_back(operation(may_nest));
    return made;
  }

  std::mt19937 random_;
};

}  // namespace

TEST_CASE("a killed member's database and log give the data that it had", "[lines][replay]") {
  const auto line = GENERATE(from_range(std::begin(etcd_lines), std::end(etcd_lines)));
  DYNAMIC_SECTION(line_text(line)) {
    RealCluster cluster({"n1"}, line);
    RandomRequests requests(static_cast<unsigned>(line));
    RealFiles files;
    const auto member = cluster.folder().path() / "n1/member";
    const auto earlier = cluster.folder().path() / "earlier";
    for (int round = 0; round < 6; ++round) {
      INFO("round " << round);
      // A database that is many writes behind: etcd itself writes it ten times a second.
      cluster.stop("n1");
      files.write(earlier, files.read(member / "snap/db").value(), {});
      cluster.start("n1");
      cluster.await_leader();
      for (int count = 0; count < 300; ++count) {
        if (count == 250 || (count == 270 && round != 2))
          cluster.post("/v3/maintenance/alarm",
                       {{"action", count == 250 ? 1 : 2}, {"memberID", 7}, {"alarm", 1}});
        // Under an alarm, etcd's own patches disagree about nested transactions.
        requests.send_one(cluster, count < 250 && round != 3);
      }
      const auto revision = cluster.etcd()->revision(cluster.client_url("n1"));
      const auto hash = cluster.etcd()->hash_kv(cluster.client_url("n1"), revision).hash;
      const auto leases = cluster.gateway("/v3/lease/leases", Json::object());

      const auto copy = files.create(cluster.folder().path() / "copy", {});
      const auto seen = copy_snapshot(*files.open(earlier), Digest::optional, *copy);
      const auto log = read_log_tail(member / "wal", seen.contents, files);
      const auto replay = replay_log(*copy, seen, log);
      write_replay(replay, *copy);
      const auto replayed = examine_database(*copy);
      CHECK(replay.fault.empty());
      CHECK(replay.writes > 0);
      CHECK(replayed.damages.none());
      CHECK(replayed.contents.revision == revision);
      CHECK(replayed.contents.hash_kv == hash);
      CHECK(replayed.contents.leases == list_in(leases, "/leases").size());
    }
  }
}

}  // namespace kcluster
