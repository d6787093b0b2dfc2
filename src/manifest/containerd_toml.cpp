#include "manifest/containerd_toml.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/text.h"
#include "plan/machines/file_sets.h"

namespace kcluster {
namespace {

/// For the header of a table at or below the registry's: what follows "registry", such as "]".
std::optional<std::string> below_registry(const std::string& line) {
  const auto header = trim(line);
  if (!header.starts_with('[')) return std::nullopt;
  for (const std::string_view plugin : {"cri", "cri\"", "cri'", "images\"", "images'"})
    if (const auto at = header.find(std::string(plugin) + ".registry"); at != header.npos)
      return std::string(header.substr(at + plugin.size() + std::string_view(".registry").size()));
  return std::nullopt;
}

struct SplitConfig {
  std::string registries, rest;
};

/// The registry's tables get that name.
SplitConfig split_off_registries(const std::string& text, const std::string& table) {
  SplitConfig parts;
  bool is_inside = false;
  for (const auto& line : split(trim(text), '\n')) {
    const auto below = below_registry(line);
    if (trim(line).starts_with('[')) is_inside = below.has_value();
    if (!line.starts_with(trim(kLoginsBegin)) && !line.starts_with(trim(kLoginsEnd)))
      (is_inside ? parts.registries : parts.rest) += (below ? "[" + table + *below : line) + "\n";
  }
  return parts;
}

std::string hosts_directory_of(const std::string& registries) {
  for (const auto& line : bare_toml_lines(registries))
    if (line.starts_with("config_path=/")) return line;
  return "";
}

}  // namespace

std::vector<std::string> bare_toml_lines(const std::string& text) {
  auto lines = split(text, '\n');
  for (auto& line : lines) {
    line.erase(std::min(line.find('#'), line.size()));
    std::erase_if(line, [](char each) {
      return std::string_view(" \t\r\"'").find(each) != std::string_view::npos;
    });
  }
  return lines;
}

std::string registry_table(const std::vector<std::string>& lines) {
  const auto version =
      std::ranges::find_if(lines, [](const auto& line) { return line.starts_with("version="); });
  if (version == lines.end() || *version == "version=1") return "plugins.cri.registry";
  return *version == "version=2" ? R"(plugins."io.containerd.grpc.v1.cri".registry)"
                                 : R"(plugins."io.containerd.cri.v1.images".registry)";
}

bool has_inline_registries(const std::string& text) {
  return std::ranges::any_of(bare_toml_lines(text), [](const std::string& line) {
    return line.find(".registry.mirrors.") != line.npos ||
           line.find(".registry.configs.") != line.npos;
  });
}

std::string with_registry_settings(const std::string& own, const std::string& archived) {
  const auto text = trim(own).empty() ? "version = 2\n" : own;
  const auto table = registry_table(bare_toml_lines(text));
  const auto mine = split_off_registries(text, table);
  auto theirs = split_off_registries(archived, table).registries;
  if (has_inline_registries(archived)) return mine.rest + theirs;
  if (hosts_directory_of(theirs).empty())
    theirs = fmt::format("[{}]\n  config_path = \"{}\"\n", table, kContainerdHosts);
  const auto directory = split(hosts_directory_of(theirs), ':').front();
  return hosts_directory_of(mine.registries).starts_with(directory) ? own : mine.rest + theirs;
}

bool names_hosts_directory(const std::string& text) {
  return std::ranges::any_of(bare_toml_lines(text), [](const std::string& line) {
    return line.starts_with(std::string("config_path=") + kContainerdHosts);
  });
}

}  // namespace kcluster
