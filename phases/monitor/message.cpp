#include "phases/monitor/message.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/text.h"
#include "diagnosis/mask.h"
#include "kubernetes/paths.h"
#include "report/printable.h"

namespace kcluster {
namespace {

constexpr std::size_t kLongestBody = 3500;  // ntfy turns a longer one into an attachment
constexpr std::size_t kLongestLine = 1200;
constexpr const char* kCheckSettings =
    "check `notify` in the Machines file, then run kcluster apply";

std::string counted(std::size_t count, const char* word) {
  return fmt::format("{} {}{}", count, word, count == 1 ? "" : "s");
}

std::string summary_of(const News& news) {
  const auto problems =
      static_cast<std::size_t>(std::ranges::count_if(news.found, &HealthFinding::is_problem));
  std::vector<std::string> parts;
  if (problems > 0) parts.push_back(counted(problems, "problem"));
  if (news.found.size() > problems)
    parts.push_back(counted(news.found.size() - problems, "warning"));
  if (!news.gone.empty()) parts.push_back(fmt::format("{} resolved", news.gone.size()));
  return join(parts, ", ");
}

std::string body_of(const News& news) {
  std::vector<std::string> lines;
  for (const auto& each : news.found)
    lines.push_back(std::string(severity_name(each.severity)) + ": " + finding_text(each, ""));
  for (const auto& each : news.gone) lines.push_back("resolved: " + placed_text(each, ""));
  std::string body;
  for (std::size_t at = 0; at < lines.size(); ++at) {
    const auto line = replace_text(printable(lines[at].substr(0, kLongestLine)), "\n", " ");
    if (body.size() + line.size() > kLongestBody)
      return body + fmt::format("and {} more; see `kcluster status`\n", lines.size() - at);
    body += line + "\n";
  }
  return body;
}

/// Slack would read <!channel> or <URL|words> in a pod's error.
std::string for_slack(const std::string& text) {
  return replace_text(replace_text(replace_text(text, "&", "&amp;"), "<", "&lt;"), ">", "&gt;");
}

Json findings_json(const HealthFindings& findings) {
  auto list = Json::array();
  for (const auto& each : findings) list.push_back(finding_json(each));
  return list;
}

void request_secret_url(const Secret& url, Request request, const char* key, const Ports& ports) {
  const auto& text = url.reveal();
  const auto path = std::min(text.find_first_of("/?", text.find("://") + 3), text.size());
  Endpoint server{.url = text.substr(0, path),
                  .timeout = Seconds(20),
                  .location = Endpoint::Location::internet};
  const auto host = server.url.substr(server.url.find_last_of("/@") + 1);  // without a login
  request.path = text.substr(path);
  request.secrecy = Secrecy::secret;
  const auto response = attempt([&] { return ports.http(server)->send(request); });
  if (!response)
    throw Error(fmt::format("{} failed: {}", key, replace_text(response.why, server.url, host)),
                kCheckSettings);
  if (!response->ok())
    throw Error(
        fmt::format("{} failed: {} answers with the status {}", key, host, response->status),
        kCheckSettings);
}

/// The command may contain a password, so it is no argument of a program.
void run_command(const Notification& message, const Secret& command, Ports& ports) {
  const auto script = Path(paths::monitor) / "command", input = Path(paths::monitor) / "message";
  ports.files.make_dir(paths::monitor, 0700);
  ports.files.write(script, command.reveal(), {0600, Secrecy::secret});
  ports.files.write(input, message.title + "\n" + message.body, {0600});
  const auto outcome = ports.system.run({"env", "KCLUSTER_TITLE=" + message.title, "timeout", "60",
                                         "sh", "-c", R"(exec sh "$0" <"$1")", script, input});
  ports.files.remove(script);
  ports.files.remove(input);
  if (outcome.exit == 0) return;
  const auto said = split(trim(outcome.err), '\n').back();
  throw Error(fmt::format("notify.command failed with the exit code {}{}", outcome.exit,
                          said.empty() ? "" : ": " + printable(mask_text(said))),
              kCheckSettings);
}

}  // namespace

Notification notification_of(News news, const std::string& cluster, const std::string& node) {
  for (auto* list : {&news.found, &news.gone})
    for (auto& each : *list) each.what = mask_text(each.what);
  return {fmt::format("cluster {}: {} (from {})", cluster, summary_of(news), node), body_of(news),
          std::move(news)};
}

Notification test_notification(const std::string& cluster, const std::string& node) {
  return {fmt::format("cluster {}: test message (from {})", cluster, node),
          "kcluster sends a message here when something is wrong, and when that is resolved.\n"};
}

Request request_for(const Notification& message, const std::string& format) {
  const auto& [title, body, news] = message;
  if (format == "ntfy") {
    const bool is_urgent = std::ranges::any_of(news.found, &HealthFinding::is_problem);
    return {.method = "POST",
            .body = body,
            .content_type = "text/plain; charset=utf-8",
            .headers = {"Title: " + replace_text(printable(title), "\n", " "),
                        is_urgent ? "Priority: high" : "Priority: default"}};
  }
  const auto text = title + "\n" + body;
  const auto fields = format == "slack" ? Json{{"text", for_slack(text)}}
                                        : Json{{"text", text},
                                               {"title", title},
                                               {"findings", findings_json(news.found)},
                                               {"resolved", findings_json(news.gone)}};
  return {.method = "POST", .body = fields.dump(-1, ' ', false, Json::error_handler_t::replace)};
}

std::string send_notification(const Notification& message, const MonitorSettings& settings,
                              Ports& ports) {
  std::vector<Attempt<std::monostate>> tries;
  if (!settings.url.empty())
    tries.push_back(attempt([&] {
      request_secret_url(settings.url, request_for(message, settings.format), "notify.url", ports);
    }));
  if (!settings.command.empty())
    tries.push_back(attempt([&] { run_command(message, settings.command, ports); }));
  std::vector<std::string> failures;
  for (const auto& each : tries)
    if (!each) failures.push_back(each.why);
  if (!failures.empty() && failures.size() == tries.size())
    throw Error(join(failures, "; "), kCheckSettings);
  return join(failures, "; ");
}

void send_heartbeat(const MonitorSettings& settings, const Ports& ports) {
  if (!settings.heartbeat.empty())
    request_secret_url(settings.heartbeat, {}, "notify.heartbeat", ports);
}

}  // namespace kcluster
