#include "phases/monitor/plan/settings.h"

#include "base/error.h"
#include "base/host_port.h"
#include "base/json_in.h"
#include "base/text.h"
#include "pki/digest.h"

namespace kcluster {
namespace {

Secret value_of(const SecretUrl& url) { return url.value ? url.value->clone() : Secret(); }

std::string format_for(const Secret& url) {
  const auto host = lower(url_endpoint(url.reveal()));
  if (host.ends_with("hooks.slack.com")) return "slack";
  return host.find("ntfy") == std::string::npos ? "json" : "ntfy";
}

}  // namespace

MonitorSettings monitor_settings(const MachinesFile& file) {
  if (!file.notify) return {};
  const auto& notify = *file.notify;
  MonitorSettings settings{file.config.cluster.cluster_name, value_of(notify.url),
                           value_of(notify.heartbeat),       notify.format,
                           Secret(notify.command),           notify.delay};
  if (settings.format.empty()) settings.format = format_for(settings.url);
  return settings;
}

Secret settings_text(const MonitorSettings& settings) {
  if (settings.is_worker) return Secret(Json{{"isWorker", true}}.dump(2) + "\n");
  const Json fields{{"cluster", settings.cluster},
                    {"url", settings.url.reveal()},
                    {"heartbeat", settings.heartbeat.reveal()},
                    {"format", settings.format},
                    {"command", settings.command.reveal()},
                    {"delaySeconds", settings.delay.count()}};
  return Secret(fields.dump(2) + "\n");
}

MonitorSettings parse_monitor_settings(const std::string& text) {
  const auto fields = parse_json(text);
  const auto& delay = value_in(fields, "/delaySeconds");
  MonitorSettings settings{
      string_in(fields, "/cluster"),
      Secret(string_in(fields, "/url")),
      Secret(string_in(fields, "/heartbeat")),
      string_in(fields, "/format"),
      Secret(string_in(fields, "/command")),
      std::chrono::seconds(delay.is_number_unsigned() ? delay.get<std::uint32_t>() : 0),
      value_in(fields, "/isWorker") == true};
  const auto is_valid = [](const Secret& url) { return url.empty() || is_web_url(url.reveal()); };
  if (!fields.is_object() || !is_valid(settings.url) || !is_valid(settings.heartbeat))
    throw Error("the monitor's settings are not valid", "write them again: kcluster apply -f FILE",
                Exit::usage);
  return settings;
}

std::string settings_digest(const MonitorSettings& settings) {
  return hex(sha256(settings_text(settings).reveal()));
}

}  // namespace kcluster
