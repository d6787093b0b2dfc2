#include "plan/network_release.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/error.h"
#include "base/text.h"

namespace kcluster {
namespace {

Version version_of_release(const NetworkRelease& release) {
  return Version::parse(release.version).value();
}

/// nullptr if it names none, or an unknown one.
const NetworkRelease* pinned_release(const PodNetworkChoice& choice) {
  for (const auto& release : releases_of(choice.named))
    if (Version::parse(choice.release) == version_of_release(release)) return &release;
  return nullptr;
}

void require_new_enough_cluster(const NetworkRelease& release, unsigned minor) {
  if (minor >= release.oldest) return;
  const auto* fitting = fitting_release(release.network, minor);
  throw Error(fmt::format("{} {} needs Kubernetes v1.{} or newer, but the cluster has v1.{}",
                          release.title, release.version, release.oldest, minor),
              fitting ? fmt::format("use {}:{} until Kubernetes has been upgraded",
                                    fitting->network, fitting->version)
                      : "upgrade Kubernetes first",
              Exit::usage);
}

/// A move that was interrupted is waited for again.
bool has_reached(const RunningNetwork& running, const NetworkRelease& release) {
  return running.version == version_of_release(release) &&
         !(running.is_rolling_out && running.space == release.space);
}

void require_possible_move(const RunningNetwork& running, const NetworkRelease& release) {
  const auto leave =
      fmt::format("write `{}` without a release to leave it as it is", release.network);
  if (running.space != release.space)
    throw Error(fmt::format("the cluster's {} runs in the namespace {}, so it was installed from "
                            "other manifests than those that {}:{} stands for",
                            release.title, running.space, release.network, release.version),
                "name the new release of those manifests by its URL, or " + leave, Exit::usage);
  if (running.version && *running.version > version_of_release(release))
    throw Error(fmt::format("the cluster already runs {} {}, which is newer than {}", release.title,
                            running.version->text(), release.version),
                leave, Exit::usage);
  const Version without_admin_policies{3, 32, 0};
  if (!running.admin_policies.empty() && running.version < without_admin_policies &&
      version_of_release(release) >= without_admin_policies)
    throw Error(fmt::format("Calico {} no longer enforces {}, so what they deny would be allowed",
                            release.version, join(running.admin_policies, ", ")),
                "rewrite them as ClusterNetworkPolicies, as Calico's release notes say, and delete "
                "them; or " +
                    leave,
                Exit::usage);
}

}  // namespace

bool lacks_x86_64_v2(std::string_view cpuinfo) {
  for (const auto& line : split(cpuinfo, '\n'))
    if (line.starts_with("flags"))  // arm64 has "Features"
      return std::ranges::any_of(std::array{"sse4_2", "ssse3", "popcnt"}, [&](const char* flag) {
        return std::ranges::count(split(line, ' '), flag) == 0;
      });
  return false;
}

void refuse_old_processor(const std::optional<Version>& calico) {
  if (calico < Version{3, 31, 0}) return;
  throw Error("Calico " + calico->text() + " needs a processor of the level x86-64-v2, and would " +
                  "crash on this machine's",
              "in the hypervisor, set the CPU type to `host` or x86-64-v2-AES, and restart the "
              "machine; or, for a new cluster, choose calico:v3.30.7",
              Exit::preflight);
}

void require_known_release(const PodNetworkChoice& choice) {
  if (choice.release.empty() || pinned_release(choice)) return;
  std::vector<std::string> known;
  for (const auto& release : releases_of(choice.named)) known.emplace_back(release.version);
  throw Error(
      fmt::format("kcluster does not know the release \"{}\" of {}", choice.release, choice.named),
      "use one of " + join(known, ", ") + ", or name its manifests by their URLs", Exit::usage);
}

void choose_release(PodNetwork& network, const std::optional<RunningNetwork>& running,
                    unsigned minor) {
  const auto& choice = network.choice;
  require_known_release(choice);
  const auto* release = pinned_release(choice);
  if (running && running->network != choice.named)
    throw Error(fmt::format("the cluster's pod network is {}, and kcluster does not replace it "
                            "with {}",
                            running->network, choice.named),
                "choose the pod network `none` to leave it as it is, or remove it first",
                Exit::usage);
  if (running && (!release || has_reached(*running, *release))) return;
  if (running) require_possible_move(*running, *release);
  if (!release) release = fitting_release(choice.named, minor);
  if (!release) release = &releases_of(choice.named).front();
  require_new_enough_cluster(*release, minor);
  network.release = release;
  if (!running) return;
  network.interface_args = running->interface_args;
  const bool is_known = running->version && running->version != version_of_release(*release);
  network.moves_from = is_known ? running->version->text() : "its earlier release";
}

std::vector<ManifestSource> release_sources(const PodNetwork& network) {
  const auto& release = *network.release;
  const auto files = network.moves_from.empty()
                         ? std::vector{release.programs, release.settings}
                         : std::vector{release.definitions, release.programs};
  std::vector<ManifestSource> sources;
  for (const auto& file : files)
    if (!file.name.empty()) sources.push_back({release.url_of(file), std::string(file.sha256)});
  return sources;
}

std::string release_receipt(const NetworkRelease& release) {
  auto receipt = fmt::format("sha256:{}", release.programs.sha256);
  if (!release.settings.name.empty()) receipt += fmt::format(",sha256:{}", release.settings.sha256);
  return receipt;
}

bool is_receipt_of(const PodNetworkChoice& choice, const std::string& receipt) {
  return std::ranges::any_of(releases_of(choice.named), [&](const NetworkRelease& release) {
    return (choice.release.empty() || &release == pinned_release(choice)) &&
           receipt == release_receipt(release);
  });
}

}  // namespace kcluster
