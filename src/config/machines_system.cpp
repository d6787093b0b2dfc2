#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>

#include "base/json_in.h"
#include "base/text.h"
#include "config/machines_reader.h"

namespace kcluster {
namespace {

/// Their versions follow the cluster's.
constexpr std::array kNodePackages{"kubelet", "kubectl", "containerd", "containerd.io", "cri-o"};

struct FixedSysctl {
  std::string_view name, value;
  const char* why;
};
constexpr const char* kSetByKubelet = "the kubelet sets it at every start";
constexpr FixedSysctl kFixedSysctls[] = {
    {"net.ipv4.ip_forward", "1", "pods need it"},
    {"vm.overcommit_memory", "1", kSetByKubelet},
    {"vm.panic_on_oom", "0", kSetByKubelet},
    {"kernel.panic", "10", kSetByKubelet},
    {"kernel.panic_on_oops", "1", kSetByKubelet},
    {"kernel.keys.root_maxkeys", "1000000", kSetByKubelet},
    {"kernel.keys.root_maxbytes", "25000000", kSetByKubelet},
};

/// It begins with a letter or a digit, and has only those and `signs`.
bool is_name(std::string_view name, std::string_view signs) {
  const auto is_plain = [](unsigned char each) { return std::isalnum(each) != 0; };
  return !name.empty() && is_plain(name.front()) && std::ranges::all_of(name, [&](char each) {
    return is_plain(each) || signs.find(each) != std::string_view::npos;
  });
}

class SystemDecoder : MachinesReader {
 public:
  using MachinesReader::MachinesReader;

  void decode() {
    for (const auto& pointer : items_of("/packages")) package(pointer);
    for (const auto& pointer : items_of("/kernelModules")) module(pointer);
    if (const auto& sysctls = value_in(yaml_.root, "/sysctls"); sysctls.is_object())
      for (const auto& each : sysctls.items()) sysctl(each.key(), string_in(each.value(), ""));
  }

 private:
  static void add_once(const std::string& name, std::vector<std::string>& list) {
    if (std::ranges::count(list, name) == 0) list.push_back(name);
  }

  /// To apt, a final "-" means to remove the package.
  void package(const std::string& pointer) {
    const auto name = at(pointer);
    if (!is_name(name, "+.-") || name != lower(name) || name.ends_with('-'))
      return invalid(pointer, "package name", "use one name without a version, such as nfs-common");
    if (std::ranges::count(kNodePackages, name) > 0)
      return faults_.error(yaml_, pointer, "kcluster installs " + name + " itself",
                           "remove it; `runtime` and kubernetesVersion choose those packages");
    add_once(name, file_.setup.packages);
  }

  void module(const std::string& pointer) {
    if (!is_name(at(pointer), "_-"))
      return invalid(pointer, "module name", "use one name without options, such as iscsi_tcp");
    add_once(at(pointer), file_.setup.kernel_modules);
  }

  void sysctl(const std::string& name, const std::string& value) {
    const auto* fixed = std::ranges::find(kFixedSysctls, name, &FixedSysctl::name);
    const auto is_control = [](unsigned char each) { return each < ' ' && each != '\t'; };
    if (!is_name(name, "._-/") || name.find("..") != std::string::npos ||
        name.find_first_of("./") == std::string::npos)
      faults_.error(yaml_, "/sysctls", "invalid name " + Json(name).dump(),
                    "use one such as vm.max_map_count");
    else if (trim(value).empty() || std::ranges::any_of(value, is_control))
      faults_.error(yaml_, "/sysctls", name + " needs a value on one line",
                    "write it as `sysctl -n " + name + "` prints it");
    else if (fixed != std::end(kFixedSysctls) && trim(value) != fixed->value)
      faults_.error(yaml_, "/sysctls",
                    fmt::format("{} must be {}, because {}", name, fixed->value, fixed->why),
                    "remove it");
    else
      file_.setup.sysctls[name] = trim(value);
  }
};

}  // namespace

void decode_system(const YamlDocument& yaml, MachinesFile& file, Faults& faults) {
  SystemDecoder(yaml, file, faults).decode();
}

}  // namespace kcluster
