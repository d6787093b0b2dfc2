#include "observe/reboot.h"

#include <algorithm>
#include <cctype>
#include <cstring>

#include "base/attempt.h"

namespace kcluster {
namespace {

/// "-generic" of "6.8.0-45-generic", "-cloud-amd64" of "6.12.38+deb13-cloud-amd64".
std::string flavour_of(const std::string& release) {
  const auto starts_flavour = [](char dash, unsigned char next) {
    return dash == '-' && std::isalpha(next) != 0;
  };
  return {std::ranges::adjacent_find(release, starts_flavour), release.end()};
}

}  // namespace

bool needs_reboot(const Files& files, const System& system) {
  if (files.look("/run/reboot-required")) return true;
  const std::string prefix = "vmlinuz-";
  const auto running = system.facts().kernel;
  const auto is_newer = [&](const std::string& name) {
    if (!name.starts_with(prefix)) return false;
    const auto release = name.substr(prefix.size());
    return flavour_of(release) == flavour_of(running) &&
           ::strverscmp(release.c_str(), running.c_str()) > 0;
  };
  const auto installed = attempt([&] { return files.list("/boot"); });
  return installed && *installed && std::ranges::any_of(**installed, is_newer);
}

}  // namespace kcluster
