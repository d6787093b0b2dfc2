#include <catch2/catch.hpp>

#include "diagnosis/ailments.h"
#include "host/memory_files.h"
#include "kubernetes/paths.h"
#include "status/findings/all.h"
#include "status/findings/credentials.h"
#include "status/findings/disk_space.h"
#include "status/findings/etcd_space.h"
#include "status/findings/maintenance.h"
#include "status/timer_results.h"
#include "status/verdict.h"

namespace kcluster {
namespace {

using namespace std::chrono_literals;
using std::chrono::days;
using Names = std::vector<std::string>;

const std::chrono::sys_seconds kNow{Seconds(1795271424)};
constexpr std::int64_t kMib = 1 << 20;

ClusterStatus healthy() {
  ClusterStatus status{.endpoint = "https://192.168.1.20:6443",
                       .nodes = {{.name = "cp", .ready = true, .version = "v1.36.3"}},
                       .node = "cp",
                       .served_version = "v1.36.3"};
  return status;
}

/// As "problem NAME". Doctor must know each name.
Names seen_in(const ClusterStatus& status) {
  Names names;
  for (const auto& each : all_findings(status, kNow)) {
    CHECK(std::ranges::count(ailment_table(), each.name, &AilmentRow::name) == 1);
    names.push_back(std::string(severity_name(each.severity)) + " " + each.name);
  }
  return names;
}

Names with_certificates(std::vector<CertificateStatus> certificates) {
  auto status = healthy();
  status.certificates = std::move(certificates);
  return seen_in(status);
}

ClusterStatus with_etcd(std::int64_t size, std::int64_t in_use, std::int64_t quota) {
  auto status = healthy();
  const EtcdStatus member{.member_id = 1,
                          .db_size = size * kMib,
                          .db_in_use = in_use * kMib,
                          .db_quota = quota * kMib,
                          .leader = 1};
  status.etcd = EtcdHealth{{{{1, "cp", {"https://p"}, {"https://c"}}, "https://c", {member}}}};
  return status;
}

/// Hourly, for three days up to now. `used` is by the hours before now.
FillHistory history_of(const std::string& subject, const std::function<Fill(int)>& fill) {
  MemoryFiles files;
  for (int hours = 72; hours > 0; --hours)
    note_fills({{subject, fill(hours)}}, kNow - std::chrono::hours(hours), files);
  return read_fill_history(files);
}

}  // namespace

TEST_CASE("what expires within two weeks is a problem, and within four a warning") {
  const auto leaf = [](int left) {
    return with_certificates({{"apiserver.crt", kNow + days(left)}});
  };
  CHECK(leaf(29).empty());
  CHECK(leaf(20) == Names{"warning expires-soon"});
  CHECK(leaf(3) == Names{"problem expires-soon"});
  CHECK(leaf(-1) == Names{"problem certificate-expired"});
  CHECK(leaf(400 * 365).empty());
}

TEST_CASE("a CA that expires takes the place of the certificates that it cuts short") {
  const auto end = kNow + days(5);
  CHECK(with_certificates({{"ca.crt", end, true}, {"apiserver.crt", end}}) ==
        Names{"problem ca-expires-soon"});
  CHECK(with_certificates({{"ca.crt", kNow + days(170), true}}) ==
        Names{"warning ca-expires-soon"});
}

TEST_CASE("a kubelet's certificate counts once the kubelet should have renewed it") {
  const auto kubelet = [](int age, int left) {
    return with_certificates(
        {{paths::kubelet_conf, kNow + days(left), false, kNow - days(age), true}});
  };
  CHECK(kubelet(6, 1).empty());
  CHECK(kubelet(355, 10) == Names{"problem kubelet-not-rotating"});
  CHECK(kubelet(366, -1) == Names{"problem kubelet-expired"});
}

TEST_CASE("a node under pressure, or with an unsupported kubelet, makes the cluster degraded") {
  auto status = healthy();
  auto& node = status.nodes.front();
  const auto [version, expected] = GENERATE(table<const char*, Names>({
      {"v1.34.9", {}},
      {"v1.36.9", {}},
      {"v1.33.0", {"warning version-skew"}},
      {"v1.32.0", {"problem version-skew"}},
      {"v1.37.0", {"problem version-skew"}},
  }));
  node.version = version;
  CHECK(seen_in(status) == expected);
  node.pressures = {"MemoryPressure"};
  CHECK(judge(status, kNow).health == ClusterHealth::degraded);
}

TEST_CASE("etcd near its quota is defragmented if that is enough, and else gets a larger one") {
  const auto command = [](const ClusterStatus& status) {
    return all_findings(status, kNow).at(0).remedy.command;
  };
  CHECK(seen_in(with_etcd(50, 50, 64)).empty());
  CHECK(seen_in(with_etcd(57, 56, 64)) == Names{"problem etcd-quota"});
  CHECK_THAT(command(with_etcd(57, 56, 64)), Catch::EndsWith("quota-backend-bytes=134217728"));
  CHECK(command(with_etcd(57, 5, 64)) == "kcluster etcd defrag");
}

TEST_CASE("unused space is a finding unless the monitor will free it") {
  auto small = with_etcd(400, 50, 2048), large = with_etcd(900, 300, 2048);
  CHECK(seen_in(small) == Names{"warning etcd-fragmented"});
  small.has_monitor = large.has_monitor = true;
  CHECK(seen_in(small).empty());
  CHECK(seen_in(large) == Names{"warning etcd-fragmented"});
  small.etcd->members.front().alarms = {EtcdAlarm::Kind::no_space};
  CHECK_FALSE(may_defragment_unnoticed(*small.etcd));
}

TEST_CASE("etcd 3.5 has the quota of its manifest") {
  MemoryFiles files;
  files.write("/etc/kubernetes/manifests/etcd.yaml",
              "spec: {containers: [{name: etcd, command: [etcd, --quota-backend-bytes=67108864]}]}",
              {});
  auto status = with_etcd(57, 56, 0);
  CHECK(seen_in(status).empty());
  add_quota_of_manifest(*status.etcd, files);
  CHECK(seen_in(status) == Names{"problem etcd-quota"});
}

TEST_CASE("steady growth gives a date, and one jump does not") {
  auto status = healthy();
  const Fill now{8000 * kMib, 10400 * kMib};
  const auto findings = [&](const std::function<std::int64_t(int)>& mebibytes_less) {
    status.fill_history = history_of("w:/var", [&](int hours) {
      return Fill{now.used - mebibytes_less(hours) * kMib, now.limit};
    });
    return disk_findings({{"w:/var", now}}, status, kNow);
  };
  const auto steady = findings([](int hours) { return 10 * hours; });
  REQUIRE(steady.size() == 1);
  CHECK(steady.front().is_problem());
  CHECK_THAT(steady.front().what, Catch::Contains("at 252 MB a day, that is in 10 days"));
  CHECK(nodes_filling_up(status) == Names{"w"});
  CHECK_FALSE(findings([](int hours) { return 4 * hours; }).at(0).is_problem());
  CHECK(findings([](int hours) { return hours; }).empty());
  CHECK(findings([](int hours) { return hours > 5 ? 3000 : 0; }).empty());
  CHECK(findings([](int hours) { return hours > 30 ? 30 * (hours - 30) : 0; }).empty());
}

TEST_CASE("a timer's failure keeps its first time until a run succeeds") {
  MemoryFiles files;
  note_timer_result("kcluster-certs-renew", "first", kNow, files);
  note_timer_result("kcluster-certs-renew", "second \xff", kNow + 24h, files);
  const auto failure = timer_failure("kcluster-certs-renew", files).value();
  CHECK(failure.since == kNow);
  CHECK_THAT(failure.error, Catch::StartsWith("second"));
  note_timer_result("kcluster-certs-renew", "", kNow + 48h, files);
  CHECK_FALSE(timer_failure("kcluster-certs-renew", files));
}

TEST_CASE("what a running command restarts is maintenance, and what it does not stays a finding") {
  auto status = healthy();
  status.components = {{.node = "cp", .name = "kube-scheduler", .why = "refused"}};
  CHECK(judge(status, kNow).health == ClusterHealth::degraded);
  CHECK(maintenance_text(status, kNow).empty());

  status.fleet_command = "ann@laptop (apply) is running";
  CHECK(lasting_findings(status, kNow).empty());
  CHECK(judge(status, kNow).health == ClusterHealth::unknown);
  CHECK(judge(status, kNow).why ==
        Names{"ann@laptop (apply) is running; meanwhile kube-scheduler on cp: refused"});

  status.certificates = {{"apiserver.crt", kNow + days(3)}};
  CHECK(lasting_findings(status, kNow).size() == 1);
  CHECK(judge(status, kNow).health == ClusterHealth::degraded);
}

TEST_CASE("a shared check's remedy gets a command and a place") {
  const auto remedy = [](const char* text, const char* node) {
    return health_finding("pods", {.remedy = text}, node).remedy;
  };
  CHECK(remedy("gently: `systemctl reload a`", "w1") ==
        Remedy{"gently", "systemctl reload a", "w1"});
  CHECK(remedy("`kubectl uncordon a`", "") == Remedy{"", "kubectl uncordon a"});
  CHECK(remedy("finish: `kcluster apply -f FILE`", "w1") == Remedy{"finish", "", "", "apply"});
  for (const auto* prose : {"`a` shows why", "do not use `b`", "wait`", ""})
    CHECK(remedy(prose, "w1") == Remedy{prose});
}

TEST_CASE("only a person's newest credential counts, unless it is revoked or short-lived") {
  AccessList list;
  const auto add = [&](const char* id, const char* name, int age, int left) -> IssuedCredential& {
    return list.credentials[id] = {id, name, true, kNow - days(age), kNow + days(left)};
  };
  add("a", "ann@laptop", 345, 20);
  add("b", "bob@laptop", 345, 20);
  add("c", "bob@laptop", 1, 364);
  add("d", "eve@laptop", 345, 20).is_revoked = true;
  add("e", "job@runner", 1, 1);
  const auto found = expiring_credentials(list, kNow);
  REQUIRE(found.size() == 1);
  CHECK(found.front().subject == "ann@laptop");
  CHECK(found.front().remedy.with_file == "apply");
}

}  // namespace kcluster
