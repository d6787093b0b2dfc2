#include "phases/setup/containerd_config.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "base/text.h"
#include "manifest/template.h"
#include "phases/reconfigure/draft.h"

namespace kcluster {
namespace {

constexpr std::string_view kBegin = "# BEGIN logins written by kcluster apply\n",
                           kEnd = "# END logins written by kcluster apply\n";

std::string without_logins(std::string text) {
  const auto begin = text.find(kBegin), end = text.find(kEnd);
  if (begin < end && end != std::string::npos) text.erase(begin, end + kEnd.size() - begin);
  return text;
}

/// Without comments, blanks and quotes.
std::vector<std::string> bare_lines(const std::string& text) {
  auto lines = split(text, '\n');
  for (auto& line : lines) {
    line.erase(std::min(line.find('#'), line.size()));
    std::erase_if(line, [](char each) {
      return std::string_view(" \t\r\"'").find(each) != std::string_view::npos;
    });
  }
  return lines;
}

/// It has another name in each version of the file's format.
std::string registry_table(const std::vector<std::string>& lines) {
  const auto version =
      std::ranges::find_if(lines, [](const auto& line) { return line.starts_with("version="); });
  if (version == lines.end() || *version == "version=1") return "plugins.cri.registry";
  return *version == "version=2" ? R"(plugins."io.containerd.grpc.v1.cri".registry)"
                                 : R"(plugins."io.containerd.cri.v1.images".registry)";
}

void refuse_own_settings(const std::vector<std::string>& lines, const FileSet& set) {
  for (const auto& line : lines) {
    const auto has = [&](const std::string& part) { return line.find(part) != std::string::npos; };
    const auto has_login = [&](const auto& login) {
      return has(".registry.configs." + login.first + ".auth]");
    };
    const bool other_directory =
        line.starts_with("config_path=/") && !has(std::string("=") + kContainerdHosts);
    if (other_directory || has(".registry.mirrors.") ||
        (has(".registry.configs.") && has(".tls]")) ||
        std::ranges::any_of(set.containerd_logins, has_login))
      throw Error(fmt::format("{} has registry settings of its own, which conflict with "
                              "`registries`: {}",
                              kContainerdConfig, line),
                  "move them into `registries`, and remove them from that file");
  }
}

/// By the set-up scripts' own editor.
std::string with_hosts_directory(const std::string& table, const ReadPorts& ports) {
  const auto script = std::string(find_template("setup-common.sh").text) +
                      R"(set_key "$1" config_path "\"$2\"" <"$3")";
  const auto edited =
      ports.system.ask({"bash", "-c", script, "bash", table, kContainerdHosts, kContainerdConfig});
  if (edited.exit != 0)
    throw Error(fmt::format("cannot edit {}: {}", kContainerdConfig, trim(edited.err)));
  return edited.out;
}

std::string logins_text(const std::string& table, const FileSet& set) {
  std::string text;
  for (const auto& [host, login] : set.containerd_logins)
    text += fmt::format("[{}.configs.\"{}\".auth]\n  auth = \"{}\"\n", table, host,
                        base64(login->reveal()));
  return text.empty() ? text : fmt::format("{}{}{}", kBegin, text, kEnd);
}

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
    if (!line.starts_with(trim(kBegin)) && !line.starts_with(trim(kEnd)))
      (is_inside ? parts.registries : parts.rest) += (below ? "[" + table + *below : line) + "\n";
  }
  return parts;
}

std::string hosts_directory_of(const std::string& registries) {
  for (const auto& line : bare_lines(registries))
    if (line.starts_with("config_path=/")) return line;
  return "";
}

}  // namespace

bool has_inline_registries(const std::string& text) {
  return std::ranges::any_of(bare_lines(text), [](const std::string& line) {
    return line.find(".registry.mirrors.") != line.npos ||
           line.find(".registry.configs.") != line.npos;
  });
}

std::string with_registry_settings(const std::string& own, const std::string& archived) {
  const auto text = trim(own).empty() ? "version = 2\n" : own;
  const auto table = registry_table(bare_lines(text));
  const auto mine = split_off_registries(text, table);
  auto theirs = split_off_registries(archived, table).registries;
  if (has_inline_registries(archived)) return mine.rest + theirs;
  if (hosts_directory_of(theirs).empty())
    theirs = fmt::format("[{}]\n  config_path = \"{}\"\n", table, kContainerdHosts);
  const auto directory = split(hosts_directory_of(theirs), ':').front();
  return hosts_directory_of(mine.registries).starts_with(directory) ? own : mine.rest + theirs;
}

bool names_hosts_directory(const std::string& text) {
  return std::ranges::any_of(bare_lines(text), [](const std::string& line) {
    return line.starts_with(std::string("config_path=") + kContainerdHosts);
  });
}

std::optional<FileEdit> plan_containerd_config(const FileSet& set, const ReadPorts& ports) {
  const std::string path = ports.files.resolved(kContainerdConfig);
  const auto before = file_state(ports.files, path);
  auto text = without_logins(before.content->reveal());
  if (!set.files.empty()) {
    const bool is_new = trim(text).empty();
    const auto lines = bare_lines(is_new ? "version = 2" : text);
    const auto table = registry_table(lines);
    refuse_own_settings(lines, set);
    text = is_new
               ? fmt::format("version = 2\n[{}]\n  config_path = \"{}\"\n", table, kContainerdHosts)
               : with_hosts_directory(table, ports);
    // Where they are, so that what others have added behind them restarts nothing.
    const auto place = std::min(text.find(kBegin), text.size());
    text = without_logins(text);
    text.insert(std::min(place, text.size()), logins_text(table, set));
  }
  FileState after{FileState::Kind::file, std::make_shared<const Secret>(text),
                  before.kind == FileState::Kind::absent ? 0644 : before.mode, before.uid,
                  before.gid};
  if (!set.containerd_logins.empty()) after.mode = 0600;
  if (text == before.content->reveal() && (text.empty() || after.mode == before.mode))
    return std::nullopt;
  return FileEdit{path, before, after};
}

}  // namespace kcluster
