#include "manifest/units.h"

#include "base/error.h"
#include "kubernetes/paths.h"
#include "manifest/template.h"

namespace kcluster {
namespace {

/// Quoted, with what systemd would expand or unescape doubled (systemd.service(5)).
std::string unit_word(const std::string& word) {
  std::string out = "\"";
  for (const char c : word) {
    if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f)
      throw Error("a systemd unit cannot hold control characters", "choose another name",
                  Exit::usage);
    if (c == '%' || c == '$') out += c;
    if (c == '"' || c == '\\') out += '\\';
    out += c;
  }
  return out + "\"";
}

std::string service(std::string_view name, const std::vector<std::string>& command) {
  std::string line;
  for (const auto& word : command) line += (line.empty() ? "" : " ") + unit_word(word);
  return fill_plain(name, {{"command", line}});
}

/// The schedule is the user's text: it must not be able to say more than a time.
std::string timer(std::string_view name, const std::string& schedule) {
  if (schedule.empty() || schedule.find_first_of("\n\r\\%") != schedule.npos)
    throw Error("invalid systemd schedule", "see systemd.time(7), CALENDAR EVENTS", Exit::usage);
  return fill_plain(name, {{"schedule", schedule}});
}

}  // namespace

std::string approval_service(const std::vector<std::string>& command) {
  return service("approve-serving.service", command);
}

std::string approval_timer(const std::string& schedule) {
  return timer("approve-serving.timer", schedule);
}

std::string volume_expiry_service(const std::vector<std::string>& command) {
  return service("expire-volumes.service", command);
}

std::string volume_expiry_timer(const std::string& schedule) {
  return timer("expire-volumes.timer", schedule);
}

std::string backup_service(const std::vector<std::string>& command) {
  return service("etcd-backup.service", command);
}

std::string backup_timer(const std::string& schedule) {
  return timer("etcd-backup.timer", schedule);
}

std::string changes_service(const std::vector<std::string>& command) {
  return service("etcd-changes.service", command);
}

std::string changes_timer() { return timer("etcd-changes.timer", "minutely"); }

std::string renewal_service(const std::vector<std::string>& command) {
  return service("certs-renew.service", command);
}

std::string renewal_timer(const std::string& schedule) {
  return timer("certs-renew.timer", schedule);
}

std::string recover_service(const std::string& program) {
  return fill_plain("recover.service",
                    {{"condition", paths::rest}, {"program", unit_word(program)}});
}

std::string recover_timer() { return fill_plain("recover.timer", {}); }

std::string virtual_ip_service(const std::string& program, const std::string& config) {
  return fill_plain("virtual-ip.service", {{"program", unit_word(program)}, {"config", config}});
}

std::string virtual_ip_sync_service(const std::vector<std::string>& command) {
  return service("virtual-ip-sync.service", command);
}

std::string api_balancer_sync_service(const std::vector<std::string>& command) {
  return service("api-balancer-sync.service", command);
}

std::string keeper_service(const std::string& program) {
  return fill_plain("pod-network.service",
                    {{"condition", paths::kubelet_conf}, {"program", unit_word(program)}});
}

std::string monitor_service(const std::vector<std::string>& command) {
  return service("monitor.service", command);
}

std::string uncordon_service(const std::vector<std::string>& command) {
  return service("uncordon.service", command);
}

std::string metrics_service(const std::vector<std::string>& command) {
  return service("metrics.service", command);
}

}  // namespace kcluster
