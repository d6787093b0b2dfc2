#include "kube/kubelet_flag.h"

#include <map>

#include "base/attempt.h"
#include "base/text.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

constexpr const char* kUnits[] = {
    "/usr/lib/systemd/system/kubelet.service", "/lib/systemd/system/kubelet.service",
    "/usr/local/lib/systemd/system/kubelet.service", "/run/systemd/system/kubelet.service",
    "/etc/systemd/system/kubelet.service"};
/// In the order in which kubeadm's drop-in gives them to the kubelet.
constexpr const char* kFlagFiles[] = {paths::kubelet_flags, paths::kubelet_sysconfig,
                                      paths::kubelet_defaults};

/// Where systemd lists the unit's processes, with cgroup v2 and with v1.
constexpr const char* kProcessLists[] = {
    "/sys/fs/cgroup/system.slice/kubelet.service/cgroup.procs",
    "/sys/fs/cgroup/systemd/system.slice/kubelet.service/cgroup.procs"};

std::string text_or_nothing(const std::string& path, const Files& files) {
  return attempt([&] { return files.read(path).value_or(""); }).value.value_or("");
}

/// "--config" is not found in "--config-dir".
std::size_t last_place_of(std::string_view flag, const std::string& line) {
  auto at = line.rfind(flag);
  while (at != std::string::npos && line[at + flag.size()] == '-')
    at = at == 0 ? std::string::npos : line.rfind(flag, at - 1);
  return at;
}

/// The last one in a text, comments left out; "": there is none.
std::string last_value_in(const std::string& text, std::string_view flag) {
  std::string value;
  for (const auto& line : split(text, '\n')) {
    const auto at = last_place_of(flag, line);
    if (at == std::string::npos || trim(line).starts_with('#')) continue;
    const auto begin = line.find_first_not_of("= \"'", at + flag.size());
    if (begin != std::string::npos)
      value = line.substr(begin, line.find_first_of(" \"'\\\r", begin) - begin);
  }
  return value;
}

void add_environment_files(const std::string& unit, std::vector<std::string>& paths) {
  constexpr std::string_view kKey = "EnvironmentFile=";
  for (const auto& raw : split(unit, '\n')) {
    const auto line = trim(raw);
    if (line == kKey) paths.clear();
    if (line.starts_with(kKey) && line.find('/') != line.npos)
      paths.emplace_back(line.substr(line.find('/')));
  }
}

std::string file_of_flag(const Files& files, std::string_view flag, const char* usual) {
  // The process comes first: a script, or a variable that nothing uses, makes the unit misleading.
  auto path = last_value_in(join(kubelet_process_command(files), " "), flag);
  if (path.empty()) path = kubelet_flag(files, flag).value;
  if (!path.starts_with('/') || path.find_first_of("$%") != std::string::npos || path == usual)
    return usual;
  const auto is_usual = attempt([&] { return files.resolved(path) == files.resolved(usual); });
  return is_usual.value == true ? usual : path;
}

}  // namespace

// As systemd reads them: a file hides those of its name in earlier directories.
std::vector<std::string> kubelet_unit_files(const Files& files) {
  std::map<std::string, std::string> by_name;  // the unit itself is "", and so comes first
  for (const std::string unit : kUnits) {
    if (attempt([&] { return files.look(unit).has_value(); }).value == true) by_name[""] = unit;
    const Path folder = unit + ".d";
    const auto drop_ins = attempt([&] { return files.list(folder); });
    if (!drop_ins || !*drop_ins) continue;
    for (const auto& name : **drop_ins)
      if (name.ends_with(".conf")) by_name[name] = folder / name;
  }
  std::vector<std::string> paths;
  for (const auto& entry : by_name) paths.push_back(entry.second);
  return paths;
}

std::vector<std::string> kubelet_process_command(const Files& files) {
  for (const auto* list : kProcessLists)
    for (const auto& id : split(trim(text_or_nothing(list, files)), '\n')) {
      if (id.empty()) continue;
      auto words = split(text_or_nothing("/proc/" + id + "/cmdline", files), '\0');
      std::erase(words, "");
      if (!words.empty() && Path(words.front()).filename().string().starts_with("kubelet"))
        return words;
    }
  return {};
}

std::vector<std::pair<std::string, std::string>> kubelet_flag_files(const Files& files) {
  std::vector<std::pair<std::string, std::string>> all;
  const auto read = [&](const std::string& path) {
    std::erase_if(all, [&](const auto& each) { return each.first == path; });
    all.emplace_back(path, text_or_nothing(path, files));
    return all.back().second;
  };
  std::vector<std::string> named;
  for (const auto& path : kubelet_unit_files(files)) add_environment_files(read(path), named);
  for (const auto* path : kFlagFiles) read(path);
  for (const auto& path : named) read(path);  // of one variable, systemd takes the last
  return all;
}

KubeletFlag kubelet_flag(const Files& files, std::string_view flag) {
  KubeletFlag last;
  for (const auto& [path, text] : kubelet_flag_files(files))
    if (const auto found = last_value_in(text, flag); !found.empty()) last = {found, path};
  return last;
}

std::string kubelet_config_file(const Files& files) {
  return file_of_flag(files, "--config", paths::kubelet_config);
}

std::string kubelet_kubeconfig_file(const Files& files) {
  return file_of_flag(files, "--kubeconfig", paths::kubelet_conf);
}

}  // namespace kcluster
