#include "phases/backup/restore_gaps.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/text.h"
#include "kubernetes/paths.h"
#include "phases/backup/replacement/plan.h"

namespace kcluster {
namespace {

using Words = std::vector<std::string>;

Words gaps_of(const ArchivedNode& archived, Time now,
              const std::function<void(const Replacement&, Words&)>& compare) {
  const auto& config = archived.configuration();
  const NewMachine same{config.init.node.name, config.init.local_api.advertise_address};
  const MemoryFiles blank;
  const auto plan = attempt([&] { return plan_replacement(archived, same, blank, now); });
  if (!plan) return {"the backup cannot be restored onto a new machine: " + plan.why};
  auto gaps = plan->gaps;
  compare(*plan, gaps);
  if (!plan->can_move)
    gaps.push_back(fmt::format(
        "the backup lacks the key of a CA, so a new machine needs the name {} and the address {}, "
        "or new certificates from that CA",
        same.name, same.address));
  if (const auto& etcd = config.cluster.external_etcd)
    gaps.push_back(fmt::format(
        "etcd at {} is external: a restore brings back the control plane, but etcd's data only "
        "come back with `etcdutl snapshot restore`",
        join(etcd->endpoints, ", ")));
  return gaps;
}

}  // namespace

Words restore_gaps(const ArchivedNode& archived, Time now) {
  return gaps_of(archived, now, [](const Replacement&, Words&) {});
}

BackupSeen observe_and_try_backup(const Files& files, const std::string& configuration, Time now) {
  auto seen = observe_backup(files);
  if (!files.look(paths::admin_conf) && seen.kubernetes_version.empty())
    return {};  // This machine only reaches etcd, and is no control plane.
  const auto compare = [&](const Replacement& plan, Words& gaps) {
    for (const auto& [path, role] : seen.roles)
      if ((role == FileRole::cluster || role == FileRole::static_pod ||
           role == FileRole::kubelet) &&
          plan.result->read(path) != files.read(path) && !plan.explained.contains(path) &&
          !plan.explained.contains(files.resolved(path)))
        gaps.push_back(path.string() + " would not come back as it is");
  };
  const auto gaps = attempt([&] { return gaps_of({seen, files, configuration}, now, compare); });
  std::ranges::copy(gaps.value.value_or(Words{"its restore could not be planned: " + gaps.why}),
                    std::back_inserter(seen.warnings));
  return seen;
}

}  // namespace kcluster
