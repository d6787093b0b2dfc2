#include "kubernetes/systems.h"

#include <fmt/format.h>

#include "base/text.h"

namespace kcluster {
namespace {

// require_system in scripts/node/setup-common.sh has the same releases.
constexpr std::pair<std::string_view, const char*> kCodenames[] = {{"debian-12", "bookworm"},
                                                                   {"debian-13", "trixie"},
                                                                   {"ubuntu-22.04", "jammy"},
                                                                   {"ubuntu-24.04", "noble"},
                                                                   {"ubuntu-26.04", "resolute"}};

std::string os_release_value(std::string_view text, const std::string& key) {
  for (auto line : split(text, '\n')) {
    std::erase_if(line, [](char each) { return each == '"' || each == '\''; });
    if (line.starts_with(key + "=")) return std::string(trim(line.substr(key.size() + 1)));
  }
  return "unknown";
}

}  // namespace

std::string system_name(std::string_view os_release, std::string_view cpu) {
  return fmt::format("{}-{}/{}", os_release_value(os_release, "ID"),
                     os_release_value(os_release, "VERSION_ID"), cpu);
}

std::optional<NodeSystem> find_system(std::string_view name) {
  const auto cpu = architecture_of(name);
  if (cpu != "amd64" && cpu != "arm64") return std::nullopt;
  for (const auto& [release, codename] : kCodenames)
    if (name == fmt::format("{}/{}", release, cpu))
      return NodeSystem{std::string(release.substr(0, release.find('-'))), codename, cpu};
  return std::nullopt;
}

std::string architecture_of(std::string_view name) {
  return std::string(name.substr(name.rfind('/') + 1));
}

}  // namespace kcluster
