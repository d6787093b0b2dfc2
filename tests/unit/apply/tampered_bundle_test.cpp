// Somebody overwrites the bundle while `apply` runs.
#include <catch2/catch.hpp>
#include <random>

#include "base/attempt.h"
#include "host/memory_files.h"
#include "phases/images/bundle.h"
#include "phases/setup/bundle_delivery.h"
#include "phases/setup/bundle_source.h"
#include "tests/support/image_maker.h"
#include "tests/support/tampered_files.h"

namespace kcluster {
namespace {

constexpr const char* kSite = "/site.tar";
constexpr const char* kSystem = "debian-12/amd64";

/// Larger than a piece of an upload, with the tampered word at its beginning or its end.
std::string large_content(const std::string& head, const std::string& tail) {
  return head + std::string(3U << 19U, '.') + tail;
}

/// It needs everything, and keeps a file as the agent does: once an empty piece has ended it.
class BlankMachine : public Connection {
 public:
  BlankMachine(const MemoryImageStore& store, std::vector<std::string>& kept)
      : store_(store), kept_(kept) {}

  Json exchange(const Json& request, std::string& bytes, const Events&) override {
    Json digests;
    std::string needed;
    for (const auto& blob : store_.blobs) {
      digests.push_back(blob.first);
      needed += "file " + oci::hex_part(blob.first) + "\n";
    }
    const auto& operation = request.at("op");
    if (operation == "run") return {{"result", Ending{0, needed}}};
    if (operation == "lacking-images")
      return {{"result", {{"lacking", Json::array({MadeImage().name})}, {"blobs", digests}}}};
    if (operation == "write" && bytes.empty()) kept_.push_back(std::exchange(upload_, ""));
    upload_ += bytes;
    return {{"result", Json::array()}};
  }

 private:
  const MemoryImageStore& store_;
  std::vector<std::string>& kept_;
  std::string upload_;
};

class TamperedBundle {
 public:
  TamperedBundle() {
    SiteContents contents;
    put_image(store, {.layers = {large_content("", "genuine layer")}});
    contents.images["amd64"] = {tree_in(store, MadeImage().name)};
    contents.systems[kSystem] = {
        put_blob(store, "", "genuine index"),
        {{"kubelet", "1", put_blob(store, "", large_content("genuine kubelet", ""))},
         {"runc", "1", put_blob(store, "", large_content("", "genuine runc"))}}};
    contents.downloads[download_key("chart")] = {"a chart", put_blob(store, "", "genuine chart")};
    const auto file = files.create(kSite, {});
    ArchiveWriter writer(*file, 0, archive::site_bundle);
    write_site(
        contents,
        [this](const Blob& blob, const TakeBytes& take) { store.read(blob.digest, take); },
        [](const Blob&) {}, writer);
    auto manifest = bundle_manifest({"today", "a test", "v1.36.3", "amd64"}, {});
    manifest.update(site_manifest(contents));
    writer.finish(manifest);
    file->keep();
  }

  /// Adds all that takes effect to `used`.
  void deliver(Files& seen, std::vector<std::string>& used) const {
    MachinesFile file;
    file.bundle = kSite;
    file.opened_bundle = std::make_shared<const OpenBundle>(open_bundle_file({kSite, ""}, seen));
    file.install_packages = true;
    SeenMachine machine;
    machine.facts.emplace().system = kSystem;
    Remote remote(std::make_unique<BlankMachine>(store, used), [](const Json&) {});
    const BundleDelivery delivery(file, machine, remote);
    delivery.send_packages({"kubelet"});
    delivery.send_images({{MadeImage().name}}, {});
    used.push_back(bundled_download("chart", file).value());
  }

  MemoryImageStore store;
  MemoryFiles files;
};

}  // namespace

TEST_CASE_METHOD(TamperedBundle,
                 "no machine gets a byte that was put into the bundle during the run") {
  std::vector<std::string> used;
  TamperedFiles untouched(files, {kSite});
  deliver(untouched, used);
  REQUIRE(used.size() == store.blobs.size());
  std::mt19937 random(1);
  unsigned cut_short = 0;
  for (int round = 0; round < 40; ++round) {
    const unsigned moment = random() % untouched.reads;
    TamperedFiles tampered(files, {kSite, "genuine", "hostile", moment});
    used.clear();
    const auto result = attempt([&] { deliver(tampered, used); });
    INFO("after " << moment << " reads: " << result.why);
    for (const auto& each : used) CHECK(store.blobs.contains(oci::digest_of(each)));
    if (!result && !used.empty()) ++cut_short;
  }
  CHECK(cut_short > 0);
}

}  // namespace kcluster
