#include "phases/addons/local_path.h"

#include <catch2/catch.hpp>

#include "base/json_in.h"
#include "http/memory_http.h"
#include "kubernetes/local_path.h"

namespace kcluster {
namespace {

/// A file with local-path by its name, and a cluster that does not have it yet.
struct FileWithLocalPath {
  std::shared_ptr<MemoryHttp> http = std::make_shared<MemoryHttp>();
  MachinesFile file;
  AddonRecords records;
  AddonChoices choices;
  const Json published = R"({"kind": "StorageClass", "metadata": {"name": "local-path"},
    "provisioner": "rancher.io/local-path", "reclaimPolicy": "Delete"})"_json;
  Json applied;  ///< the class of the last plan

  FileWithLocalPath() {
    file.config.cluster.kubernetes_version = "v1.34.3";
    entry().name = "local-path";
    entry().is_by_name = true;
  }

  AddonSpec& entry() {
    file.setup.addons.resize(1);
    return file.setup.addons.front();
  }

  VolumePlan plan() {
    std::vector<ListedAddon> addons;
    for (const auto& spec : file.setup.addons)
      addons.push_back({spec, {{"", "", std::vector<Json>(1, published)}}, ""});
    const Client api(http);
    auto made = settle_kept_volumes(file, records, choices, &api, Time(), addons);
    applied = addons.empty() ? Json() : addons.front().manifests.front().objects.front();
    return made;
  }

  void install(const std::string& keep) {
    entry().keep_deleted_volumes = keep;
    plan();
    http->put(local_path::class_path, applied);
    records["local-path"] =
        parse_record(record_document({.digest = "ready", .keep_deleted_volumes = keep}));
    entry().keep_deleted_volumes.clear();
  }

  std::string keep() const {
    return string_in(applied, "/metadata/annotations/kcluster.dev~1keep-deleted-volumes");
  }
};

}  // namespace

TEST_CASE_METHOD(FileWithLocalPath, "without keepDeletedVolumes, only a new add-on is protected") {
  SECTION("a new one") {
    CHECK(plan().keeps == true);
    CHECK(keep() == "7d");
    CHECK(applied.at("reclaimPolicy") == "Retain");
  }
  SECTION("one of release 0.4.0, also if its class is missing") {
    auto document = record_document({});
    document.erase("keepDeletedVolumes");
    records["local-path"] = parse_record(document);
    CHECK(plan().keeps == false);
    CHECK(applied == published);
  }
  SECTION("one that the user has installed") {
    http->put(local_path::class_path, published);
    CHECK(plan().keeps == false);
    CHECK(applied == published);
  }
  SECTION("one that had the key") {
    const std::string value = GENERATE("30d", "none");
    install(value);
    CHECK_FALSE(plan().replaces_class);
    CHECK(keep() == value);
  }
}

TEST_CASE_METHOD(FileWithLocalPath, "keepDeletedVolumes takes over no class that retains") {
  auto own = published;
  own["reclaimPolicy"] = "Retain";
  http->put(local_path::class_path, own);
  entry().keep_deleted_volumes = GENERATE("3d", "none");
  CHECK_THROWS_WITH(plan(), Catch::Contains("reclaim policy Retain"));
}

TEST_CASE_METHOD(FileWithLocalPath, "deleted volumes expire until local-path is pruned") {
  install("7d");
  file.setup.addons.clear();
  CHECK(plan().keeps == true);
  choices.prune = true;
  CHECK(plan().keeps == false);
}

}  // namespace kcluster
