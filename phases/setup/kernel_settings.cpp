#include "phases/setup/kernel_settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>

#include "base/attempt.h"
#include "base/error.h"
#include "base/text.h"

namespace kcluster {
namespace {

constexpr const char* kModuleRemedy =
    "correct `kernelModules`, or list the module's package in `packages`; Ubuntu's cloud kernels "
    "have many modules in linux-modules-extra";

std::string with_underscores(std::string name) {
  std::ranges::replace(name, '-', '_');
  return name;
}

/// A module that is built into the kernel does not always show in /sys/module.
bool is_loaded(const std::string& module, const Ports& ports) {
  const auto name = with_underscores(module);
  if (ports.files.look("/sys/module/" + name)) return true;
  const auto builtin =
      ports.files.read("/lib/modules/" + ports.system.facts().kernel + "/modules.builtin");
  return with_underscores(builtin.value_or("")).find("/" + name + ".ko") != std::string::npos;
}

/// As in sysctl.d(5): if the first separator is a dot, dots and slashes swap their meanings.
std::string sysctl_path(std::string name) {
  if (name[name.find_first_of("./")] == '.')
    for (auto& each : name) each = each == '.' ? '/' : each == '/' ? '.' : each;
  return "/proc/sys/" + name;
}

/// The kernel separates the numbers of one value with tabs.
std::string with_single_spaces(std::string value) {
  std::ranges::replace(value, '\t', ' ');
  auto words = split(trim(value), ' ');
  std::erase(words, "");
  return join(words, " ");
}

std::optional<std::string> sysctl_value(const std::string& name, const Files& files) {
  const auto text = attempt([&] { return files.read(sysctl_path(name)); }).value.value_or("");
  return text ? std::optional(with_single_spaces(*text)) : std::nullopt;
}

Error unknown_sysctl(const std::string& name) {
  return Error("its kernel has no setting " + name,
               "correct `sysctls`, or list the module that has the setting in `kernelModules`");
}

void set_sysctl(const std::string& name, const std::string& value, Ports& ports) {
  const auto outcome = ports.system.run({"sysctl", "--quiet", "--write", name + "=" + value});
  const auto now = sysctl_value(name, ports.files);
  if (!now) throw unknown_sysctl(name);
  if (now == with_single_spaces(value)) return;
  throw Error(fmt::format("its kernel did not take {} = {}: {}", name, value,
                          outcome.err.empty() ? "the value is now " + *now : trim(outcome.err)),
              "in `sysctls`, write a valid value as `sysctl -n " + name + "` prints it");
}

}  // namespace

std::vector<std::string> due_kernel_settings(const FileSet& set, const Ports& ports) {
  std::vector<std::string> due;
  for (const auto& module : set.modules)
    if (!is_loaded(module, ports)) due.push_back(module);
  for (const auto& [name, value] : set.sysctls)
    if (sysctl_value(name, ports.files) != with_single_spaces(value)) due.push_back(name);
  return due;
}

void check_kernel_settings(const FileSet& set, const Ports& ports) {
  bool has_all_modules = true;
  for (const auto& module : set.modules) {
    if (is_loaded(module, ports)) continue;
    has_all_modules = false;
    if (ports.system.ask({"modprobe", "--dry-run", module}).exit != 0)
      throw Error("its kernel has no module " + module, kModuleRemedy);
  }
  // Those below net appear with the modules that the runtime's set-up and kube-proxy load.
  for (const auto& entry : set.sysctls)
    if (has_all_modules && !entry.first.starts_with("net") &&
        !sysctl_value(entry.first, ports.files))
      throw unknown_sysctl(entry.first);
}

void apply_kernel_settings(const FileSet& set, Ports& ports) {
  for (const auto& module : set.modules) {
    if (is_loaded(module, ports)) continue;
    const auto outcome = ports.system.run({"modprobe", module});
    if (outcome.exit != 0)
      throw Error(fmt::format("cannot load the module {}: {}", module, trim(outcome.err)),
                  kModuleRemedy);
    if (!is_loaded(module, ports))
      throw Error(module + " is only another name for a module",
                  "in `kernelModules`, use the name that `modprobe -R " + module + "` prints");
  }
  std::map<std::string, std::string> earlier;
  try {
    for (const auto& [name, value] : set.sysctls) {
      const auto before = sysctl_value(name, ports.files);
      if (before == with_single_spaces(value)) continue;
      if (before) earlier[name] = *before;
      set_sysctl(name, value, ports);
    }
  } catch (const Error&) {
    for (const auto& entry : earlier)
      attempt([&] { set_sysctl(entry.first, entry.second, ports); });
    throw;
  }
}

}  // namespace kcluster
