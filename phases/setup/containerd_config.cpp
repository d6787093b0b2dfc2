#include "phases/setup/containerd_config.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "base/text.h"
#include "manifest/containerd_toml.h"
#include "manifest/template.h"
#include "phases/reconfigure/draft.h"

namespace kcluster {
namespace {

std::string without_logins(std::string text) {
  const auto begin = text.find(kLoginsBegin), end = text.find(kLoginsEnd);
  if (begin < end && end != std::string::npos) text.erase(begin, end + kLoginsEnd.size() - begin);
  return text;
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
  return text.empty() ? text : fmt::format("{}{}{}", kLoginsBegin, text, kLoginsEnd);
}

}  // namespace

std::optional<FileEdit> plan_containerd_config(const FileSet& set, const ReadPorts& ports) {
  const std::string path = ports.files.resolved(kContainerdConfig);
  const auto before = file_state(ports.files, path);
  auto text = without_logins(before.content->reveal());
  if (!set.files.empty()) {
    const bool is_new = trim(text).empty();
    const auto lines = bare_toml_lines(is_new ? "version = 2" : text);
    const auto table = registry_table(lines);
    refuse_own_settings(lines, set);
    text = is_new
               ? fmt::format("version = 2\n[{}]\n  config_path = \"{}\"\n", table, kContainerdHosts)
               : with_hosts_directory(table, ports);
    // Where they are, so that what others have added behind them restarts nothing.
    const auto place = std::min(text.find(kLoginsBegin), text.size());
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
