#include "workflow/undo_http.h"

#include <catch2/catch.hpp>

#include "base/error.h"
#include "host/before_image_file.h"
#include "host/memory_files.h"
#include "http/memory_http.h"
#include "kube/client.h"
#include "tests/support/mortal_ports.h"

using namespace kcluster;

namespace {

constexpr const char* kNotes = "/notes";
constexpr const char* kMaps = "/api/v1/namespaces/kube-system/configmaps";
constexpr const char* kSystem = "/api/v1/namespaces/kube-system";
constexpr const char* kFresh = "/api/v1/namespaces/kube-system/configmaps/fresh";
constexpr const char* kMap = "/api/v1/namespaces/kube-system/configmaps/kubeadm-config";

Json map(const char* name, const char* value) {
  return {{"apiVersion", "v1"},
          {"kind", "ConfigMap"},
          {"metadata", {{"name", name}, {"namespace", "kube-system"}}},
          {"data", {{"version", value}}}};
}

struct Cluster {
  MemoryFiles files;
  std::shared_ptr<MemoryHttp> api = std::make_shared<MemoryHttp>();
  explicit Cluster(const char* uid = "uid-of-this-cluster") {
    api->put(kSystem,
             {{"kind", "Namespace"}, {"metadata", {{"name", "kube-system"}, {"uid", uid}}}});
    api->put(kMap, map("kubeadm-config", "v1.35.4"));
    api->put(std::string(kMaps) + "/gone", map("gone", "x"));
  }
  void change(Files& notes) {
    UndoHttp undo(api, notes, kNotes);
    undo.send({"PUT", kMap, map("kubeadm-config", "v1.36.3").dump()});
    undo.send({"POST", kMaps, map("fresh", "y").dump()});
    undo.send({"PUT", kMap, map("kubeadm-config", "later").dump()});
    undo.send({"DELETE", std::string(kMaps) + "/gone", {}});
  }
  std::string version(const std::string& path) const {
    const auto object = api->object(path);
    return object ? object->at("data").value("version", "") : "-";
  }
  std::vector<std::string> all() const {
    return {version(kMap), version(std::string(kMaps) + "/fresh"),
            version(std::string(kMaps) + "/gone")};
  }
};

}  // namespace

TEST_CASE("objects that were changed, created and deleted are as before") {
  Cluster c;
  const auto before = c.all();
  c.change(c.files);
  CHECK(c.all() == std::vector<std::string>{"later", "y", "-"});
  put_back_objects(c.files, kNotes, *c.api);
  CHECK(c.all() == before);
  const auto sent = c.api->sent().size();
  put_back_objects(c.files, kNotes, *c.api);
  CHECK(c.api->sent().size() == sent);
}

TEST_CASE("cut off while it notes, the first state is still the one that comes back") {
  for (unsigned last = 1;; ++last) {
    Cluster c;
    const auto before = c.all();
    MortalFiles mortal(c.files, std::make_shared<Life>(last, Tear::half));
    const bool crashed = crashes([&] { c.change(mortal); });
    c.change(c.files);
    put_back_objects(c.files, kNotes, *c.api);
    CHECK(c.all() == before);
    if (!crashed) break;
  }
}

TEST_CASE("an API server that refuses to show an object lets nothing be changed") {
  Cluster c;
  c.api->answer(kMap, {500, R"({"message":"etcd is away"})", {}});
  UndoHttp undo(c.api, c.files, kNotes);
  CHECK_THROWS_WITH(undo.send({"PUT", kMap, map("kubeadm-config", "v1.36.3").dump()}),
                    Catch::Contains("etcd is away"));
  CHECK_FALSE(c.files.look(kNotes));
}

TEST_CASE("reviews and subresources leave no note") {
  Cluster c;
  UndoHttp undo(c.api, c.files, kNotes);
  undo.send({"POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", "{}"});
  undo.send({"PUT", std::string("/api/v1/nodes/n/status"), "{}"});
  CHECK_FALSE(c.files.look(kNotes));
}

TEST_CASE("an undo in another cluster deletes and changes nothing") {
  Cluster empty("uid-of-an-empty-one");
  for (const char* path : {kMap, "/api/v1/namespaces/kube-system/configmaps/gone"})
    empty.api->send({"DELETE", path, {}});
  UndoHttp undo(empty.api, empty.files, kNotes);  // the upgrade creates everything there
  for (const char* name : {"kubeadm-config", "fresh", "gone"})
    CHECK(undo.send({"POST", kMaps, map(name, "of the empty one").dump()}).ok());
  Cluster real;
  real.api->send({"POST", kMaps, map("fresh", "of the real one").dump()});
  const auto before = real.all();
  const auto sent = real.api->sent().size();
  const auto left = put_back_objects(empty.files, kNotes, *real.api);
  CHECK(real.all() == before);
  CHECK(real.api->sent().size() == sent);
  REQUIRE(left.size() == 3);
  CHECK(left.front().command == "kubectl -n kube-system get configmaps fresh -o yaml");
}

TEST_CASE("an object that somebody changed afterwards stays, and is named") {
  Cluster c;
  c.change(c.files);
  Client client(c.api);
  client.change(kFresh, [](Json& live) { live["data"]["version"] = "by hand"; });
  const auto left = put_back_objects(c.files, kNotes, *c.api);
  REQUIRE(left.size() == 1);
  CHECK(left.front().name == "configmaps kube-system/fresh");
  CHECK(left.front().why == "it was changed since");
  CHECK(c.all() == std::vector<std::string>{"v1.35.4", "by hand", "x"});
}

TEST_CASE("an object that was deleted and made anew by somebody else stays") {
  Cluster c;
  c.change(c.files);
  c.api->send({"DELETE", kFresh, {}});
  c.api->send({"POST", kMaps, map("fresh", "y").dump()});
  CHECK(put_back_objects(c.files, kNotes, *c.api).size() == 1);
  CHECK(c.version(kFresh) == "y");
}

TEST_CASE("what only the server and its controllers write is no change") {
  Cluster c;
  c.change(c.files);
  auto live = *c.api->object(kFresh);
  live["status"] = {{"seen", 1}};
  live["metadata"]["managedFields"] = Json::array({{{"manager", "x"}}});
  live["metadata"]["annotations"] = {{"deployment.kubernetes.io/revision", "2"}};
  c.api->put(kFresh, live);
  CHECK(put_back_objects(c.files, kNotes, *c.api).empty());
  CHECK_FALSE(c.api->object(kFresh));
}

TEST_CASE("a workload is rolled back although an older API server shows it differently") {
  Cluster c;
  const auto* path = "/apis/apps/v1/namespaces/kube-system/deployments/coredns";
  auto dns = Json::parse(R"({"metadata": {"name": "coredns"},
      "spec": {"replicas": 1, "template": {"metadata": {"labels": {"a": "b"}}}}})");
  c.api->put(path, dns);
  dns["spec"]["replicas"] = 2;
  REQUIRE(UndoHttp(c.api, c.files, kNotes).send({"PUT", path, dns.dump()}).ok());
  Client(c.api).change(path, [](Json& live) {
    live["spec"]["template"]["metadata"]["creationTimestamp"] = nullptr;
  });
  CHECK(put_back_objects(c.files, kNotes, *c.api).empty());
  CHECK(c.api->object(path)->at("spec").at("replicas") == 1);
}

TEST_CASE("a change that comes while an object is deleted saves it") {
  Cluster c;
  c.change(c.files);
  struct Meanwhile : Http {
    explicit Meanwhile(std::shared_ptr<MemoryHttp> all) : api(std::move(all)) {}
    Response get(const std::string& path) const override { return api->get(path); }
    Response send(const Request& request) override {
      if (request.method == "DELETE")
        Client(api).change(kFresh, [](Json& live) { live["data"]["version"] = "just now"; });
      return api->send(request);
    }
    std::shared_ptr<MemoryHttp> api;
  } api(c.api);
  CHECK(put_back_objects(c.files, kNotes, api).size() == 1);
  CHECK(c.version(kFresh) == "just now");
}

TEST_CASE("by notes of an earlier kcluster nothing is deleted, and the same objects come back") {
  Cluster c;
  const auto note = [&](const std::string& path, const Json& before) {
    c.files.write(Path(kNotes) / note_name(path),
                  Json{{"path", path}, {"before", before}}.dump() + "\n", {0600});
  };
  c.api->send({"POST", kMaps, map("changed", "old").dump()});
  c.api->send({"POST", kMaps, map("fresh", "y").dump()});
  const auto changed = std::string(kMaps) + "/changed";
  note(changed, *c.api->object(changed));
  note(kFresh, nullptr);
  Client(c.api).change(changed, [](Json& live) { live["data"]["version"] = "new"; });
  const auto left = put_back_objects(c.files, kNotes, *c.api);
  CHECK(c.version(changed) == "old");
  CHECK(c.version(kFresh) == "y");
  REQUIRE(left.size() == 1);
  CHECK(left.front().why == "there is no proof that this command created it");
}

TEST_CASE("killed at any change, what was sent last is known by what it says") {
  for (const auto tear : {Tear::before, Tear::half, Tear::after})
    for (unsigned last = 1;; ++last) {
      Cluster c;
      const auto before = c.all();
      const auto life = std::make_shared<Life>(last, tear);
      MortalFiles files(c.files, life);
      const auto api = std::make_shared<MortalHttp>(c.api, life);
      const bool crashed = crashes([&] {
        UndoHttp undo(api, files, kNotes);
        undo.send({"PUT", kMap, map("kubeadm-config", "v1.36.3").dump()});
        undo.send({"POST", kMaps, map("fresh", "y").dump()});
        undo.send({"DELETE", std::string(kMaps) + "/gone", {}});
      });
      INFO("change " << last << ", tear " << static_cast<int>(tear));
      CHECK(put_back_objects(c.files, kNotes, *c.api).empty());
      CHECK(c.all() == before);
      if (!crashed) break;
    }
}
