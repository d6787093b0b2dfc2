#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>

#include "base/json_in.h"
#include "base/text.h"
#include "config/machines_reader.h"
#include "config/uses_ipv6.h"

namespace kcluster {
namespace {

/// Their versions follow the cluster's.
constexpr std::array kNodePackages{"kubelet", "kubectl", "containerd", "containerd.io", "cri-o"};

struct FixedSysctl {
  std::string_view name, value;
  const char* why;
};
constexpr const char* kSetByKubelet = "the kubelet sets it at every start";
constexpr const char* kForPods = "pods need it";
constexpr const char* kForServices = "Services and NetworkPolicies need it";
constexpr const char* kForIpv6 = "this cluster has IPv6 addresses";
constexpr FixedSysctl kFixedSysctls[] = {
    {"net.ipv4.ip_forward", "1", kForPods},
    {"net.ipv4.conf.all.forwarding", "1", kForPods},
    {"net.ipv4.conf.default.forwarding", "1", kForPods},
    {"net.bridge.bridge-nf-call-iptables", "1", kForServices},
    {"net.bridge.bridge-nf-call-ip6tables", "1", kForIpv6},
    {"net.ipv6.conf.all.forwarding", "1", kForIpv6},
    {"net.ipv6.conf.default.forwarding", "1", kForIpv6},
    {"net.ipv6.conf.all.disable_ipv6", "0", kForIpv6},
    {"net.ipv6.conf.default.disable_ipv6", "0", kForIpv6},
    {"kernel.apparmor_restrict_unprivileged_unconfined", "0",
     "most runtimes cannot stop containers otherwise"},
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

/// sysctl(8) takes dots and slashes alike.
std::vector<std::string> parts_of_sysctl(const std::string& name) {
  return split(replace_text(name, "/", "."), '.');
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

  /// Returns nullptr for a sysctl that the user may choose.
  const FixedSysctl* find_fixed(const std::string& dotted_name) const {
    const auto* row = std::ranges::find(kFixedSysctls, dotted_name, &FixedSysctl::name);
    if (row == std::end(kFixedSysctls)) return nullptr;
    return row->why != kForIpv6 || uses_ipv6(file_) ? row : nullptr;
  }

  void sysctl(const std::string& name, const std::string& value) {
    const auto parts = parts_of_sysctl(name);
    const auto* fixed = find_fixed(join(parts, "."));
    const auto is_control = [](unsigned char each) { return each < ' ' && each != '\t'; };
    if (!is_name(name, "._-/") || parts.size() < 2 || std::ranges::count(parts, "") > 0)
      faults_.error(yaml_, "/sysctls", "invalid name " + Json(name).dump(),
                    "use one such as vm.max_map_count");
    else if (trim(value).empty() || std::ranges::any_of(value, is_control))
      faults_.error(yaml_, "/sysctls", name + " needs a value on one line",
                    "write it as `sysctl -n " + name + "` prints it");
    else if (fixed != nullptr && trim(value) != fixed->value)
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
