#include "status/findings/held_packages.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"

namespace kcluster {
namespace {

using Words = std::vector<std::string>;

/// Of "1:1.7.24-0ubuntu1": "1.7".
std::string minor_of(std::string version) {
  if (const auto epoch = version.find(':'); epoch != std::string::npos) version.erase(0, epoch + 1);
  return version.substr(0, version.find_first_not_of("0123456789", version.find('.') + 1));
}

HealthFinding finding_of(const std::string& node, const std::string& name,
                         const std::string& installed, const std::string& offered) {
  Remedy remedy{.with_file = "reboot --update"};
  if (minor_of(installed) != minor_of(offered))
    remedy = {"it is of another minor version, so read its release notes and drain the node first",
              fmt::format("apt-get install -y --allow-change-held-packages -o "
                          "Dpkg::Options::=--force-confold {0} && apt-mark hold {0}",
                          name),
              node};
  return {HealthFinding::Severity::warning,
          "security-update",
          name,
          node,
          fmt::format("{} is held at {}, and the security update {} is waiting", name, installed,
                      offered),
          remedy};
}

}  // namespace

/// A package's table lists its versions from the newest down, each with its sources below it.
HealthFindings waiting_security_updates(const std::string& node, const std::string& policy) {
  HealthFindings found;
  std::string name, version, waiting;
  for (const auto& line : split(policy, '\n')) {
    const auto words = split(trim(line), ' ');
    if (line.ends_with(':') && !line.starts_with(' ')) {
      name = line.substr(0, line.size() - 1);
      version = waiting = "";
    } else if (words.size() == 3 && words[0] == "***") {
      if (!waiting.empty()) found.push_back(finding_of(node, name, words[1], waiting));
    } else if (words.size() == 2) {
      version = words[0];
    } else if (words.size() > 2 && waiting.empty() &&
               words[2].find("-security") != std::string::npos) {
      waiting = version;
    }
  }
  return found;
}

HealthFindings held_package_findings(const std::string& node, const Files& files,
                                     const System& system) {
  const auto lists = files.list("/var/lib/apt/lists").value_or(Words());
  if (std::ranges::none_of(lists, [](const std::string& file) {
        return file.find("-security") != std::string::npos;
      }))
    return {};
  // runtime_packages in scripts/node/setup-common.sh has the same names.
  const auto states = system.ask(
      {"dpkg-query", "--show", "--showformat=${db:Status-Want} ${Package}\\n", "containerd",
       "containerd.io", "cri-o", "runc", "crun", "kubernetes-cni", "containernetworking-plugins"});
  Words command{"apt-cache", "policy"};
  for (const auto& line : split(states.out, '\n'))
    if (line.starts_with("hold ")) command.push_back(split(line, ' ').back());
  if (command.size() == 2) return {};
  return waiting_security_updates(node, system.ask(command).out);
}

}  // namespace kcluster
