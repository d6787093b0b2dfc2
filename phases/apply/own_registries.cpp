#include "phases/apply/own_registries.h"

#include <algorithm>

#include "base/text.h"
#include "kubernetes/paths.h"
#include "manifest/containerd_toml.h"
#include "phases/backup/observe/backup.h"
#include "plan/machines/file_sets.h"

namespace kcluster {
namespace {

using Names = std::vector<std::string>;
using Settings = std::map<std::string, Names>;

/// A line of TOML, with the table that it is in.
struct TomlLine {
  std::string table, key;  ///< the key of a table's header is ""
  Names strings;           ///< those in quotes
};

Names quoted_in(const std::string& line) {
  Names strings;
  for (auto at = line.find_first_of("\"'#"); at != line.npos && line[at] != '#';) {
    const auto end = line.find(line[at], at + 1);
    if (end == line.npos) break;
    strings.push_back(line.substr(at + 1, end - at - 1));
    at = line.find_first_of("\"'#", end + 1);
  }
  return strings;
}

/// Without kcluster's own logins. The further lines of a list keep its key.
std::vector<TomlLine> toml_lines(const std::string& text) {
  std::vector<TomlLine> lines;
  TomlLine current;
  bool is_ours = false;
  for (const auto& raw : split(text, '\n')) {
    const std::string line(trim(raw));
    if (line == trim(kLoginsBegin) || line == trim(kLoginsEnd))
      is_ours = line == trim(kLoginsBegin);
    if (is_ours || line.empty() || line.starts_with('#')) continue;
    if (line.starts_with('['))
      current = {line, "", {}};
    else if (const auto equals = line.find('='); equals < line.find_first_of("\"'"))
      current.key = trim(std::string_view(line).substr(0, equals));
    current.strings = quoted_in(line);
    lines.push_back(current);
  }
  return lines;
}

/// Without a login and a query.
void add_server(std::string url, Names& servers) {
  if (const auto at = url.rfind('@'); at != url.npos) {
    const auto scheme = url.find("://");
    const auto host = scheme < at ? scheme + 3 : 0;
    url.erase(host, at + 1 - host);
  }
  url.erase(std::min(url.find('?'), url.size()));
  if (!url.empty() && std::ranges::count(servers, url) == 0) servers.push_back(url);
}

Names files_in(const Path& directory, std::string_view ending, const Files& files) {
  Names paths;
  for (const auto& name : files.list(directory).value_or(Names()))
    if (name.ends_with(ending)) paths.push_back(directory / name);
  return paths;
}

bool is_written_by_apply(const std::string& text) {
  return text.starts_with("# Written by kcluster apply");
}

/// It has a directory for each registry, with a hosts.toml, certificates, or both.
void read_hosts_directory(const std::string& root, const Files& files, Settings& found) {
  for (const auto& directory : files_in(root, "", files)) {
    if (const auto stat = files.look(files.resolved(directory));
        !stat || stat->kind != Stat::Kind::folder)
      continue;
    const auto path = directory + "/hosts.toml";
    const auto text = files.read(path);
    if (!text)
      for (const auto& file : files_in(directory, "", files))
        if (!file.ends_with("/kcluster.crt")) found[file];
    if (!text || is_written_by_apply(*text)) continue;
    auto& servers = found[path];
    for (const auto& line : toml_lines(*text))
      if (line.key.empty() && line.table.starts_with("[host.") && !line.strings.empty())
        add_server(line.strings.front(), servers);
  }
}

/// Returns the files that it imports. Only the last part of a pattern may have a `*`.
Names read_containerd_file(const std::string& path, const Files& files, Settings& found) {
  Names imports;
  for (const auto& line : toml_lines(files.read(path).value_or(""))) {
    const auto is_in = [&](const char* table) { return line.table.find(table) != line.table.npos; };
    const bool names_registry = is_in(".registry.mirrors.") || is_in(".registry.configs.");
    if (names_registry) found[path];
    for (const auto& value : line.strings) {
      if (names_registry &&
          (line.key == "endpoint" || (line.key.empty() && !value.starts_with("io.containerd."))))
        add_server(value, found[path]);
      if (line.key == "config_path" && is_in(".registry]"))
        for (const auto& root : split(value, ':'))
          if (!root.empty()) read_hosts_directory(root, files, found);
      if (line.key != "imports") continue;
      const auto pattern = Path(path).parent_path() / value;
      if (const auto star = value.rfind('*'); star == value.npos)
        imports.push_back(pattern);
      else
        std::ranges::move(files_in(pattern.parent_path(), value.substr(star + 1), files),
                          std::back_inserter(imports));
    }
  }
  return imports;
}

void read_containerd(const Files& files, Settings& found) {
  read_hosts_directory(kContainerdHosts, files, found);
  for (const auto& path : read_containerd_file(kContainerdConfig, files, found))
    read_containerd_file(path, files, found);
}

void read_crio(const Files& files, Settings& found) {
  auto paths = files_in("/etc/containers/registries.conf.d", ".conf", files);
  paths.emplace_back("/etc/containers/registries.conf");
  for (const auto& path : paths) {
    const auto text = files.read(path).value_or("");
    if (is_written_by_apply(text)) continue;
    for (const auto& line : toml_lines(text))
      if (line.table.starts_with("[[registry") && (line.key == "location" || line.key == "prefix"))
        for (const auto& value : line.strings) add_server(value, found[path]);
  }
  read_hosts_directory("/etc/containers/certs.d", files, found);
}

}  // namespace

Settings own_registries(const std::string& socket, const Files& files) {
  Settings found;
  if (socket.ends_with("/crio.sock")) read_crio(files, found);
  if (socket.ends_with("/containerd.sock")) read_containerd(files, found);
  if (const auto logins = Path(paths::kubelet) / "config.json"; files.look(logins)) found[logins];
  return found;
}

}  // namespace kcluster
