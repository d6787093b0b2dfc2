#pragma once
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "plan/versions/seen.h"
#include "plan/versions/versions.h"

namespace kcluster {

/// All that the checks before an upgrade compare the cluster with, decided beforehand.
struct UpgradeNeeds {
  SeenUpgrade seen;
  Version target;
  std::vector<VersionFault> faults;  ///< of the target; --force makes warnings of the forcible ones
  bool forced = false;
  bool certificates_renewed = true;
  EtcdUpgrade etcd = EtcdUpgrade::wanted;
  std::string usual_corefile;       ///< as it was written unless somebody changed it; "": unknown
  std::vector<std::string> images;  ///< that the target needs on this node
  bool images_pulled = true;        ///< the upgrade may fetch what is not at hand
  std::uint64_t room = 0;           ///< bytes that a snapshot of etcd and copies of files take
  std::optional<Version> final_version = {};  ///< that later upgrades will end at

  /// What this version removes is in the way already.
  Version last() const { return std::max(target, final_version.value_or(target)); }
};

/// What of an upgrade the user decides.
struct UpgradeChoices {
  AllowedPreReleases allowed;
  EtcdUpgrade etcd = EtcdUpgrade::wanted;
  bool forced = false, certificates_renewed = true, images_pulled = true;
  std::optional<Version> final_version = {};
  bool manual_changes_kept = true;
};

/// Pure. The configuration is the cluster's own; an external etcd is left out of it all.
UpgradeNeeds plan_upgrade_needs(SeenUpgrade seen, const Version& target,
                                const UpgradeChoices& choices, std::string usual_corefile);

}  // namespace kcluster
