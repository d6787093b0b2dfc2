#include "phases/upgrade/rollback_data.h"

#include "base/error.h"
#include "node/advance.h"
#include "node/reach.h"

namespace kcluster {
namespace {

RestoreOptions options_of(const BegunUpgrade& begun) {
  if (begun.backup.empty())
    throw Error("the upgrade ended before it saved any data",
                "run it without --restore-data to roll back everything else", Exit::usage);
  RestoreOptions options;
  options.backup.file = begun.backup;
  options.backup.read_key = [](const std::string& name, auto, Runner&) -> SealSource {
    throw Error(name + " was encrypted after the upgrade",
                "roll back without --restore-data, then: kcluster etcd restore " + name,
                Exit::usage);
  };
  return options;
}

LostWrites look_at_loss(const BegunUpgrade& begun, const FileBytes& snapshot,
                        const SnapshotReport& seen, const Ports& ports) {
  const auto access = etcd_access_of(begun.saved.seen.etcd, ports.files);
  return access ? lost_writes(snapshot, seen, read_live_data(*ports.etcd(*access))) : LostWrites{};
}

}  // namespace

RollbackData::RollbackData(const BegunUpgrade& begun, Runner& runner)
    : runner_(runner),
      options_(options_of(begun)),
      pace_(told_advance("verify", runner.ports().tell, runner.stop())),
      backup_(options_.backup, runner, pace_),
      source_(backup_.source(pace_)) {
  settle_restore(options_, backup_, source_, runner.ports());  // refuses before anything is done
  const auto seen = examine_for_restore(source_, backup_.name(), runner.ports().files);
  lost_ = look_at_loss(begun, backup_.snapshot(), seen, runner.ports());
}

void RollbackData::restore() {
  restore_settled(settle_restore(options_, backup_, source_, runner_.ports()), runner_);
}

}  // namespace kcluster
