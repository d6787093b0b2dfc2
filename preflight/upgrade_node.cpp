#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "kubernetes/paths.h"
#include "kubernetes/traits.h"
#include "plan/versions/corefile_migration.h"
#include "preflight/cgroups.h"
#include "preflight/checks.h"

// What this node says before an upgrade.
namespace kcluster {
namespace {

constexpr std::uint64_t kImageBytes = 1'000'000'000;  // a control plane's images, unpacked
constexpr double kGb = 1e9;
constexpr std::chrono::days kSoon{30};

bool renewed(const SeenCertificate& certificate, const UpgradeNeeds& needs) {
  return !certificate.authority && needs.certificates_renewed;
}

Findings judge_expiry(const SeenCertificate& each, const UpgradeNeeds& needs, Time now) {
  const auto name = "CertificateExpiry";
  if (each.file == paths::kubelet_conf) return {};  // check_kubelet_restart() judges it
  const auto day = std::chrono::floor<std::chrono::seconds>(now);
  if (each.expires <= day)
    return {renewed(each, needs)
                ? warning(name, each.file + " has expired", "the upgrade renews it")
                : error(name, each.file + " has expired", "renew it before the upgrade")};
  if (each.authority && each.expires - day < kSoon)
    return {warning(name,
                    fmt::format("the CA {} expires in {} days", each.file,
                                (each.expires - day) / std::chrono::days(1)),
                    "replace it soon: everything it signed becomes invalid with it")};
  return {};
}

std::vector<std::string> missing_images(const UpgradeNeeds& needs) {
  std::vector<std::string> out;
  if (!needs.seen.images) return out;
  const auto& here = *needs.seen.images;
  for (const auto& image : needs.images)
    if (std::find(here.begin(), here.end(), image) == here.end()) out.push_back(image);
  return out;
}

/// Blanks and comments say nothing.
std::vector<std::string> meaning(const std::string& corefile) {
  std::vector<std::string> out;
  for (const auto& line : split(corefile, '\n')) {
    const auto words = std::string(trim(line.substr(0, line.find('#'))));
    if (!words.empty()) out.push_back(words);
  }
  return out;
}

CorefileMigration corefile_migration(const UpgradeNeeds& needs) {
  const auto& seen = needs.seen;
  const auto to = seen.configuration ? target_coredns(*seen.configuration, needs.target) : "";
  if (!seen.corefile || seen.versions.coredns.empty() || to.empty()) return {};
  return migrate_corefile(*seen.corefile, {seen.versions.coredns, needs.usual_corefile},
                          {to, needs.usual_corefile});
}

}  // namespace

Findings check_manifests(const CheckPlan& plan, const ReadPorts&) {
  const auto& missing = plan.upgrade.seen.missing_manifests;
  if (missing.empty()) return {};
  return {error(
      "StaticPodManifest", "there is no " + join(missing, ", "),
      "run the command on a control plane; `kcluster init phase control-plane` creates them")};
}

Findings check_kubelet_cgroups(const CheckPlan& plan, const ReadPorts& look) {
  const auto& version = plan.upgrade.final_version;
  const auto mount = find_cgroups(look.files);
  if (!version || !does(version->text(), Trait::cgroup_v1_refused) || !mount ||
      mount->version != CgroupMount::Version::v1 || cgroup_v1_allowed(plan, look.files))
    return {};
  return {error("CgroupV1",
                "this machine uses cgroup v1, which the kubelet " + version->text() + " refuses",
                "boot it with the kernel parameter `systemd.unified_cgroup_hierarchy=1`, or set "
                "failCgroupV1: false in the KubeletConfiguration")};
}

Findings check_certificates(const CheckPlan& plan, const ReadPorts& look) {
  Findings out;
  for (const auto& each : plan.upgrade.seen.certificates)
    for (auto& finding : judge_expiry(each, plan.upgrade, look.clock.now()))
      out.push_back(std::move(finding));
  return out;
}

Findings check_upgrade_room(const CheckPlan& plan, const ReadPorts& look) {
  Findings out;
  const auto judge = [&](const char* path, const char* what, std::uint64_t need) {
    const auto free = look.files.space(path).free;
    if (free >= need) return;
    out.push_back(error(
        "Disk",
        fmt::format("{:.2f} GB are free for {} in {}; {:.2f} GB are needed", double(free) / kGb,
                    what, path, double(need) / kGb),
        fmt::format("free some disk space; `du -xhd1 {} | sort -h` shows what uses it", path)));
  };
  judge("/var/lib", "a snapshot of etcd and copies of files", plan.upgrade.room);
  if (!missing_images(plan.upgrade).empty())
    judge("/var/lib", "the target's images", plan.upgrade.room + kImageBytes);
  return out;
}

Findings check_corefile(const CheckPlan& plan, const ReadPorts&) {
  using Way = CorefileMigration::Way;
  constexpr const char* kName = "CoreDNSMigration";
  const auto [way, text, changes, why] = corefile_migration(plan.upgrade);
  const auto& seen = plan.upgrade.seen.corefile;
  const auto& usual = plan.upgrade.usual_corefile;
  if (way == Way::migrated)
    return {warning(kName, "the Corefile is migrated: " + join(changes, "; "),
                    "the previous one is kept in the ConfigMap coredns as Corefile-backup")};
  if (way == Way::usual || !seen || usual.empty() || meaning(*seen) == meaning(usual)) return {};
  const std::string doubt = why.empty() ? "" : ", it is not known whether this works: " + why;
  return {warning(kName, "the Corefile was changed by hand; it is kept" + doubt,
                  "compare it with the release notes of the new CoreDNS version: `kubectl -n "
                  "kube-system get configmap coredns -o yaml`")};
}

Findings check_images_at_hand(const CheckPlan& plan, const ReadPorts&) {
  const auto missing = missing_images(plan.upgrade);
  if (missing.empty()) return {};
  const auto what = "not on this node: " + join(missing, ", ");
  if (plan.upgrade.images_pulled)
    return {warning(
        "ImagePull", what,
        "they are pulled first; to do that now: `kcluster config images pull` or `bundle load`")};
  return {error("ImagePull", what, "load them, or allow the node to pull them")};
}

}  // namespace kcluster
