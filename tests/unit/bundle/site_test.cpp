#include "bundle/site.h"

#include <catch2/catch.hpp>

#include "base/error.h"
#include "bundle/bundle.h"
#include "host/memory_files.h"
#include "tests/support/image_maker.h"

namespace kcluster {
namespace {

struct SiteWorld {
  SiteWorld() {
    put_image(store, {});
    contents.images["amd64"] = {tree_in(store, MadeImage().name)};
    contents.versions[MadeImage().name] = "v1.35.4";
    contents.systems["debian-12/amd64"] = {put_blob(store, "", "an index"),
                                           {{"runc", "1.1", put_blob(store, "", "a package")}}};
    contents.downloads["key"] = {"a chart", put_blob(store, "", "its bytes")};
  }

  /// The change is to the manifest, before that gets its checksum.
  Bundle reopened(const std::function<void(Json&, ArchiveWriter&)>& change) {
    const auto file = files.create("/site.tar", {});
    ArchiveWriter writer(*file, 0, archive::site_bundle);
    write_site(
        contents,
        [this](const Blob& blob, const TakeBytes& take) { store.read(blob.digest, take); },
        [](const Blob&) { throw Error("a damaged blob"); }, writer);
    auto manifest = bundle_manifest({"today", "a test", "v1.36.3", "amd64"}, {});
    manifest.update(site_manifest(contents));
    change(manifest, writer);
    writer.finish(manifest);
    return open_bundle(*file, nullptr);
  }

  MemoryFiles files;
  MemoryImageStore store;
  SiteContents contents;
};

}  // namespace

TEST_CASE("a bundle for a file is read as it was written") {
  SiteWorld world;
  const auto bundle = world.reopened([](Json&, ArchiveWriter&) {});
  CHECK(site_manifest(bundle.site.value()) == site_manifest(world.contents));
  CHECK(bundle.images_for("amd64").size() == 1);
  CHECK(bundle.images_for("arm64").empty());
  CHECK(bundle.version_of(MadeImage().name) == "v1.35.4");
  CHECK(bundle.version_of("a workload's") == "v1.36.3");
}

TEST_CASE("a bundle for a file has just the blobs that its manifest names") {
  SiteWorld world;
  const auto refuses = [&](const char* says,
                           const std::function<void(Json&, ArchiveWriter&)>& how) {
    CHECK_THROWS_WITH(world.reopened(how), Catch::Contains(says));
  };
  refuses("nothing needs", [](Json& manifest, auto&) { manifest.erase("downloads"); });
  refuses("is missing", [](Json& manifest, auto&) { manifest["systems"][0]["size"] = 1U; });
  refuses("is missing",
          [](Json& manifest, auto&) { manifest["downloads"][0]["digest"] = oci::digest_of("x"); });
  refuses("valid name", [](Json& manifest, auto&) { manifest["images"][0]["name"] = "a\", \"b"; });
  refuses("not for linux/arm64",
          [](Json& manifest, auto&) { manifest["images"][0]["architecture"] = "arm64"; });
  refuses("does not belong", [](Json&, ArchiveWriter& writer) {
    writer.add("blobs/sha256/" + oci::hex_part(oci::digest_of("x")), 0644, "y");
  });
  world.store.blobs[oci::digest_of("a package")] = "b package";
  refuses("a damaged blob", [](Json&, auto&) {});
}

TEST_CASE("a bundle whose images share one manifest beyond all need is refused", "[faults]") {
  const auto [layers, names, says] = GENERATE(table<std::size_t, int, const char*>(
      {{1, 10001, "more than 10000 images"}, {1000, 501, "more than 500000 layers"}}));
  SiteWorld world;
  put_image(world.store, {.layers = std::vector<std::string>(layers, "a layer")});
  world.contents.images["amd64"] = {tree_in(world.store, MadeImage().name)};
  const auto repeat = [count = names](Json& manifest, ArchiveWriter&) {
    manifest["images"] = Json::array_t(static_cast<std::size_t>(count), manifest["images"][0]);
  };
  CHECK_THROWS_WITH(world.reopened(repeat), Catch::Contains(says));
}

}  // namespace kcluster
