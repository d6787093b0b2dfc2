#include "phases/monitor/message.h"

#include <catch2/catch.hpp>

#include "base/error.h"
#include "base/json_in.h"

namespace kcluster {
namespace {

Notification about(const std::string& what, std::size_t count = 1) {
  const HealthFinding finding{HealthFinding::Severity::problem,      "no-pods", "a", "w1", what,
                              {"see more", "kubectl get pods", "w1"}};
  return notification_of({HealthFindings(count, finding), {}}, "shop", "cp");
}

MachinesFile file_with(const std::string& notify) {
  return load_machines(R"(
apiVersion: kcluster.dev/v1alpha1
kind: Machines
machines: [{name: cp, address: 192.168.1.20, role: control-plane}]
notify: )" + notify + R"(
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.36.3
)",
                       "cluster.yaml");
}

}  // namespace

TEST_CASE("a user's text stays text in Slack") {
  const auto text =
      string_in(parse_json(request_for(about("<!channel> & co"), "slack").body), "/text");
  CHECK(text ==
        "cluster shop: 1 problem (from cp)\n"
        "problem: on w1, &lt;!channel&gt; &amp; co; see more: `kubectl get pods` on w1\n");
}

TEST_CASE("ntfy gets plain text that is short enough, with a title and a priority") {
  const auto request =
      request_for(about("first\nproblem: forged " + std::string(300, 'x'), 40), "ntfy");
  CHECK(request.body.size() < 4096);
  CHECK_THAT(request.body, Catch::EndsWith("more; see `kcluster status`\n") &&
                               !Catch::Contains("\nproblem: forged"));
  CHECK(request.headers ==
        std::vector<std::string>{"Title: cluster shop: 40 problems (from cp)", "Priority: high"});
}

TEST_CASE("the format follows from the URL's host") {
  const auto format = [](const std::string& keys) {
    return monitor_settings(file_with(keys)).format;
  };
  CHECK(format("{url: 'https://hooks.slack.com/services/T/B/x'}") == "slack");
  CHECK(format("{url: 'https://ntfy.example.com/topic'}") == "ntfy");
  CHECK(format("{url: 'https://example.com/ntfy'}") == "json");
  CHECK(format("{url: 'https://example.com/topic', format: ntfy}") == "ntfy");
}

TEST_CASE("no error and no saved key quotes the URL") {
  for (const auto* keys :
       {"{url: hooks.slack.com/hush}", "{url: 'https://a/hush', urlFile: x}",
        "{url: 'https://a/hush', delay: soon}", "{heartbeat: 'https://a/hush me'}"}) {
    INFO(keys);
    try {
      file_with(keys);
      FAIL("it was accepted");
    } catch (const Error& error) {
      REQUIRE(error.findings.size() == 1);
      CHECK_THAT(error.what() + error.findings.front().what, !Catch::Contains("hush"));
    }
  }
  CHECK(file_with("{url: 'https://a/hush'}").setup.written["notify"] ==
        Json{{"urlEnv", "KCLUSTER_NOTIFY_URL"}});
}

}  // namespace kcluster
