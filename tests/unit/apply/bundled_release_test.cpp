#include <catch2/catch.hpp>

#include "phases/apply/bundle_needs.h"
#include "phases/images/bundle.h"
#include "plan/network_release.h"

namespace kcluster {
namespace {

constexpr unsigned kMinor = 36;

PodNetwork calico(const std::string& release) {
  PodNetwork network;
  network.choice.named = "calico";
  network.choice.release = release;
  choose_release(network, {}, kMinor);
  return network;
}

}  // namespace

TEST_CASE("a bundle of an earlier kcluster installs the Calico that it has") {
  auto opened = std::make_shared<OpenBundle>();
  auto& downloads = opened->bundle.site.emplace().downloads;
  for (const auto& source : release_sources(calico("v3.32.1")))
    downloads[download_key(source.location)];
  MachinesFile file;
  file.bundle = "site.tar";
  file.opened_bundle = opened;

  auto by_name = calico(""), pinned = calico("v3.33.1");
  prefer_bundled_release(file, kMinor, by_name);
  prefer_bundled_release(file, kMinor, pinned);
  CHECK(by_name.release->version == "v3.32.1");
  CHECK(pinned.release->version == "v3.33.1");
}

}  // namespace kcluster
