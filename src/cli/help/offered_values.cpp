#include "cli/help/offered_values.h"

#include <algorithm>

#include "base/text.h"
#include "kubernetes/versions.h"
#include "plan/certs/renewal.h"

namespace kcluster {
namespace {

/// By the name of the value, as the help shows it.
bool is_path(const std::string& word) {
  constexpr std::string_view kPaths[] = {"BACKUP", "COMMAND",  "DIRECTORY", "FILE",
                                         "IMAGE",  "MANIFEST", "PLACE",     "SOCKET"};
  return std::ranges::count(kPaths, word) > 0;
}

std::vector<std::string> certificate_names() {
  std::vector<std::string> names{"all"};
  for (const auto& row : plan_renewal({}).rows) names.push_back(row.name);
  return names;
}

std::vector<std::string> newest_releases() {
  std::vector<std::string> versions;
  for (const auto& row : known_minors())
    versions.push_back(Version{1, row.minor, row.patch}.text());
  return versions;
}

}  // namespace

OfferedValues offered_values(const Outline& command, const Outline::Option& option) {
  if (!option.choices.empty()) return {option.choices};
  const auto name = option.names.empty() ? command.path : option.names.back();
  if (name == "--pod-network")
    return {split("bridge calico flannel none vxlan", ' '), is_path(option.word)};
  if (name == "kcluster certs renew") return {certificate_names()};
  if (name == "kcluster certs rotate-ca") return {split("all cluster etcd front-proxy sa", ' ')};
  if (name == "kcluster reset") return {.files = true};
  if (name == "--replace") return {.machines = true};
  if (option.word == "MACHINES") return {.words = {"control-plane", "worker"}, .machines = true};
  if (option.word == "VERSION" && name != "--cri-o") return {newest_releases()};
  return {.files = is_path(option.word)};
}

}  // namespace kcluster
