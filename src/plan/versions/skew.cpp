#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "base/text.h"
#include "kubernetes/traits.h"
#include "plan/versions/etcd_step.h"
#include "plan/versions/versions.h"

namespace kcluster {
namespace {

using Kind = VersionFault::Kind;
using Faults = std::vector<VersionFault>;

constexpr const char* kSkew = "VersionSkew";
constexpr const char* kKubeletSkew = "KubeletVersionSkew";
constexpr const char* kEtcdSkew = "EtcdVersionSkew";

VersionFault fault(Kind kind, const char* name, std::string what, std::string remedy) {
  return {kind, {Finding::Weight::error, name, "", std::move(what), std::move(remedy)}};
}

/// Those of the list that are versions, with their nodes.
struct Placed {
  std::string node;
  Version version;
};
std::vector<Placed> placed(const std::vector<NodeVersion>& list) {
  std::vector<Placed> out;
  for (const auto& each : list)
    if (const auto version = tag_version(each.version)) out.push_back({each.node, *version});
  return out;
}

bool older(const Placed& a, const Placed& b) { return a.version < b.version; }

std::string named(const std::vector<Placed>& list) {
  std::vector<std::string> words;
  for (const auto& each : list) words.push_back(each.node + " " + each.version.text());
  return join(words, ", ");
}

template <class Is>
std::vector<Placed> those(const std::vector<NodeVersion>& list, const Is& is) {
  auto all = placed(list);
  all.erase(std::remove_if(all.begin(), all.end(), [&](const auto& each) { return !is(each); }),
            all.end());
  return all;
}

// A pre-release may jump with --force, as kubeadm has it: nobody tests these paths.
Kind strictness(const Version& target) { return target.pre.empty() ? Kind::final : Kind::forcible; }

void judge_known(const Version& target, Faults& out) {
  if (find_minor(target)) return;
  const auto minors = known_minors();
  out.push_back(fault(
      strictness(target), kSkew,
      fmt::format("this kcluster does not support Kubernetes v{}.{}", target.major, target.minor),
      fmt::format("choose a version from v1.{} to v1.{}, or another version of kcluster",
                  minors.front().minor, minors.back().minor)));
}

void judge_servers(const std::vector<Placed>& servers, const Version& target, Faults& out) {
  const auto oldest = *std::min_element(servers.begin(), servers.end(), older);
  const auto newest = *std::max_element(servers.begin(), servers.end(), older);
  if (target < newest.version)
    out.push_back(fault(Kind::final, kSkew,
                        fmt::format("{} is older than the running version {}", target.text(),
                                    newest.version.text()),
                        "to undo an upgrade: `kcluster upgrade rollback`"));
  if (target.minor > oldest.version.minor + 1)
    out.push_back(fault(strictness(target), kSkew,
                        fmt::format("{} skips a minor version: the API server of {} runs {}",
                                    target.text(), oldest.node, oldest.version.text()),
                        fmt::format("upgrade to v1.{} first", oldest.version.minor + 1)));
  if (newest.version.minor > oldest.version.minor + 1)
    out.push_back(
        fault(Kind::forcible, kSkew,
              fmt::format("API servers are more than one minor version apart: {}", named(servers)),
              "finish the earlier upgrade on the older nodes first"));
}

void judge_pre_release(const Version& target, AllowedPreReleases allowed, Faults& out) {
  if (allows(allowed, target)) return;
  if (const auto release = release_in_package(target))
    return out.push_back(fault(Kind::forcible, kSkew,
                               target.text() + " looks like the version of a package",
                               "use " + *release + "; if your own images have that tag, add --allow-experimental-upgrades"));
  const bool candidate = target.pre.starts_with("rc");
  out.push_back(fault(Kind::forcible, kSkew, fmt::format("{} is a pre-release", target.text()),
                      candidate ? "allow it with --allow-release-candidate-upgrades"
                                : "allow it with --allow-experimental-upgrades"));
}

void judge_kubelets(const std::vector<NodeVersion>& kubelets, const Version& target,
                    const Version& last, Faults& out) {
  const auto old = those(kubelets, [&](const Placed& each) {
    return target.minor > each.version.minor + kKubeletLag;
  });
  if (!old.empty())
    out.push_back(
        fault(Kind::forcible, kKubeletSkew,
              fmt::format("kubelets would be more than {} minor versions older than {}: {}",
                          kKubeletLag, target.text(), named(old)),
              "upgrade these nodes first: `kcluster upgrade node`"));
  const auto newer =
      those(kubelets, [&](const Placed& each) { return each.version.minor > last.minor; });
  if (!newer.empty())
    out.push_back(fault(Kind::forcible, kKubeletSkew,
                        fmt::format("kubelets are newer than {}: {}", last.text(), named(newer)),
                        "install the kubelet of the control plane's version on them"));
}

/// Components that serve the API server may not be newer than the oldest of them afterwards.
void judge_followers(const char* name, const std::vector<NodeVersion>& list, const Version& target,
                     Faults& out) {
  const auto newer =
      those(list, [&](const Placed& each) { return each.version.minor > target.minor; });
  if (!newer.empty())
    out.push_back(fault(Kind::forcible, kSkew,
                        fmt::format("{} is newer than {}: {}", name, target.text(), named(newer)),
                        "upgrade to their version instead"));
}

/// A member's version where it answers, else its image's.
std::vector<Placed> running_etcd(const SeenVersions& seen,
                                 const std::vector<SeenEtcdMember>& members) {
  std::vector<NodeVersion> asked;
  for (const auto& member : members)
    if (!member.version.empty()) asked.push_back({member.name, member.version});
  return placed(asked.empty() ? seen.etcd : asked);
}

/// Only before the first member has gone up: afterwards the way is forward.
void judge_etcd_floor(const std::vector<Placed>& members, const Version& target,
                      const std::string& running_tag, Faults& out) {
  std::vector<Version> versions;
  for (const auto& each : members) versions.push_back(each.version);
  const auto least = etcd_floor(versions, target);
  const auto oldest = *std::min_element(members.begin(), members.end(), older);
  if (!least || oldest.version >= *least) return;
  out.push_back(fault(
      Kind::forcible, kEtcdSkew,
      fmt::format("etcd 3.{} needs every member at {} or newer first: {} runs {}", target.minor,
                  least->text().substr(1), oldest.node, oldest.version.text().substr(1)),
      fmt::format("run `kcluster reconfigure node --etcd-image-tag {}` on each control plane, one "
                  "at a time; or keep etcd as it is with --etcd-upgrade=false",
                  etcd_tag(*least, running_tag))));
}

}  // namespace

bool allows(AllowedPreReleases allowed, const Version& target) {
  const bool candidate = target.pre.starts_with("rc");
  return target.pre.empty() || allowed.all || (candidate && allowed.release_candidates);
}

std::vector<VersionFault> version_faults(const SeenVersions& seen, const Version& target,
                                         AllowedPreReleases allowed,
                                         const std::optional<Version>& final_version) {
  Faults out;
  judge_known(target, out);
  const auto servers = placed(seen.apiservers);
  if (servers.empty())
    out.push_back(fault(Kind::final, kSkew, "the API servers' versions are unknown",
                        "check the control plane: kcluster status"));
  else
    judge_servers(servers, target, out);
  judge_pre_release(target, allowed, out);
  judge_kubelets(seen.kubelets, target, std::max(target, final_version.value_or(target)), out);
  judge_followers("kube-controller-manager", seen.controller_managers, target, out);
  judge_followers("kube-scheduler", seen.schedulers, target, out);
  return out;
}

std::vector<VersionFault> etcd_faults(const SeenVersions& seen,
                                      const std::vector<SeenEtcdMember>& members,
                                      const std::string& tag) {
  Faults out;
  const auto target = tag_version(tag);
  const auto running = running_etcd(seen, members);
  if (!target || running.empty()) return out;
  const auto oldest = *std::min_element(running.begin(), running.end(), older);
  const auto newest = *std::max_element(running.begin(), running.end(), older);
  if (target->major == oldest.version.major && target->minor > oldest.version.minor + 1)
    out.push_back(fault(Kind::final, kEtcdSkew,
                        fmt::format("etcd {} skips a minor version: {} runs {}", tag, oldest.node,
                                    oldest.version.text().substr(1)),
                        fmt::format("upgrade to etcd {}.{} first, with etcd.local.imageTag",
                                    oldest.version.major, oldest.version.minor + 1)));
  if (std::pair(target->major, target->minor) <
      std::pair(newest.version.major, newest.version.minor))
    out.push_back(
        fault(Kind::final, kEtcdSkew,
              fmt::format("etcd {} is a minor version older than {}, which {} runs", tag,
                          newest.version.text().substr(1), newest.node),
              "set etcd.local.imageTag to the version that runs, or --etcd-upgrade=false"));
  judge_etcd_floor(running, *target, running_etcd_tag(seen), out);
  return out;
}

}  // namespace kcluster
