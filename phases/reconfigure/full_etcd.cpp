#include "phases/reconfigure/full_etcd.h"

#include <fmt/format.h>

#include <charconv>

#include "base/attempt.h"
#include "base/error.h"
#include "base/yaml.h"
#include "kube/pod_command.h"
#include "manifest/static_pod.h"

namespace kcluster {
namespace {

std::vector<EtcdAlarm> space_alarms(const Etcd& etcd) {
  auto alarms = attempt([&] { return etcd.alarms(); }).value.value_or(std::vector<EtcdAlarm>{});
  std::erase_if(alarms, [](const auto& alarm) { return alarm.kind != EtcdAlarm::Kind::no_space; });
  return alarms;
}

std::int64_t quota_in(const FileState& manifest) {
  const auto pod = first_mapping(manifest.content->reveal(), "etcd.yaml").value_or(Json());
  const auto command = pod_command(pod, "etcd").value_or(std::vector<std::string>{});
  const auto text = flag_value(command, "quota-backend-bytes").value_or("");
  std::int64_t quota = 0;
  std::from_chars(text.data(), text.data() + text.size(), quota);
  return quota > 0 ? quota : kDefaultEtcdQuota;
}

std::int64_t database_size(const Etcd& etcd) {
  return etcd.status(etcd.endpoints().front()).db_size;
}

bool is_only_member(const Etcd& etcd) {
  return etcd.members(Etcd::Reading::serializable).size() == 1;
}

bool makes_room(const NodeChange& change, const Etcd& etcd) {
  for (const auto& file : change.files)
    if (file.path == manifest_path("etcd"))
      return quota_in(file.after) > std::max(quota_in(file.before), database_size(etcd)) &&
             is_only_member(etcd);
  return false;
}

}  // namespace

void refuse_while_full(const NodeChange& change, const Etcd& etcd) {
  if (change.objects.empty() || change.undoing || space_alarms(etcd).empty()) return;
  if (makes_room(change, etcd)) return;
  const auto quota = std::max(2 * database_size(etcd), kDefaultEtcdQuota);
  const auto raise =
      is_only_member(etcd)
          ? fmt::format(
                "`kcluster reconfigure apply --set etcd.local.extraArgs.quota-backend-bytes={}`",
                quota)
          : fmt::format(
                "set --quota-backend-bytes={} in {} on one control plane after the other, then "
                "`kcluster etcd alarm disarm && kcluster reconfigure adopt`",
                quota, manifest_path("etcd"));
  throw Error(
      "etcd has raised the alarm NOSPACE, so the new settings cannot be stored; nothing was "
      "changed",
      "free space with `kcluster etcd defrag && kcluster etcd alarm disarm`, or raise the quota: " +
          raise);
}

void disarm_after_new_quota(const NodeChange& change, Etcd& etcd, const Tell& sink) {
  if (!change.writes(manifest_path("etcd"))) return;
  const auto alarms = space_alarms(etcd);
  if (alarms.empty() || !makes_room(change, etcd)) return;
  for (const auto& alarm : alarms) etcd.disarm(alarm);
  tell(sink, {Event::Kind::notice, "etcd", "disarmed the alarm NOSPACE: the new quota has room"});
}

}  // namespace kcluster
