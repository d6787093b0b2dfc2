#include <catch2/catch.hpp>

#include "host/memory_files.h"
#include "kube/kubeconfig.h"
#include "kube/merge_kubeconfig.h"

using namespace kcluster;

TEST_CASE("a merged cluster replaces only its own entries") {
  const auto theirs = kubeconfig_json({"kubernetes", "me", "https://same:6443", "their CA"});
  auto document = theirs;
  CHECK(merge_kubeconfig(document, {"kubernetes", "admin", "https://same:6443", "CA", "old"},
                         "one") == "kubernetes-2");
  document["contexts"][1]["context"]["namespace"] = "mine";
  CHECK(merge_kubeconfig(document, {"kubernetes", "admin", "https://moved:6443", "CA", "new"},
                         "one") == "kubernetes-2");
  CHECK(merge_kubeconfig(document, {"kubernetes", "admin", "https://moved:6443"}, "two") ==
        "kubernetes-3");
  CHECK(document["clusters"][0] == theirs["clusters"][0]);
  CHECK(document["current-context"] == theirs["current-context"]);
  CHECK(document["contexts"][1]["context"]["namespace"] == "mine");
  document["current-context"] = "kubernetes-2";
  CHECK(parse_kubeconfig(document, "/config", MemoryFiles()).certificate == "new");
}

TEST_CASE("a file that is no kubeconfig is not merged into") {
  MemoryFiles files;
  files.write("/notes", "kind: Pod\n", {});
  CHECK_THROWS_WITH(read_user_kubeconfig("/notes", files), "/notes is not a kubeconfig");
}
