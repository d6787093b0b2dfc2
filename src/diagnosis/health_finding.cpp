#include "diagnosis/health_finding.h"

#include <fmt/format.h>

#include "base/json_in.h"
#include "host/rfc3339.h"
#include "kubernetes/remedy_commands.h"

namespace kcluster {

using Severity = HealthFinding::Severity;

namespace {

/// The inverse of remedy_text(), for the checks that write their remedy in that form themselves.
Remedy remedy_of_check(const std::string& text, const std::string& node) {
  constexpr std::string_view kBeforeCommand = ": ";
  const auto start =
      text.size() > 2 && text.ends_with('`') ? text.rfind('`', text.size() - 2) : std::string::npos;
  if (start == std::string::npos) return {text};
  auto advice = text.substr(0, start);
  if (!advice.empty() && !advice.ends_with(kBeforeCommand)) return {text};
  if (!advice.empty()) advice.resize(advice.size() - kBeforeCommand.size());
  const auto command = text.substr(start + 1, text.size() - start - 2);
  if (command == remedy_commands::apply) return {advice, "", "", "apply"};
  return {advice, command, node};
}

}  // namespace

Severity severity_by(Time due, Time now) {
  return due - now <= std::chrono::weeks(2) ? Severity::problem : Severity::warning;
}

std::string due_text(Time due, Time now) {
  const auto stamp = rfc3339(due);
  const auto day = stamp.substr(0, stamp.find('T'));
  const auto minute = fmt::format("{} {} UTC", day, stamp.substr(day.size() + 1, 5));
  if (due <= now) return "on " + minute;
  if (due - now < std::chrono::days(2)) return "at " + minute;
  return fmt::format("in {} days ({})", std::chrono::round<std::chrono::days>(due - now).count(),
                     day);
}

HealthFinding health_finding(const std::string& name, const Finding& found,
                             const std::string& own_node) {
  return {found.weight == Finding::Weight::error ? Severity::problem : Severity::warning,
          name,
          found.name,
          own_node.empty() ? found.place : own_node,
          found.what,
          remedy_of_check(found.remedy, own_node)};
}

Remedy remedy_of_worker(Remedy remedy, const std::string& worker) {
  if (!remedy.command.empty()) remedy.node = worker;
  if (const auto& words = remedy.with_file; words != "doctor" && words != "apply" &&
                                            words != "certs recover" && words != "reboot --update")
    remedy.with_file.clear();
  return remedy;
}

std::string remedy_text(const Remedy& remedy, const std::string& reader_node) {
  std::string command;
  if (!remedy.command.empty()) {
    const bool is_elsewhere = !remedy.node.empty() && remedy.node != reader_node;
    command = fmt::format("`{}`{}", remedy.command, is_elsewhere ? " on " + remedy.node : "");
  } else if (!remedy.with_file.empty()) {
    command = fmt::format("`kcluster {} -f FILE`", remedy.with_file);
  }
  return remedy.advice + (remedy.advice.empty() || command.empty() ? "" : ": ") + command;
}

std::string placed_text(const HealthFinding& finding, const std::string& reader_node) {
  const bool is_clear =
      finding.node == reader_node || finding.what.find(finding.node) != std::string::npos;
  return is_clear ? finding.what : fmt::format("on {}, {}", finding.node, finding.what);
}

std::string finding_text(const HealthFinding& finding, const std::string& reader_node) {
  const auto remedy = remedy_text(finding.remedy, reader_node);
  return placed_text(finding, reader_node) + (remedy.empty() ? "" : "; " + remedy);
}

const char* severity_name(Severity severity) {
  return severity == Severity::problem ? "problem" : "warning";
}

Json remedy_json(const Remedy& remedy) {
  return {{"advice", remedy.advice},
          {"command", remedy.command},
          {"node", remedy.node},
          {"withFile", remedy.with_file}};
}

Remedy remedy_in(const Json& fields) {
  return {string_in(fields, "/advice"), string_in(fields, "/command"), string_in(fields, "/node"),
          string_in(fields, "/withFile")};
}

Json finding_json(const HealthFinding& finding) {
  return {{"severity", severity_name(finding.severity)},
          {"name", finding.name},
          {"subject", finding.subject},
          {"node", finding.node},
          {"what", finding.what},
          {"due", finding.due ? Json(rfc3339(*finding.due)) : Json()},
          {"remedy", remedy_json(finding.remedy)}};
}

HealthFinding finding_in(const Json& fields) {
  return {string_in(fields, "/severity") == "problem" ? Severity::problem : Severity::warning,
          string_in(fields, "/name"),
          string_in(fields, "/subject"),
          string_in(fields, "/node"),
          string_in(fields, "/what"),
          remedy_in(value_in(fields, "/remedy")),
          parse_time(string_in(fields, "/due"))};
}

}  // namespace kcluster
