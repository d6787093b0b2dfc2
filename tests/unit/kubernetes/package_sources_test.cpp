#include "kubernetes/package_sources.h"

#include <catch2/catch.hpp>

using namespace kcluster;

TEST_CASE("a source that a release upgrade has disabled is enabled, and one of the user's is not") {
  const std::string own = "deb [signed-by=/k.asc] https://pkgs.k8s.io/core:/stable:/v1.36/deb/ /";
  const std::string others =
      "# " + own + "\n# deb https://example.org jammy main # disabled on upgrade to noble\n";
  CHECK(source_after_release_upgrade(others + "# " + own + " # disabled on upgrade to noble\n",
                                     "noble", true) == others + own + "\n");
}

TEST_CASE("Docker's source follows the system's release, and no other does") {
  const std::string other = "Types: deb\nURIs: https://example.org\nSuites: jammy\nEnabled: no\n\n";
  const std::string docker = "Types: deb\nURIs: https://download.docker.com/linux/ubuntu\nSuites: ";
  const auto disabled = other + docker + "jammy\nEnabled: no\n";
  CHECK(source_after_release_upgrade(disabled, "noble", true) ==
        other + docker + "noble\nEnabled: yes\n");
  CHECK(source_after_release_upgrade(disabled, "noble", false) == disabled);
  CHECK(source_after_release_upgrade("deb https://download.docker.com/linux/debian bookworm stable",
                                     "trixie", false) ==
        "deb https://download.docker.com/linux/debian trixie stable");
}
