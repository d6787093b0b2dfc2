#include "phases/overview/fleet.h"

#include <fmt/format.h>
#include <algorithm>
#include <map>
#include <set>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/shell.h"
#include "base/text.h"
#include "phases/overview/apply_remedy.h"
#include "phases/overview/fleet_findings.h"
#include "phases/overview/remedy_for_file.h"
#include "phases/overview/report/cluster_status.h"
#include "phases/reset/plan/fleet.h"
#include "phases/restore/loss.h"
#include "plan/machines/differences.h"
#include "plan/machines/few_names.h"
#include "plan/machines/survey.h"
#include "report/columns.h"
#include "report/history.h"
#include "report/tokens.h"
#include "report/wrap.h"
#include "status/findings/credentials.h"

namespace kcluster {
namespace {

using Cells = std::vector<std::string>;
using Answers = std::map<std::string, Json>;

Answers ask_all(const MachinesFile& file, Fleet& fleet,
                const std::function<Json(const MachineSpec&, Remote&)>& ask) {
  Answers answers;
  for (const auto& machine : file.machines) answers[machine.name];
  fleet.each([&](const MachineSpec& machine, Remote& remote) {
    answers.at(machine.name) = ask(machine, remote);
  });
  return answers;
}

/// One table over all machines. `rows_of` gives a machine's rows, without its name.
Report table_of(const MachinesFile& file, const Fleet& fleet, const Answers& answers, Cells header,
                const std::function<Rows(const MachineSpec&, const Json&)>& rows_of) {
  header.insert(header.begin(), "MACHINE");
  Rows rows{header};
  Json list = Json::array();
  for (const auto& machine : file.machines) {
    const auto failure = fleet.failure(machine.name);
    const auto& answer = answers.at(machine.name);
    list.push_back(
        {{"name", machine.name}, {"result", answer}, {"error", failure ? failure->what : ""}});
    Cells failed(header.size() - 1, "-");
    if (failure) failed.back() = failure->what.substr(0, failure->what.find('\n'));
    for (auto cells : failure ? Rows{failed} : rows_of(machine, answer)) {
      cells.insert(cells.begin(), machine.name);
      rows.push_back(cells);
    }
  }
  return {{{"machines", list, columns(rows)}}};
}

std::string loss_words(const Finding& loss) {
  return fmt::format("{}: {}: {}\n  try: {}\n",
                     loss.weight == Finding::Weight::error ? "problem" : "unknown", loss.name,
                     loss.what, loss.remedy);
}

/// Then what the nodes say about etcd's quorum would only repeat it, with a remedy for one node.
bool is_about_quorum(const std::optional<Finding>& loss) { return loss && loss->name == "etcd"; }

bool has_found(const Json& diagnosis, const std::string& cause) {
  return std::ranges::any_of(list_in(diagnosis, "/causes"),
                             [&](const Json& each) { return string_in(each, "/name") == cause; });
}

/// That explains a cluster that is down, so no lost machine needs to be suspected.
bool has_expired(const Answers& diagnoses) {
  return std::ranges::any_of(
      diagnoses, [](const auto& each) { return has_found(each.second, "certificate-expired"); });
}

bool is_repetition(const std::string& cause, const MachineSpec& machine,
                   const std::optional<Finding>& loss, const MachinesFile& file,
                   const Answers& diagnoses) {
  if (cause == "quorum-lost") return is_about_quorum(loss) || has_expired(diagnoses);
  if (cause == "api-down" || cause == "api-unreachable") return has_expired(diagnoses);
  // Until its Node is NotReady, the control planes see a stopped kubelet as an unreachable one.
  if (cause == "kubelet-access")
    return std::ranges::any_of(
        diagnoses, [](const auto& each) { return has_found(each.second, "kubelet-down"); });
  // A worker may not list the control planes, so it knows less about this one.
  return cause == "proxy-server" && !machine.control_plane &&
         std::ranges::any_of(file.machines, [&](const MachineSpec& each) {
           return each.control_plane && has_found(diagnoses.at(each.name), cause);
         });
}

/// A cause that several machines report is one finding with all their names.
void add_once(const Finding& finding, std::vector<Finding>& findings) {
  const auto same = std::ranges::find_if(findings, [&](const Finding& each) {
    return each.name == finding.name && each.what == finding.what && each.remedy == finding.remedy;
  });
  if (same == findings.end())
    findings.push_back(finding);
  else
    same->place += ", " + finding.place;
}

std::optional<Finding> loss_or_blank(const MachinesFile& file, const Survey& survey, Fleet& fleet,
                                     Runner& runner) {
  const auto loss = find_loss(file, survey, fleet, runner);
  return loss ? loss : blank_machines_fault(file, survey);
}

/// The file that a diagnosis blames may also keep the machine from giving its facts. Returns
/// whether that is so for a control plane, whose facts a verdict on the whole cluster needs.
bool prefer_diagnoses(const MachinesFile& file, const Answers& diagnoses, Fleet& fleet) {
  bool lacks_facts = false;
  for (const auto& machine : file.machines) {
    if (!fleet.failure(machine.name) || list_in(diagnoses.at(machine.name), "/causes").empty())
      continue;
    fleet.forget_failure(machine.name);
    lacks_facts |= machine.control_plane;
  }
  return lacks_facts;
}

bool has_api_trouble(const Json& diagnosis) {
  const auto& causes = list_in(diagnosis, "/causes");
  return std::any_of(causes.begin(), causes.end(), [](const Json& cause) {
    const auto name = string_in(cause, "/name");
    return name == "api-down" || name == "certificate-expired" || name == "authority-expired";
  });
}

bool do_control_planes_reach_api(const MachinesFile& file, const Answers& diagnoses) {
  return std::ranges::none_of(file.machines, [&](const MachineSpec& each) {
    return each.control_plane && has_api_trouble(diagnoses.at(each.name));
  });
}

Rows status_rows(const MachineSpec& machine, const Json& own, const Json& cluster) {
  Cells row{machine.address, machine.control_plane ? "control-plane" : "worker",
            cluster.is_null() ? "unknown" : "not joined", "-"},
      notes;
  for (const auto& node : list_in(cluster, "/nodes")) {
    if (string_in(node, "/name") != machine.name) continue;
    row[2] = std::string(value_in(node, "/ready") == true ? "Ready" : "NotReady") +
             (value_in(node, "/cordoned") == true ? ",SchedulingDisabled" : "");
    row[3] = string_in(node, "/version");
  }
  if (value_in(own, "/virtualIP/held") == true)
    notes.push_back("holds " + string_in(own, "/virtualIP/address"));
  if (string_in(own, "/cluster/endpoint").empty()) notes.emplace_back("reaches no API server");
  for (const auto& component : list_in(own, "/components"))
    if (string_in(component, "/node") == machine.name && value_in(component, "/healthy") != true)
      notes.push_back(string_in(component, "/name") + ": " + string_in(component, "/why"));
  for (const auto& leftover : list_in(own, "/leftovers"))
    notes.push_back("left over: " + string_in(leftover, ""));
  row.push_back(or_dash(join(notes, "; ")));
  return {row};
}

ClusterVerdict verdict_in(const Json& status) {
  ClusterVerdict verdict{ClusterHealth::unknown, {}};
  for (const auto health : {ClusterHealth::healthy, ClusterHealth::degraded, ClusterHealth::down})
    if (string_in(status, "/health/state") == health_name(health)) verdict.health = health;
  for (const auto& each : list_in(status, "/health/reasons"))
    verdict.why.push_back(string_in(each, ""));
  if (verdict.why.empty()) verdict.why.emplace_back("no reason was given");
  return verdict;
}

/// The control planes say whether the cluster is down. Any machine can make it degraded, and one
/// that does not respond leaves its health unknown.
ClusterVerdict fleet_verdict(const Json& cluster, const Answers& answers, const MachinesFile& file,
                             const Fleet& fleet) {
  if (cluster.is_null()) {
    for (const auto& machine : file.machines)
      if (auto own = verdict_in(answers.at(machine.name));
          machine.control_plane && own.health == ClusterHealth::down)
        return own;
    return {ClusterHealth::unknown, {"no control plane has responded"}};
  }
  auto verdict = verdict_in(cluster);
  for (const auto& machine : file.machines) {
    auto own = verdict_in(answers.at(machine.name));
    if (const auto failure = fleet.failure(machine.name))
      own.why = {failure->what.substr(0, failure->what.find('\n'))};
    else if (own.health == ClusterHealth::unknown)
      continue;  // a worker may not see all of the cluster
    own.health = std::min(own.health, ClusterHealth::degraded);
    if (own.health > verdict.health)
      verdict = {own.health, {machine.name + ": " + own.why.front()}};
  }
  return verdict;
}

bool is_about_expired(const HealthFinding& finding) { return finding.name.ends_with("-expired"); }

/// While admin.conf itself is due, its renewal comes first.
HealthFindings with_this_computer(HealthFindings findings, const MachinesFile& file, Fleet& fleet,
                                  Runner& runner) {
  const auto is_renewal = [](const HealthFinding& each) {
    return each.remedy.with_file.starts_with("certs ");
  };
  if (std::ranges::none_of(findings, is_renewal))
    for (auto& own : findings_of_this_computer(file, fleet, runner.observed())) {
      std::erase_if(findings, [&](const HealthFinding& each) {
        return each.name == kCredentialExpires && each.due == own.due;
      });
      findings.push_back(std::move(own));
    }
  std::ranges::stable_partition(findings, &HealthFinding::is_problem);
  return findings;
}

/// The first control plane's, unless another machine or this computer knows of a problem.
Json health_of_fleet(const Json& cluster, const HealthFindings& findings) {
  auto health = value_in(cluster, "/health");
  const auto state = verdict_in(cluster).health;
  if (cluster.is_null() || state >= ClusterHealth::degraded) return health;
  Cells reasons;
  for (const auto& each : findings)
    if (each.is_problem()) reasons.push_back(placed_text(each, ""));
  if (reasons.empty()) return health;
  return {{"state", health_name(ClusterHealth::degraded)}, {"reasons", reasons}};
}

std::string health_words(const Json& health, const HealthFindings& findings,
                         const std::optional<Finding>& loss, const MachinesFile& file) {
  const auto state = string_in(health, "/state");
  auto words = health.is_null() ? "no API server responded\n" : "cluster health: " + state + "\n";
  if (state == "unknown")
    for (const auto& each : list_in(health, "/reasons")) words += "  " + string_in(each, "") + "\n";
  const bool has_cause = std::ranges::any_of(findings, is_about_expired);
  for (const auto& each : findings) {
    const bool is_part = each.remedy.with_file == "doctor";
    const bool is_etcd = each.name == "quorum-lost" || each.name == "etcd-down";
    if ((is_etcd && is_about_quorum(loss)) || (is_part && (health.is_null() || has_cause)))
      continue;
    words += finding_line(each, file);
  }
  return words + (loss ? loss_words(*loss) : "");
}

Json findings_json(const HealthFindings& findings) {
  auto list = Json::array();
  for (const auto& each : findings) list.push_back(finding_json(each));
  return list;
}

std::string remedy_of(const Json& ailment, const MachineSpec& machine, const MachinesFile& file) {
  if (!ailment.contains("fix"))
    return remedy_for_file(string_in(ailment, "/remedy"), file, machine.name);
  return remedy_for_file(trusted_remedy(remedy_in(ailment["fix"]), machine), file);
}

/// Each risk that has a command, once.
std::string risk_remedies(const Answers& diagnoses, const MachinesFile& file, Fleet& fleet,
                          Runner& runner) {
  Cells lines;
  HealthFindings known;
  for (const auto& machine : file.machines)
    for (const auto& risk : list_in(diagnoses.at(machine.name), "/risks")) {
      if (!risk.contains("fix")) continue;
      if (!machine.control_plane && string_in(risk, "/name") == "ca-expires-soon") continue;
      known.emplace_back().remedy = remedy_in(risk["fix"]);
      const auto remedy = remedy_of(risk, machine, file);
      const auto line = fmt::format("risk: {}; {}\n", string_in(risk, "/summary"), remedy);
      if (!remedy.empty() && std::ranges::count(lines, line) == 0) lines.push_back(line);
    }
  for (const auto& each : with_this_computer(known, file, fleet, runner))
    if (each.name == "kubeconfig-expires" && !has_expired(diagnoses))
      lines.push_back(finding_line(each, file));
  return lines.empty() ? "" : "\n" + join(lines, "");
}

/// Each text once, below the machines that it is about.
class SharedTexts {
 public:
  void add(const std::string& text, const std::string& machine) {
    auto entry = std::ranges::find(entries_, text, &Entry::first);
    if (entry == entries_.end()) entry = entries_.insert(entry, {text, {}});
    entry->second.push_back(machine);
  }
  std::string text() const {
    std::string all;
    for (const auto& [words, machines] : entries_)
      all += fmt::format("on {}:\n{}\n", few_names(machines), words);
    return all;
  }

 private:
  using Entry = std::pair<std::string, Cells>;
  std::vector<Entry> entries_;
};

std::string audit_words(const Json& check, AuditShown shown, const MachinesFile& file) {
  constexpr std::size_t kIndent = 11;
  const auto result = string_in(check, "/result"), in_file = string_in(check, "/inFile");
  const auto title = string_in(check, "/id") + ": " + string_in(check, "/title") + "\n";
  if (result != "fail" && (result != "warning" || shown == AuditShown::failures))
    return shown == AuditShown::all && result != "not-applicable" ? result + " " + title : "";
  auto words = (result == "fail" ? "FAIL " : "warning ") + title +
               wrapped("  remedy:",
                       in_file.empty() ? string_in(check, "/remedy")
                                       : fmt::format("change {} as follows, then run `{}`",
                                                     file.source, file.command("apply")),
                       kIndent);
  for (const auto& line : split(in_file.empty() ? string_in(check, "/fix") : in_file, '\n'))
    if (!line.empty()) words += std::string(kIndent, ' ') + line + "\n";
  return words;
}

}  // namespace

Overview status_overview(const std::string& file_name, const MachinesFile& file, Fleet& fleet,
                         Runner& runner) {
  fleet.retry();
  const auto answers = ask_all(file, fleet, [](const MachineSpec&, Remote& remote) {
    return remote.query(node_command::status());
  });
  Json cluster;  // as the first control plane that sees it does
  for (const auto& machine : file.machines)
    if (cluster.is_null() && machine.control_plane &&
        !list_in(answers.at(machine.name), "/nodes").empty())
      cluster = answers.at(machine.name);
  auto report = table_of(file, fleet, answers, {"ADDRESS", "ROLE", "STATUS", "VERSION", "NOTES"},
                         [&](const MachineSpec& machine, const Json& own) {
                           return status_rows(machine, own, cluster);
                         });
  const auto findings = with_this_computer(merged_findings(answers, file), file, fleet, runner);
  const bool is_explained = std::ranges::any_of(findings, is_about_expired) && cluster.is_null();
  const bool is_healthy = string_in(cluster, "/health/state") == "healthy";
  const auto loss = (is_healthy || is_explained) && fleet.failures().empty()
                        ? std::nullopt
                        : loss_or_blank(file, gather_facts(file, fleet), fleet, runner);
  const auto health = health_of_fleet(cluster, findings);
  const auto words = health_words(health, findings, loss, file) +
                     missing_protections_line(list_in(cluster, "/missingProtections"));
  report.results.insert(report.results.begin(), {"health", health, words});
  report.results.push_back({"findings", findings_json(findings), ""});
  if (!cluster.is_null()) cluster["health"] = health;
  Overview overview{report, {}, fleet_verdict(cluster, answers, file, fleet)};
  if (report.results.front().value.is_null())
    overview.error = Error("the cluster did not respond", "kcluster doctor -f " + file_name);
  return overview;
}

Overview doctor_overview(const MachinesFile& file, Fleet& fleet, Runner& runner) {
  const auto answers = ask_all(file, fleet, [](const MachineSpec&, Remote& remote) {
    return remote.query(node_command::doctor());
  });
  const auto survey = gather_facts(file, fleet);
  const bool api_works = do_control_planes_reach_api(file, answers);
  auto loss = loss_or_blank(file, survey, fleet, runner);
  if (prefer_diagnoses(file, answers, fleet) || has_expired(answers)) loss.reset();
  Error found("root causes were found");
  bool has_cause = false;
  const auto rows_of = [&](const MachineSpec& machine, const Json& answer) {
    Rows rows;
    for (const auto& cause : list_in(answer, "/causes")) {
      if (value_in(cause, "/root") != true) continue;
      rows.push_back({"root cause", string_in(cause, "/summary")});
      has_cause = true;
      if (is_repetition(string_in(cause, "/name"), machine, loss, file, answers)) continue;
      const auto remedy =
          apply_repairs(string_in(cause, "/name"), survey.machine(machine.name), file, api_works)
              ? file.command("apply")
              : remedy_of(cause, machine, file);
      add_once({Finding::Weight::error, string_in(cause, "/subject"), machine.name,
                string_in(cause, "/what"), remedy},
               found.findings);
    }
    for (const auto& risk : list_in(answer, "/risks"))
      rows.push_back({"risk", string_in(risk, "/what")});
    if (rows.empty())
      rows.push_back({value_in(answer, "/healthy") == true ? "healthy" : "unknown", "-"});
    return rows;
  };
  Overview overview{table_of(file, fleet, answers, {"STATE", "FINDING"}, rows_of)};
  overview.report.results.front().words += risk_remedies(answers, file, fleet, runner);
  // The error of machines that have failed takes the place of this one.
  if (loss && loss->weight == Finding::Weight::error && fleet.failures().empty())
    found.findings.insert(found.findings.begin(), *loss);
  else if (loss)
    overview.report.results.front().words += "\n" + loss_words(*loss);
  if (has_cause || !found.findings.empty()) overview.error = found;
  return overview;
}

Overview expiration_overview(std::optional<unsigned> warn_days, const MachinesFile& file,
                             Fleet& fleet) {
  // status also knows a worker's certificates
  const auto answers = ask_all(file, fleet, [](const MachineSpec&, Remote& remote) {
    return remote.query(node_command::status()).at("certificates");
  });
  std::set<std::string> expiring;
  bool has_expiring_ca = false;
  const auto rows_of = [&](const MachineSpec& machine, const Json& certificates) {
    Rows rows;
    for (const auto& each : certificates) {
      const auto& seconds = value_in(each, "/secondsLeft");
      const Seconds left(seconds.is_number_integer() ? seconds.get<std::int64_t>() : 0);
      rows.push_back({string_in(each, "/expires"), left < Seconds(0) ? "expired" : short_span(left),
                      string_in(each, "/file")});
      if (!warn_days || left >= std::chrono::days(*warn_days)) continue;
      expiring.insert(machine.name);
      has_expiring_ca |= value_in(each, "/isCA") == true;
    }
    return rows;
  };
  Overview overview{table_of(file, fleet, answers, {"EXPIRES", "LEFT", "CERTIFICATE"}, rows_of)};
  if (warn_days && !expiring.empty())
    overview.error =
        Error(fmt::format("certificates expire within {} days on {}", *warn_days,
                          fmt::join(expiring, ", ")),
              file.command(has_expiring_ca ? "certs rotate-ca all" : "certs renew all"));
  return overview;
}

void add_saved_kubeconfigs(std::optional<unsigned> warn_days, const MachinesFile& file,
                           Fleet& fleet, const Ports& ports, Overview& overview) {
  for (const auto& each : findings_of_this_computer(file, fleet, ports)) {
    overview.report.results.front().words += finding_line(each, file);
    const auto left = each.due.value_or(Time()) - ports.clock.now();
    if (warn_days && !overview.error && left < std::chrono::days(*warn_days))
      overview.error = Error(each.what, file.command("apply"));
  }
}

Overview audit_overview(AuditShown shown, const std::string& fail_on, const MachinesFile& file,
                        Fleet& fleet) {
  const auto answers = ask_all(file, fleet, [&](const MachineSpec&, Remote& remote) {
    return remote.query(node_command::audit(shown == AuditShown::failed));
  });
  SharedTexts findings;
  Cells failed;
  const auto rows_of = [&](const MachineSpec& machine, const Json& audit) {
    for (const auto& check : list_in(audit, "/checks"))
      if (const auto words = audit_words(check, shown, file); !words.empty())
        findings.add(words, machine.name);
    const auto count = [&](const std::string& result) {
      const auto& value = value_in(audit, "/summary/" + result);
      return value.is_number_unsigned() ? value.dump() : "-";
    };
    if (count("fail") != "0" ||
        (fail_on == "warning" && (count("warning") != "0" || count("unchecked") != "0")))
      failed.push_back(machine.name);
    return Rows{{count("pass"), count("fail"), count("warning"), count("unchecked")}};
  };
  Overview overview{
      table_of(file, fleet, answers, {"PASSED", "FAILED", "WARNED", "NOT CHECKED"}, rows_of)};
  overview.report.results.front().words.insert(0, findings.text());
  if (!fail_on.empty() && !failed.empty())
    overview.error =
        Error("the audit did not pass on " + few_names(failed),
              "see the remedies above; `kcluster audit` there also shows the evidence");
  return overview;
}

Overview drift_overview(const MachinesFile& file, Fleet& fleet) {
  const auto answers = ask_all(file, fleet, [](const MachineSpec&, Remote& remote) {
    return remote.facts().node.empty() ? Json() : remote.query(node_command::config_diff());
  });
  SharedTexts differences;
  Cells differing;
  const auto rows_of = [&](const MachineSpec& machine, const Json& answer) {
    Rows rows;
    for (const auto& drift : list_in(answer, "/drifts")) {
      const auto remedy = string_in(drift, "/remedy");
      differences.add(
          string_in(drift, "/difference") + (remedy.empty() ? "" : "  try: " + remedy + "\n"),
          machine.name);
      rows.push_back({string_in(drift, "/subject")});
    }
    if (rows.empty()) return Rows{{answer.is_null() ? "- (it is in no cluster)" : "nothing"}};
    differing.push_back(machine.name);
    return rows;
  };
  Overview overview{table_of(file, fleet, answers, {"DIFFERS IN"}, rows_of)};
  overview.report.results.front().words.insert(0, differences.text());
  if (!differing.empty())
    overview.error = Error(
        "some nodes differ from the cluster's configuration",
        "for the ways to change either, run `kcluster config diff` on " + few_names(differing));
  return overview;
}

Overview exec_overview(std::vector<std::string> argv, const HistoryEntry& run,
                       const MachinesFile& file, Fleet& fleet) {
  argv.insert(argv.begin(), {"env", "--chdir=/"});
  const auto answers = ask_all(file, fleet, [&](const MachineSpec&, Remote& remote) -> Json {
    auto entry = run;
    attempt([&] { remote.record(entry); });  // a full disk may be what the program is to fix
    const auto outcome = remote.run_program(argv);
    entry.state = outcome.exit == 0 ? HistoryEntry::State::succeeded : HistoryEntry::State::failed;
    attempt([&] {
      entry.ended = std::max(remote.now(), entry.started);
      remote.record(entry);
    });
    return {{"exit", outcome.exit}, {"stdout", outcome.out}, {"stderr", outcome.err}};
  });
  Cells failed;
  const auto rows_of = [&](const MachineSpec& machine, const Json& answer) {
    if (answer["exit"] != 0) failed.push_back(machine.name);
    auto output = string_in(answer, "/stdout") + string_in(answer, "/stderr");
    if (output.ends_with('\n')) output.pop_back();
    Rows rows;
    for (const auto& line : split(output, '\n')) rows.push_back({answer["exit"].dump(), line});
    return rows;
  };
  Overview overview{table_of(file, fleet, answers, {"EXIT", "OUTPUT"}, rows_of)};
  if (!failed.empty()) overview.error = Error("the command failed on " + join(failed, ", "));
  return overview;
}

Overview history_overview(const MachinesFile& file, Fleet& fleet) {
  const auto answers = ask_all(file, fleet, [](const MachineSpec& machine, Remote& remote) {
    auto answer = remote.query(node_command::history());
    if (machine.control_plane) return answer;
    auto own = Json::array();  // only control planes record the runs with -f
    for (const auto& entry : list_in(answer, "/history"))
      if (!string_in(entry, "/command").ends_with(" -f")) own.push_back(entry);
    answer["history"] = own;
    return answer;
  });
  auto report = table_of(file, fleet, answers, {"HISTORY"}, [](auto&, auto&) { return Rows{}; });
  report.results.front().words = fleet_history_text(answers);
  return {report};
}

Overview reset_all(const ResetChoices& choices, const MachinesFile& file, Executor& executor) {
  auto members = executor.members();
  auto& fleet = members.fleet;
  accept_changing_cas(members.survey);
  fleet.refuse_if_unfit(reset_faults(members.survey, file.endpoint()));
  Answers before;
  for (const auto& machine : members.survey.machines)
    before[machine.spec.name] = {{"wasMember", machine.is_member()}};
  const auto plan = [&](const Survey& survey) { return plan_reset_of_machines(survey, choices); };
  const PlansAgain closing{"not every machine is reset", [](const Members& now) {
                             return due_steps(plan_remaining_resets(now.survey));
                           }};
  const bool ran = executor.run({plan, closing}, members).outcome != RunOutcome::only_shown;
  auto report = table_of(file, fleet, before, {"STATE"},
                         [](const MachineSpec&, const Json&) { return Rows{{"reset"}}; });
  if (ran) return {report};
  report.results.front().words.clear();
  report.results.push_back(members.here.report.results.front());
  return {report};
}

}  // namespace kcluster
