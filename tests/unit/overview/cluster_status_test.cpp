#include "phases/overview/report/cluster_status.h"

#include <catch2/catch.hpp>

namespace kcluster {
namespace {

const Time kNow{Seconds(1795271424)};  // 2026-11-21T14:30:24Z

const Result& result(const std::vector<Result>& all, const std::string& name) {
  for (const auto& each : all)
    if (each.name == name) return each;
  throw std::logic_error("no result " + name);
}

ClusterStatus healthy() {
  ClusterStatus status;
  status.version = "v1.36.3";
  status.endpoint = "https://192.168.1.20:6443";
  status.nodes = {{"cka-control",
                   {"control-plane"},
                   true,
                   false,
                   "",
                   "v1.36.3",
                   "containerd://2.1.4",
                   "192.168.1.20"}};
  status.components = {
      {"cka-control", "kube-scheduler", ComponentStatus::Evidence::answer, true, true, ""}};
  return status;
}

}  // namespace

TEST_CASE("a healthy cluster is told in a few lines") {
  const auto all = cluster_status_results(healthy(), kNow);
  std::string words;
  for (const auto& each : all) words += each.words.empty() ? "" : each.words + "--\n";
  CHECK(words ==
        "cluster health: healthy\n"
        "--\n"
        "Kubernetes v1.36.3 at https://192.168.1.20:6443\n"
        "--\n"
        "NODE         STATUS  ROLES          VERSION  RUNTIME             ADDRESS\n"
        "cka-control  Ready   control-plane  v1.36.3  containerd://2.1.4  192.168.1.20\n"
        "--\n"
        "COMPONENT       NODE         HEALTH\n"
        "kube-scheduler  cka-control  healthy (leader)\n"
        "--\n");
  CHECK(result(all, "etcd").value == nullptr);
}

TEST_CASE("the last good backup is told with its age, and that there was none where etcd runs") {
  auto status = healthy();
  CHECK(result(cluster_status_results(status, kNow), "backup").words.empty());
  status.etcd = EtcdHealth{};
  auto all = cluster_status_results(status, kNow);
  CHECK(result(all, "backup").words == "no etcd backup was taken on this node\n");
  CHECK(result(all, "backup").value == nullptr);
  status.backup = LastBackup{kNow - Seconds(2 * 3600), "/var/backups/kcluster-1.tar", 4711};
  all = cluster_status_results(status, kNow);
  CHECK(result(all, "backup").words ==
        "last good backup 2h ago (revision 4711): /var/backups/kcluster-1.tar\n");
  CHECK(result(all, "backup").value["ageSeconds"] == 7200);
  CHECK(result(all, "backup").value["taken"] == "2026-11-21T12:30:24Z");
}

TEST_CASE("what is not well says why, below its table") {
  auto status = healthy();
  status.nodes[0].ready = false;
  status.nodes[0].why = "network plugin is not ready";
  status.components[0] = {
      "cka-control2", "kube-scheduler",    ComponentStatus::Evidence::pod, false,
      false,          "its pod is Pending"};
  const auto all = cluster_status_results(status, kNow);
  CHECK_THAT(result(all, "nodes").words,
             Catch::EndsWith("cka-control: network plugin is not ready\n"));
  CHECK_THAT(result(all, "components").words, Catch::Contains("UNHEALTHY (reported by its pod)"));
  CHECK_THAT(result(all, "components").words,
             Catch::EndsWith("kube-scheduler on cka-control2: its pod is Pending\n"));
}

TEST_CASE("of the certificates the first to expire is told") {
  auto status = healthy();
  const auto at = [](std::chrono::hours after) {
    return std::chrono::floor<Seconds>(kNow) + after;
  };
  status.certificates = {{"a.crt", at(std::chrono::hours(-1)), false},
                         {"b.crt", at(std::chrono::hours(48)), false},
                         {"c.crt", at(std::chrono::hours(24 * 300)), true}};
  const auto told = result(cluster_status_results(status, kNow), "certificates");
  CHECK(told.words == "a.crt EXPIRED on 2026-11-21T13:30:24Z\n");
  CHECK(told.value[1]["secondsLeft"] == 48 * 3600);
  CHECK(told.value.size() == 3);
}

TEST_CASE(
    "tokens that let nodes join are told by id, those that time certificates only to programs") {
  auto status = healthy();
  TokenSecret joins, times;
  joins.id = "abcdef";
  joins.expires = "2026-11-22T14:30:24Z";
  joins.usages = {"authentication", "signing"};
  times.id = "fedcba";
  status.tokens = {joins, times};
  const auto told = result(cluster_status_results(status, kNow), "tokens");
  CHECK(told.words == "bootstrap token abcdef expires 2026-11-22T14:30:24Z\n");
  CHECK(told.value.size() == 2);
}

TEST_CASE("who has not answered in time is told as that, and the health as unknown") {
  auto status = healthy();
  status.components[0] = {"cka-control",
                          "kube-scheduler",
                          ComponentStatus::Evidence::answer,
                          false,
                          false,
                          "not answered in 0.8 s",
                          true};
  const auto all = cluster_status_results(status, kNow);
  CHECK(result(all, "components").words ==
        "COMPONENT       NODE         HEALTH\n"
        "kube-scheduler  cka-control  not answered in 0.8 s\n");
  CHECK(result(all, "components").value[0]["timedOut"] == true);
  CHECK(result(all, "health").value["state"] == "unknown");
}

TEST_CASE("the status begins with the verdict and its reason, once everything has responded") {
  auto status = healthy();
  status.nodes[0].ready = false;
  status.nodes[0].why = "no network";
  CHECK(cluster_status_results(status, kNow).front().words ==
        "cluster health: degraded\nproblem: cka-control is not ready: no network\n");
  status.pending = {"etcd"};
  CHECK(cluster_status_results(status, kNow).front().words == "cluster health: still checking\n");
}

TEST_CASE("while the API server is waited for nothing is said of it") {
  ClusterStatus status;
  status.pending = {"the API server"};
  CHECK(result(cluster_status_results(status, kNow), "cluster").words.empty());
  status.pending.clear();
  CHECK(result(cluster_status_results(status, kNow), "cluster").words ==
        "no API server responded\n");
}

TEST_CASE("of many nodes, only those that need attention are listed") {
  auto status = healthy();
  status.nodes.resize(1000, status.nodes.front());
  for (std::size_t i = 0; i < 1000; ++i) status.nodes[i].name = "n" + std::to_string(i);
  const auto nodes = [&](NodeRows rows = NodeRows::summarized) {
    return result(cluster_status_results(status, kNow, rows), "nodes");
  };
  const auto lines = [](const Result& shown) { return std::ranges::count(shown.words, '\n'); };
  CHECK(
      nodes().words ==
      "1000 nodes: 1000 Ready\nkubelets: 1000 v1.36.3\n`kcluster status --all` lists every node\n");
  status.nodes[3].cordoned = true;
  status.nodes[7].ready = false;
  status.nodes[7].why = "its disk is full";
  status.nodes[9].version = "v1.35.1";
  CHECK_THAT(nodes().words,
             Catch::Matches("1000 nodes: 998 Ready, 1 NotReady, 1 Ready,SchedulingDisabled\n"
                            "kubelets: 999 v1.36.3, 1 v1.35.1\n"
                            "NODE.*\nn7 .*\nn3 .*\nn7: its disk is full\n.*--all.*\n"));
  CHECK(nodes().value.size() == 1000);
  CHECK(lines(nodes(NodeRows::all)) == 1002);
  for (auto& node : status.nodes) node.ready = false;
  CHECK_THAT(nodes().words, Catch::Contains("950 more need attention"));
}

TEST_CASE("status advises a restore once for members that refuse, and not for slow ones") {
  auto status = healthy();
  MemberHealth member;
  member.member = {1, "cka-control", {}, {"https://192.168.1.20:2379"}, false};
  member.late = true;
  status.etcd = EtcdHealth{{member}, "no member responded in time", "no member responded in time"};
  const auto slow = cluster_status_results(status, kNow);
  CHECK(result(slow, "health").words == "cluster health: unknown\n");
  CHECK_THAT(result(slow, "etcd").words, !Catch::Contains("no quorum"));
  status.etcd->members.front().late = false;
  CHECK(result(cluster_status_results(status, kNow), "health").words ==
        "cluster health: down\nproblem: etcd: 0 of 1 voting members healthy, quorum 1: quorum is "
        "lost (cka-control does not respond); start the other members, or if they are lost for "
        "good: kcluster etcd restore --from-member\n");
}

}  // namespace kcluster
