#include "status/findings/etcd_space.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "base/size_text.h"
#include "kube/pod_command.h"
#include "status/health_probes.h"

namespace kcluster {
namespace {

using Severity = HealthFinding::Severity;

constexpr std::int64_t kMebibyte = 1 << 20;
constexpr std::int64_t kLeastUnused = 100 * kMebibyte;
constexpr std::int64_t kLargestUnnoticed = 100 * kMebibyte;  // in use; docs/monitoring.md
constexpr std::int64_t kCriticalPercent = 80;

const EtcdStatus* largest_member(const EtcdHealth& etcd) {
  const EtcdStatus* largest = nullptr;
  for (const auto& each : etcd.members)
    if (each.status && (largest == nullptr || each.status->db_size > largest->db_size))
      largest = &*each.status;
  return largest;
}

bool is_fragmented(const EtcdStatus& member) {
  const auto unused = member.db_size - member.db_in_use;
  const auto quota = member.db_quota > 0 ? member.db_quota : kDefaultEtcdQuota;
  return member.db_in_use > 0 && unused >= member.db_in_use &&
         unused >= std::min(kLeastUnused, quota / 4);
}

bool is_critical(std::int64_t bytes, std::int64_t quota) {
  return quota > 0 && bytes * 100 >= quota * kCriticalPercent;
}

Remedy defragmentation() {
  return {"free it; each member pauses for a moment", "kcluster etcd defrag", "", "etcd defrag"};
}

Remedy larger_quota(std::int64_t quota) {
  return {
      "delete what fills it, or raise the quota (with a Machines file, in etcd.local.extraArgs)",
      fmt::format("kcluster reconfigure apply --set etcd.local.extraArgs.quota-backend-bytes={}",
                  2 * quota)};
}

}  // namespace

void add_quota_of_manifest(EtcdHealth& etcd, const Files& files) {
  const auto command = attempt([&] { return component_command("etcd", files); });
  if (!command || command->empty()) return;
  const auto text = flag_value(*command, "quota-backend-bytes").value_or("");
  std::int64_t quota = 0;
  std::from_chars(text.data(), text.data() + text.size(), quota);
  for (auto& each : etcd.members)
    if (auto& status = each.status.value; status && status->db_quota == 0)
      status->db_quota = quota > 0 ? quota : kDefaultEtcdQuota;
}

std::optional<Fill> etcd_fill(const EtcdHealth& etcd) {
  const auto* member = largest_member(etcd);
  if (member == nullptr || member->db_quota <= 0) return std::nullopt;
  return Fill{member->db_in_use, member->db_quota};
}

bool may_defragment_unnoticed(const EtcdHealth& etcd) {
  const auto is_ready = [&](const MemberHealth& each) {
    return each.status && each.alarms.empty() && quorum_fault(each, etcd.alarms_fault).empty() &&
           each.status->db_in_use <= kLargestUnnoticed;
  };
  return std::ranges::all_of(etcd.members, is_ready) &&
         std::ranges::any_of(etcd.members,
                             [](const MemberHealth& each) { return is_fragmented(*each.status); });
}

HealthFindings etcd_space_findings(const ClusterStatus& status, Time now) {
  const auto* member = status.etcd ? largest_member(*status.etcd) : nullptr;
  if (member == nullptr) return {};
  const auto size = member->db_size, used = member->db_in_use, quota = member->db_quota;
  const auto growth =
      quota > 0 ? forecast(status.fill_history, "etcd", {used, quota}, now) : std::nullopt;
  if (growth || is_critical(size, quota)) {
    auto what =
        fmt::format("etcd has {} of its quota of {} ({} in use), at which it refuses writes",
                    size_text(size), size_text(quota), size_text(used));
    if (growth)
      what += fmt::format("; at {} a day, that is {}", size_text(growth->bytes_per_day),
                          due_text(growth->full, now));
    const bool is_soon =
        is_critical(size, quota) || severity_by(growth->full, now) == Severity::problem;
    return {{is_soon ? Severity::problem : Severity::warning, "etcd-quota", "", "", what,
             growth || used > quota / 2 ? larger_quota(quota) : defragmentation(),
             growth ? std::optional(growth->full) : std::nullopt}};
  }
  if (!is_fragmented(*member) || (status.has_monitor && may_defragment_unnoticed(*status.etcd)))
    return {};
  return {{Severity::warning, "etcd-fragmented", "", "",
           fmt::format("{} of etcd's {} are unused", size_text(size - used), size_text(size)),
           defragmentation()}};
}

}  // namespace kcluster
