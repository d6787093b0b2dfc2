#include <fmt/format.h>
#include <CLI/App.hpp>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "cli/confirm.h"
#include "cli/etcd/backup.h"
#include "cli/etcd/seal_source.h"
#include "cli/machines/board.h"
#include "cli/machines/commands.h"
#include "cli/machines/driver.h"
#include "cli/output.h"
#include "cli/session.h"
#include "cli/watch.h"
#include "config/machines.h"
#include "host/stream.h"
#include "machines/apply.h"
#include "machines/remote.h"
#include "machines/survey.h"
#include "pki/digest.h"
#include "plan/machines/differences.h"
#include "plan/machines/plan.h"
#include "report/columns.h"
#include "report/printable.h"
#include "report/tokens.h"

namespace kcluster {
namespace {

using Cells = std::vector<std::string>;
using Answers = std::map<std::string, Json>;

Answers ask_all(Driver& driver, const std::function<Json(const MachineSpec&, Remote&)>& ask) {
  Answers answers;
  for (const auto& machine : driver.file.machines) answers[machine.name];
  driver.fleet.each([&](const MachineSpec& machine, Remote& remote) {
    answers.at(machine.name) = ask(machine, remote);
  });
  return answers;
}

/// One table over all machines. `rows_of` gives a machine's rows, without its name.
Report table_of(const Driver& driver, const Answers& answers, Cells header,
                const std::function<Rows(const MachineSpec&, const Json&)>& rows_of) {
  header.insert(header.begin(), "MACHINE");
  Rows rows{header};
  Json list = Json::array();
  for (const auto& machine : driver.file.machines) {
    const auto failure = driver.fleet.failure(machine.name);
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
  return {{{"machines", list, printable(columns(rows))}}};
}

void show(const Report& report, const Globals& globals, const Driver& driver) {
  if (globals.output == "text" || globals.output == "table")
    print_results(report, "text");
  else
    print_object(object_of(report), globals);
  std::fflush(stdout);
  driver.fleet.require_no_failure();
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
    if (string_in(component, "/node") == machine.name && value_in(component, "/well") != true)
      notes.push_back(string_in(component, "/name") + ": " + string_in(component, "/why"));
  row.push_back(or_dash(join(notes, "; ")));
  return {row};
}

Report status_report(Driver& driver) {
  driver.fleet.retry();
  const auto answers =
      ask_all(driver, [](const MachineSpec&, Remote& remote) { return remote.query({"status"}); });
  Json cluster;  // as the first control plane that sees it does
  for (const auto& machine : driver.file.machines)
    if (cluster.is_null() && machine.control_plane &&
        !list_in(answers.at(machine.name), "/nodes").empty())
      cluster = answers.at(machine.name);
  auto report = table_of(driver, answers, {"ADDRESS", "ROLE", "STATUS", "VERSION", "NOTES"},
                         [&](const MachineSpec& machine, const Json& own) {
                           return status_rows(machine, own, cluster);
                         });
  auto words = cluster.is_null() ? "no API server responded\n"
                                 : "cluster health: " + string_in(cluster, "/health/state") + "\n";
  for (const auto& reason : list_in(cluster, "/health/reasons"))
    words += "  " + string_in(reason, "") + "\n";
  report.results.push_back({"health", value_in(cluster, "/health"), printable(words)});
  return report;
}

void exec_on_machines(const Globals& globals, const MachinesOptions& options, Cells argv) {
  Driver driver(globals, options);
  argv.insert(argv.begin(), {"env", "--chdir=/"});
  const auto answers = ask_all(driver, [&](const MachineSpec&, Remote& remote) -> Json {
    const auto outcome = remote.run(argv);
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
  show(table_of(driver, answers, {"EXIT", "OUTPUT"}, rows_of), globals, driver);
  if (!failed.empty()) throw Error("the command failed on " + join(failed, ", "));
}

/// The machine verifies the backup; its checksum shows that the same bytes arrived.
Json fetch_backup(Remote& remote, Cells words, const Secret& key, NewFile& file) {
  const auto there = remote.call("spool").get<std::string>() + "/backup";
  words.insert(words.begin(), {"etcd", "backup", there});
  auto result = remote.query(words, key.reveal());
  Sha256 digest;
  remote.download(there, [&](std::string_view piece) { digest.add(piece), file.append(piece); });
  if (!remote.run({"sha256sum", there}).out.starts_with(hex(digest.finish())))
    throw Error("the backup was damaged on its way", "run the same command again");
  file.keep();
  return result;
}

}  // namespace

void status_of_machines(const Globals& globals, const MachinesOptions& options, bool watch) {
  Driver driver(globals, options);
  if (watch)
    return watch_report([&] { return status_report(driver); }, globals.output,
                        driver.runner.stop());
  const auto report = status_report(driver);
  show(report, globals, driver);
  if (report.results.back().value.is_null())
    throw Error("the cluster did not respond", "kcluster doctor -f " + options.file);
}

void doctor_on_machines(const Globals& globals, const MachinesOptions& options) {
  Driver driver(globals, options);
  const auto answers =
      ask_all(driver, [](const MachineSpec&, Remote& remote) { return remote.query({"doctor"}); });
  Error found("root causes were found");
  const auto rows_of = [&](const MachineSpec& machine, const Json& answer) {
    Rows rows;
    for (const auto& cause : list_in(answer, "/causes")) {
      if (value_in(cause, "/root") != true) continue;
      rows.push_back({"root cause", string_in(cause, "/summary")});
      found.findings.push_back({Finding::Weight::error, string_in(cause, "/subject"), machine.name,
                                string_in(cause, "/what"), string_in(cause, "/remedy")});
    }
    for (const auto& risk : list_in(answer, "/risks"))
      rows.push_back({"risk", string_in(risk, "/what")});
    if (rows.empty())
      rows.push_back({value_in(answer, "/healthy") == true ? "healthy" : "unknown", "-"});
    return rows;
  };
  show(table_of(driver, answers, {"STATE", "FINDING"}, rows_of), globals, driver);
  if (!found.findings.empty()) throw found;
}

void expiration_on_machines(const Globals& globals, const MachinesOptions& options,
                            std::optional<unsigned> warn_days) {
  Driver driver(globals, options);
  // status also knows a worker's certificates
  const auto answers = ask_all(driver, [](const MachineSpec&, Remote& remote) {
    return remote.query({"status"}).at("certificates");
  });
  std::set<std::string> expiring;
  const auto rows_of = [&](const MachineSpec& machine, const Json& certificates) {
    Rows rows;
    for (const auto& each : certificates) {
      const Seconds left(each.value("secondsLeft", std::int64_t{0}));
      rows.push_back({string_in(each, "/expires"), left < Seconds(0) ? "expired" : short_span(left),
                      string_in(each, "/file")});
      if (warn_days && left < std::chrono::days(*warn_days)) expiring.insert(machine.name);
    }
    return rows;
  };
  show(table_of(driver, answers, {"EXPIRES", "LEFT", "CERTIFICATE"}, rows_of), globals, driver);
  if (!expiring.empty())
    throw Error(fmt::format("certificates expire within {} days on {}", *warn_days,
                            fmt::join(expiring, ", ")),
                "there: kcluster certs renew all");
}

void back_up_from_machines(const Globals& globals, const MachinesOptions& options,
                           const BackupOptions& backup) {
  Driver driver(globals, options);
  auto& ports = driver.runner.ports();
  const auto target = backup_target(backup, ports.files, ports.clock.now());
  SealSource seal;
  if (backup.encrypt)
    seal = read_seal_source(backup.seal, Ask::twice, ports.files, driver.runner.stop());
  Cells words;
  if (backup.snapshot_only) words = {"--snapshot-only"};
  if (backup.encrypt)
    words = {"--encrypt", backup.seal.key_file.empty() ? "--passphrase-fd=0" : "--key-file=input"};
  for (const auto& machine : driver.file.machines) {
    if (!machine.control_plane) break;
    const auto file = ports.files.create(target.file, {0600, Secrecy::secret});
    Json snapshot;
    if (!driver.fleet.attempt_on(machine.name, [&] {
          snapshot =
              fetch_backup(driver.fleet.at(machine), words, seal.secret, *file).at("snapshot");
        }))
      continue;
    for (const auto& skipped : driver.fleet.failures())
      driver.fleet.warn(skipped.name, skipped.what);
    if (words.empty())
      driver.fleet.warn(machine.name,
                        "the backup contains the cluster's private keys: store it safely");
    snapshot["file"] = target.file.string();
    ports.report.results.push_back(
        {"snapshot", snapshot,
         columns({{"MACHINE", "REVISION", "FILE"},
                  {machine.name, snapshot["revision"].dump(), target.file.string()}})});
    prune_target(backup, target, &seal, ports);
    return print_results(ports.report, globals.output);
  }
  driver.fleet.require_no_failure();
}

void reset_all_machines(const Globals& globals, const MachinesOptions& options,
                        const ResetChoices& choices, bool yes) {
  Driver driver(globals, options);
  Answers before;
  driver.locked([&] {
    const auto survey = survey_machines(driver.file, driver.fleet);
    driver.fleet.refuse_if_unfit(identity_faults(survey));
    Cells names;
    for (const auto& machine : survey.machines) {
      names.push_back(machine.spec.name);
      before[machine.spec.name] = {{"wasMember", machine.is_member()}};
    }
    if (!yes)
      confirm("Delete the cluster with all its data on " + join(names, ", ") + "?", "--yes",
              driver.runner.stop());
    reset_machines(survey, choices, driver.fleet);
  });
  show(table_of(driver, before, {"STATE"},
                [](const MachineSpec&, const Json&) { return Rows{{"reset"}}; }),
       globals, driver);
}

void add_exec(CLI::App& command, Session& session) {
  const auto machines = add_machines_file(command);
  command.get_option("--file")->required();
  const auto argv = std::make_shared<Cells>();
  command
      .add_option("command", *argv, "after --: the program and its arguments; no shell reads them")
      ->required();
  add_output(command, session.globals);
  runs(command, session,
       [&session, machines, argv] { exec_on_machines(session.globals, *machines, *argv); });
}

}  // namespace kcluster
