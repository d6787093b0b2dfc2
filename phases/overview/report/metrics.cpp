#include "phases/overview/report/metrics.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "etcd/etcd.h"
#include "etcd/health.h"
#include "report/etcd.h"
#include "report/printable.h"
#include "status/findings/maintenance.h"
#include "status/verdict.h"

namespace kcluster {
namespace {

std::string label(const char* name, const std::string& value) {
  std::string escaped;
  for (const char c : printable(value))
    escaped += c == '\n' ? "\\n" : c == '"' || c == '\\' ? std::string{'\\', c} : std::string{c};
  return fmt::format("{}=\"{}\"", name, escaped);
}

std::int64_t seconds_of(Time time) {
  return std::chrono::floor<Seconds>(time.time_since_epoch()).count();
}

/// The samples of one metric have to stand together, and none may stand twice.
class Gauges {
 public:
  void set(const std::string& name, const char* help, std::int64_t value,
           const std::string& labels = {}) {
    auto& gauge = gauges_["kcluster_" + name];
    gauge.help = help;
    gauge.samples[labels.empty() ? "" : "{" + labels + "}"] = value;
  }

  void flag(const std::string& name, const char* help, bool value, const std::string& labels = {}) {
    set(name, help, value ? 1 : 0, labels);
  }

  std::string text() const {
    std::string lines;
    for (const auto& [name, gauge] : gauges_) {
      lines += fmt::format("# HELP {0} {1}\n# TYPE {0} gauge\n", name, gauge.help);
      for (const auto& [labels, value] : gauge.samples)
        lines += fmt::format("{}{} {}\n", name, labels, value);
    }
    return lines;
  }

 private:
  struct Gauge {
    const char* help = "";
    std::map<std::string, std::int64_t> samples;
  };
  std::map<std::string, Gauge> gauges_;
};

void add_etcd(const EtcdHealth& etcd, Gauges& gauges) {
  gauges.set("etcd_tolerated_failures",
             "Voting members that may still fail; negative without a quorum.",
             etcd.quorum().margin());
  for (const auto& each : etcd.members) {
    const auto member = label("member", member_label(each.member));
    gauges.flag("etcd_member_up", "Whether the etcd member responds.", bool(each.status), member);
    for (const auto kind : {EtcdAlarm::Kind::no_space, EtcdAlarm::Kind::corrupt})
      if (etcd.alarms_fault.empty())
        gauges.flag("etcd_alarm", "Whether the etcd member has raised the alarm.",
                    std::ranges::count(each.alarms, kind) > 0,
                    member + "," + label("alarm", alarm_text(kind)));
    if (!each.status) continue;
    gauges.set("etcd_database_bytes", "Size of the database file.", each.status->db_size, member);
    gauges.set("etcd_database_in_use_bytes",
               "Part of the database file that a defragmentation keeps.", each.status->db_in_use,
               member);
    gauges.set("etcd_quota_bytes", "Size at which etcd accepts no more writes.",
               each.status->db_quota > 0 ? each.status->db_quota : kDefaultEtcdQuota, member);
  }
}

void add_backups(const ClusterStatus& status, const NodeUpkeep& upkeep, Gauges& gauges) {
  const auto add = [&](const std::string& name, const char* help,
                       const std::optional<LastBackup>& last) {
    if (last) gauges.set("last_" + name + "_timestamp_seconds", help, seconds_of(last->taken));
  };
  add("backup", "When the last verified backup was taken.", status.backup);
  add("upload", "When the last backup that was read back from a bucket was taken.", upkeep.upload);
  add("drill", "When a backup last passed a drill.", upkeep.drill);
  gauges.flag("backup_timer_failing",
              "Whether the backup timer's last run failed, or it missed two.",
              std::ranges::count(status.findings, "backup-failing", &HealthFinding::name) > 0);
}

void add_findings(const HealthFindings& findings, Gauges& gauges) {
  for (const auto& each : findings) {
    const auto labels = fmt::format("{},{},{},{}", label("name", each.name),
                                    label("subject", each.subject), label("about_node", each.node),
                                    label("severity", severity_name(each.severity)));
    gauges.flag("finding", "Something that is wrong, or will stop.", true, labels);
    if (each.due)
      gauges.set("finding_due_timestamp_seconds", "When something stops because of the finding.",
                 seconds_of(*each.due), labels);
  }
}

}  // namespace

std::string metrics_text(const ClusterStatus& status, const NodeUpkeep& upkeep, Time now) {
  Gauges gauges;
  gauges.set("status_timestamp_seconds", "When these metrics were taken.", seconds_of(now));
  const auto health = judge(status, now).health;
  for (const auto each : {ClusterHealth::healthy, ClusterHealth::unknown, ClusterHealth::degraded,
                          ClusterHealth::down})
    gauges.flag("cluster_health",
                "The cluster's health, as kcluster status judges it from this node.",
                each == health, label("state", health_name(each)));
  for (const auto& each : status.certificates)
    gauges.set("certificate_expiration_timestamp_seconds", "When the certificate expires.",
               seconds_of(each.expires), label("file", each.file));
  if (status.etcd) add_etcd(*status.etcd, gauges);
  add_backups(status, upkeep, gauges);
  add_findings(lasting_findings(status, now), gauges);
  gauges.flag("command_unfinished",
              "Whether a command that changes this node is running or was interrupted.",
              upkeep.unfinished_command);
  gauges.flag("reboot_required", "Whether an installed update needs a reboot.",
              upkeep.reboot_required);
  return gauges.text();
}

}  // namespace kcluster
