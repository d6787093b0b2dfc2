// The edits that commands once lost, one by one. edits_stay_test.cpp has the law behind them.
#include <catch2/catch.hpp>

#include "base/json_in.h"
#include "kube/kubeconfig.h"
#include "kubernetes/paths.h"
#include "manifest/static_pod.h"
#include "node/cluster_objects.h"
#include "node/stored_configuration.h"
#include "phases/reconfigure/draft.h"
#include "phases/reconfigure/move_node.h"
#include "phases/reconfigure/settings.h"
#include "tests/unit/upgrade/life_operations.h"

using namespace kcluster;

namespace {

struct HandEditedCluster : SimulatedCluster {
  void perform(const std::string& name) {
    run(life_operation(name).command, life_operation(name).run);
  }
  void chmod(const Path& path, unsigned mode) { files.write(path, *files.read(path), {mode}); }
  void edit_server(const std::function<void(Json&)>& edit) {
    edit_pod(files, "kube-apiserver", [&](Json& pod) { edit(pod["spec"]["containers"][0]); });
  }
  std::string server_manifest() const { return *files.read(manifest_path("kube-apiserver")); }
};

const Path kServerCertificate = Path(paths::pki) / "apiserver.crt";

}  // namespace

TEST_CASE_METHOD(HandEditedCluster, "a certificate that only root can read is renewed as such") {
  chmod(kServerCertificate, 0600);
  const auto old = files.read(kServerCertificate);
  perform("certs renew");
  CHECK(files.read(kServerCertificate) != old);
  CHECK(files.look(kServerCertificate)->mode == 0600);
  CHECK(files.look(Path(paths::pki) / "etcd/server.crt")->mode == 0644);
}

TEST_CASE_METHOD(HandEditedCluster, "a rollback does not undo a later chmod") {
  const std::string command = GENERATE("upgrade", "reconfigure");
  const auto old = files.read(kServerCertificate);
  perform(command + " apply");
  REQUIRE(files.read(kServerCertificate) != old);
  chmod(kServerCertificate, 0600);
  perform(command + " rollback");
  CHECK(files.read(kServerCertificate) == old);
  CHECK(files.look(kServerCertificate)->mode == 0600);
}

TEST_CASE_METHOD(HandEditedCluster, "a rollback names the image that replaces a later one") {
  perform("upgrade apply");
  edit_server([](Json& server) { server["image"] = "mirror.example/kube-apiserver:v1.36.3"; });
  perform("upgrade rollback");
  REQUIRE(warnings.size() == 1);
  CHECK_THAT(warnings.front().text,
             Catch::Contains("its image becomes registry.k8s.io/kube-apiserver:v1.35.4 again"));
}

TEST_CASE_METHOD(HandEditedCluster, "the encryption flags are found in a container's args too") {
  perform("encryption enable");
  edit_server([](Json& server) {
    server["args"] = std::exchange(server["command"], Json::array({"kube-apiserver"}));
    server["args"].erase(0);
  });
  const auto edited = server_manifest();
  perform("encryption rotate");
  CHECK(server_manifest() == edited);
  perform("encryption disable");
  CHECK_THAT(server_manifest(), !Catch::Contains("encryption"));
}

TEST_CASE_METHOD(HandEditedCluster, "a component that uses loopback does not follow the endpoint") {
  const auto point = [&](const char* path, const char* server) {
    files.write(path, with_server(*files.read(path), path, server), {0600});
  };
  point(paths::scheduler_conf, "https://127.0.0.1:6443");
  point(paths::admin_conf, "https://127.0.0.1:8443");  // a load balancer on this node
  AddressOptions options;
  options.endpoint = "api.example:6443";
  run("reconfigure address", [&](Runner& runner) {
    move_node(
        options, [](const std::string&) { return true; }, runner);
  });
  CHECK(read_kubeconfig(paths::scheduler_conf, files).server == "https://127.0.0.1:6443");
  CHECK(read_kubeconfig(paths::admin_conf, files).server == "https://api.example:6443");
}

TEST_CASE_METHOD(HandEditedCluster, "a plan shows the stored settings that the node gets as well") {
  Client client(api());
  change_configuration(client, [](Json& root) {
    root["scheduler"]["extraArgs"] = Json::array({{{"name", "leader-elect"}, {"value", "false"}}});
    root["apiServer"]["certSANs"] = {"stored.example"};
  });
  client.change(system_config_map("kubelet-config"), [](Json& map) {
    map["data"]["kubelet"] = string_in(map, "/data/kubelet") + "podPidsLimit: 99\n";
  });
  SettingsOptions options;
  options.request.set = {"scheduler.extraArgs.v=3", "kubelet.maxPods=50"};
  options.request.extra_sans = {"requested.example"};
  const auto plan = run("reconfigure apply", [&](Runner& runner) {
    apply_settings(
        options, [](const std::string&) { return false; }, runner);
  });
  const auto shown = std::ranges::find(plan.results, "manualChanges", &Result::name);
  REQUIRE(shown != plan.results.end());
  const auto line = [](const std::string& words) {
    return "set as configured: " + words +
           "; reason: it is configured, but was not applied to this node\n";
  };
  CHECK(shown->words == line("kube-scheduler --leader-elect=true (configuration: false)") +
                            line("apiserver.crt SAN not set (configuration: stored.example)") +
                            line("kubelet podPidsLimit not set (configuration: 99)"));
}
