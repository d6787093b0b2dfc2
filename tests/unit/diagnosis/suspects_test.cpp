#include "diagnosis/suspects.h"

#include <catch2/catch.hpp>

#include "base/text.h"
#include "tests/unit/diagnosis/recorded.h"

namespace kcluster {
namespace {

using Catch::Contains;

constexpr const char* kServerManifest = "/etc/kubernetes/manifests/kube-apiserver.yaml";
constexpr const char* kServerText = R"(command:
- kube-apiserver
- --allow-privileged=true
- --etcd-servers=https://127.0.0.1:2379
- --secure-port=6443
limits:
  memory: 1Gi
)";

struct EditedNode {
  /// Each edit is added to those before it.
  void edit_server(const std::string& from, const std::string& to) {
    if (seen.changed.empty())
      seen.changed.push_back({kServerManifest, "kube-apiserver", kServerText, kServerText});
    seen.changed[0].present = replace_text(*seen.changed[0].present, from, to);
  }
  void edit_on_purpose() { edit_server("- --allow", "- --audit-log-maxage=30\n- --allow"); }
  void server_exits(const std::string& error) {
    let_exit(seen, "kube-apiserver", error);
    seen.components[0].why = "connection refused";
  }
  Ailment only_root() const {
    auto found = find_ailments(seen);
    std::erase_if(found, [](const Ailment& each) { return !each.root(); });
    REQUIRE(found.size() == 1);
    return found.front();
  }

  Examination seen = healthy_node();
};

}  // namespace

TEST_CASE_METHOD(EditedNode, "an edit on a healthy node is no finding") {
  edit_on_purpose();
  CHECK(find_ailments(seen).empty());
}

TEST_CASE_METHOD(EditedNode, "an edit that has never run is not blamed, nor is the old error") {
  edit_on_purpose();
  server_exits("Error: unknown flag: --audit-log-maxage-days");
  seen.manifests[1].is_unapplied = true;
  CHECK(only_root().name == "manifest-not-applied");
}

TEST_CASE_METHOD(EditedNode, "the edit that the error points to is the cause, with both values") {
  edit_on_purpose();
  edit_server(":2379", ":2380");
  server_exits("Error while dialing: dial tcp 127.0.0.1:2380: connect: connection refused");
  const auto cause = only_root();
  CHECK(cause.proof.subject == std::string(kServerManifest) + ":5");
  CHECK_THAT(cause.proof.what, Contains(":2380") && Contains(":2379"));
  CHECK_THAT(cause.proof.shown_by.front(), Contains("dial tcp"));
  CHECK_THAT(cause.proof.remedy, Contains("`kcluster config revert " + cause.proof.subject + "`"));
}

TEST_CASE_METHOD(EditedNode, "neither value of a changed password is shown") {
  const std::string before =
      GENERATE("env:\n- name: VAULT_PASSWORD\n  value: ", "args:\n- --vault-token\n- ");
  seen.changed.push_back({kServerManifest, "kube-apiserver", kServerText + before + "hunter2\n",
                          kServerText + before + "hunter3\n"});
  server_exits("something new has happened");
  const auto cause = only_root();
  REQUIRE(cause.name == "file-changed");
  CHECK_THAT(cause.proof.what + join(cause.proof.shown_by, "\n"), !Contains("hunter"));
  CHECK_THAT(cause.proof.what, Contains("(masked)") && Contains("another value"));
}

TEST_CASE_METHOD(EditedNode, "of a long line, the part that differs is shown") {
  const auto long_line = "a: " + std::string(500, 'x');
  seen.changed.push_back({kServerManifest, "kube-apiserver", kServerText + long_line + " new\n",
                          kServerText + long_line + " old\n"});
  server_exits("something new has happened");
  CHECK_THAT(only_root().proof.what, Contains("x new`") && Contains("x old`") && Contains("`...x"));
}

TEST_CASE_METHOD(EditedNode, "an error that no rule knows is blamed on the file that differs") {
  edit_server("true", "false");
  server_exits("something new has happened");
  CHECK_THAT(only_root().proof.remedy, Contains(std::string("revert ") + kServerManifest + "`"));
}

TEST_CASE_METHOD(EditedNode,
                 "the line that breaks the syntax comes first, wherever the parser stops") {
  edit_on_purpose();
  edit_server("limits:", " limits: [");
  seen.manifests[1].fault = "it is not valid YAML";
  CHECK(only_root().proof.subject == std::string(kServerManifest) + ":7");
}

TEST_CASE_METHOD(EditedNode, "a file that was overwritten is reverted as a whole") {
  edit_server(kServerText, "command: [\n");
  seen.manifests[1].fault = "it is not valid YAML";
  CHECK_THAT(only_root().proof.remedy, Contains(".yaml`"));
}

TEST_CASE_METHOD(EditedNode, "an OOM kill is blamed on an edit only if that is about memory") {
  server_exits("");
  seen.told.containers[1].container.reason = "OOMKilled";
  edit_on_purpose();
  CHECK(only_root().name == "memory");
  edit_server("1Gi", "10Mi");
  CHECK_THAT(only_root().proof.what, Contains("memory: 10Mi"));
}

TEST_CASE_METHOD(EditedNode, "an edit is not blamed for what another cause explains") {
  edit_on_purpose();
  server_exits("x509: certificate has expired");
  seen.certificates[1].ends = seen.now - Seconds(1);
  CHECK(only_root().name == "certificate-expired");
}

TEST_CASE_METHOD(EditedNode, "an edit is not blamed while the component that it needs is down") {
  seen.changed = {
      {"/etc/kubernetes/manifests/kube-scheduler.yaml", "kube-scheduler", "a: 1\n", ""}};
  server_exits("something new has happened");
  let_exit(seen, "kube-scheduler", "leaderelection lost");
  CHECK(only_root().name == "api-down");
}

TEST_CASE_METHOD(EditedNode,
                 "an edit is not blamed while the API server that it needs is starting") {
  seen.changed = {
      {"/etc/kubernetes/manifests/kube-scheduler.yaml", "kube-scheduler", "", "- --v=2\n"}};
  seen.components[0].why = "connection refused";
  seen.manifests[1].modified = seen.now;
  let_exit(seen, "kube-scheduler", "Leaderelection lost");
  seen.told.kubelet = {R"(failed to create containerd task" pod="kube-system/kube-scheduler-a")"};
  CHECK(only_root().name != kChangedFileCause);
}

TEST_CASE_METHOD(EditedNode,
                 "a kubelet that was stopped, or has just started, is not blamed on an edit") {
  seen.changed = {{"/var/lib/kubelet/config.yaml", readers::kubelet, "maxPods: 7\n", ""}};
  let_kubelet_say(seen, "");
  CHECK(only_root().name == kChangedFileCause);
  SECTION("stopped") { seen.kubelet.was_stopped = true; }
  SECTION("just started") {
    seen.kubelet.active = true;
    seen.kubelet.since = seen.now;
    seen.kubelet.unwell = "connection refused";
  }
  CHECK(only_root().name == "kubelet-down");
}

TEST_CASE_METHOD(EditedNode,
                 "a difference that the node was healthy with needs an error to name it") {
  edit_on_purpose();
  seen.changed[0].needs_pointer = true;
  server_exits("something new has happened");
  CHECK(only_root().name == "api-down");
  server_exits("Error: --audit-log-maxage needs --audit-log-path");
  CHECK_THAT(only_root().proof.remedy, Contains(".yaml:3`"));
}

TEST_CASE_METHOD(EditedNode, "an unknown flag of the kubelet is not blamed on its configuration") {
  seen.changed = {{"/var/lib/kubelet/config.yaml", readers::kubelet, "maxPods: 7\n", ""}};
  seen.kubelet.flag_files["/etc/default/kubelet"] = "KUBELET_EXTRA_ARGS=--pods=5\n";
  let_kubelet_say(seen, "failed to parse kubelet flag: unknown flag: --pods");
  CHECK_THAT(only_root().proof.remedy, Contains("s/--pods=") && Contains("/etc/default/kubelet"));
}

TEST_CASE_METHOD(EditedNode, "a secret in a line that differs is masked") {
  edit_server("- --allow", "- --oidc-client-secret=hunter2hunter2\n- --allow");
  server_exits("Error: unknown flag: --oidc-client-secret");
  const auto proof = only_root().proof;
  CHECK_THAT(proof.what + join(proof.shown_by, " "), Contains("oidc") && !Contains("hunter2"));
}

TEST_CASE_METHOD(EditedNode, "a component that waits for a broken one is no second root cause") {
  seen.manifests[0].missing_files = {"/etc/kubernetes/pki/etcd/ca.crt"};
  seen.components[0].why = "connection refused";
  seen.told.containers[1].container.started =
      std::chrono::nanoseconds(seen.now.time_since_epoch()).count();
  CHECK(only_root().name == "manifest-files");
}

TEST_CASE_METHOD(EditedNode, "what takes the API down also explains its clients' timeouts") {
  let_exit(seen, "kube-controller-manager",
           R"(Get "https://192.168.1.20:6443/apis": net/http: request canceled)");
  REQUIRE(only_root().name == "api-unreachable");
  seen.etcd.emptied = true;
  CHECK(only_root().name == "etcd-empty");
}

TEST_CASE_METHOD(EditedNode, "a failing probe is the evidence, also while the API server starts") {
  seen.manifests[1].probe_fault = "its startupProbe fails: it answers 401";
  seen.api.unready = {"informer-sync"};
  seen.told.containers[1].container.started =
      std::chrono::nanoseconds(seen.now.time_since_epoch()).count();
  CHECK(only_root().name == "probe-failing");
  edit_server("- --allow", "- --anonymous-auth=false\n- --allow");
  CHECK(only_root().proof.shown_by == std::vector{seen.manifests[1].probe_fault});
}

TEST_CASE_METHOD(EditedNode, "a remedy names this node's runtime, and no kubectl on a worker") {
  seen.role = Examination::Role::worker;
  seen.api.pods = {{"kube-proxy-x", "kube-proxy", "CrashLoopBackOff"}};
  CHECK(only_root().proof.remedy.starts_with("on a control plane: `kubectl"));
  seen = healthy_node();
  seen.told.containers.pop_back();
  seen.told.kubelet = {R"("failed to create containerd task" pod="kube-system/kube-scheduler-a")"};
  CHECK_THAT(only_root().proof.remedy, Contains("`journalctl -u containerd") && !Contains("crio"));
}

TEST_CASE_METHOD(EditedNode, "a runtime that is down is not blamed on a file that it reads later") {
  seen.runtime.silence = "connection refused";
  const auto suspects_of = [&](const char* path) {
    seen.changed = {{path, readers::runtime, "a = 1\n", std::nullopt}};
    return find_suspects(seen).size();
  };
  CHECK(suspects_of("/etc/containerd/conf.d/new.toml") == 1);
  CHECK(suspects_of("/etc/containerd/certs.d/r.example/hosts.toml") == 0);
}

}  // namespace kcluster
