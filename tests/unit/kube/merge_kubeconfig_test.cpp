#include <catch2/catch.hpp>

#include "host/memory_files.h"
#include "kube/kubeconfig.h"
#include "kube/merge_kubeconfig.h"

using namespace kcluster;

TEST_CASE("a merged cluster replaces only its own entries") {
  const auto theirs = kubeconfig_json({"kubernetes", "me", "https://same:6443", "their CA"});
  auto document = theirs;
  CHECK(merge_kubeconfig(document, {"kubernetes", "admin", "https://same:6443", "CA", "old"},
                         {"one"}) == "kubernetes-2");
  document["contexts"][1]["context"]["namespace"] = "mine";
  CHECK(merge_kubeconfig(document, {"kubernetes", "admin", "https://moved:6443", "CA", "new"},
                         {"one"}) == "kubernetes-2");
  CHECK(merge_kubeconfig(document, {"kubernetes", "admin", "https://moved:6443"}, {"two"}) ==
        "kubernetes-3");
  CHECK(document["clusters"][0] == theirs["clusters"][0]);
  CHECK(document["current-context"] == theirs["current-context"]);
  CHECK(document["contexts"][1]["context"]["namespace"] == "mine");
  document["current-context"] = "kubernetes-2";
  CHECK(parse_kubeconfig(document, "/config", MemoryFiles()).certificate == "new");
}

TEST_CASE("the contexts of a cluster's control planes come and go with them") {
  auto document = kubeconfig_json({"prod@b", "me", "https://mine:6443"});
  const Kubeconfig first{"prod", "admin",     "https://203.0.113.1:6443", "CA", "pem", {},
                         {},     "kubernetes"};
  merge_kubeconfig(document, first, {"one"});
  merge_control_plane_contexts(document, "prod", {{"a", first}, {"b", first}});
  CHECK(document["clusters"][0]["cluster"]["server"] == "https://mine:6443");
  document["current-context"] = "prod@a";
  const auto used = parse_kubeconfig(document, "/config", MemoryFiles());
  CHECK(used.certificate == "pem");
  CHECK(endpoint(used).server_name == "kubernetes");

  merge_control_plane_contexts(document, "prod", {});
  CHECK(document["clusters"].size() == 2);
  CHECK(document["current-context"] == "prod");
}

TEST_CASE("a file that is no kubeconfig is not merged into") {
  MemoryFiles files;
  files.write("/notes", "kind: Pod\n", {});
  CHECK_THROWS_WITH(read_user_kubeconfig("/notes", files), "/notes is not a kubeconfig");
}

TEST_CASE("a merged cluster changes the meaning of nothing in the other files of $KUBECONFIG") {
  const auto production = kubeconfig_json({"kubernetes", "me", "https://prod:6443", "their CA"});
  Json first{{"kind", "Config"}};
  CHECK(merge_kubeconfig(first, {"kubernetes", "admin", "https://new:6443", "CA"}, {"one"},
                         {production}) == "kubernetes-2");
  CHECK_FALSE(first.contains("current-context"));
}

TEST_CASE("a cluster that is rebuilt from the same file takes its old context again") {
  const Kubeconfig old{"kubernetes", "admin", "https://a:6443", "CA", "old"};
  const Kubeconfig rebuilt{"kubernetes", "admin", "https://a:6443", "new CA", "new"};
  Json document{{"kind", "Config"}};
  merge_kubeconfig(document, old, {"one", "/lab.yaml"});
  CHECK(merge_kubeconfig(document, rebuilt, {"two", "/lab.yaml"}) == "kubernetes");
  CHECK(parse_kubeconfig(document, "/config", MemoryFiles()).certificate == "new");
  CHECK(merge_kubeconfig(document, rebuilt, {"three", "/other.yaml"}) == "kubernetes-2");
  CHECK(merge_kubeconfig(document, {"kubernetes", "admin", "https://b:6443"},
                         {"four", "/lab.yaml"}) == "kubernetes-3");
}

TEST_CASE("a restored cluster takes its original's context only with its file or its address") {
  const Kubeconfig original{"kubernetes", "admin", "https://a:6443", "CA"};
  const Kubeconfig elsewhere{"kubernetes", "admin", "https://b:6443", "CA"};
  Json document{{"kind", "Config"}};
  merge_kubeconfig(document, original, {"one", "/prod.yaml"});
  CHECK(merge_kubeconfig(document, original, {"one", "/moved.yaml"}) == "kubernetes");
  CHECK(merge_kubeconfig(document, elsewhere, {"one", "/spare.yaml"}) == "kubernetes-2");
  CHECK(parse_kubeconfig(document, "/config", MemoryFiles()).server == original.server);
  CHECK(merge_kubeconfig(document, elsewhere, {"one", "/moved.yaml"}) == "kubernetes");
}

TEST_CASE("a rehearsal gets a context of its own, which never becomes the current one") {
  const Kubeconfig copy{"kubernetes", "admin", "https://spare:6443", "CA"};
  const ClusterOrigin rehearsal{"one", "/cluster.yaml", true};
  Json document{{"kind", "Config"}};
  CHECK(merge_kubeconfig(document, copy, rehearsal) == "kubernetes-rehearsal");
  CHECK_FALSE(document.contains("current-context"));
  CHECK(merge_kubeconfig(document, {"kubernetes", "admin", "https://a:6443", "CA"},
                         {"one", "/cluster.yaml"}) == "kubernetes");
  CHECK(merge_kubeconfig(document, copy, rehearsal) == "kubernetes-rehearsal");
}
