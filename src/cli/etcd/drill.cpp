#include <fmt/format.h>
#include <CLI/App.hpp>

#include "base/error.h"
#include "cli/etcd/seal_source.h"
#include "cli/etcd/snapshot.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "phases/backup/drill_backup.h"
#include "report/columns.h"
#include "base/text.h"
#include "cli/machines/driver.h"
#include "cli/terminal.h"
#include "manifest/static_pod.h"
#include "node/advance.h"
#include "host/real_files.h"

namespace kcluster {
namespace {

const char* verdict(bool same) { return same ? "same" : "DIFFERS"; }

struct Line {
  std::string name, file, etcd;
};

std::vector<Line> lines_of(const DrillSeen& seen) {
  std::vector<Line> made{
      {"HashKV", fmt::format("{:x}", seen.hash_kv), fmt::format("{:x}", seen.hash.hash)},
      {"all keys", std::to_string(seen.file.keys), std::to_string(seen.etcd_counts.keys)}};
  for (const auto& [prefix, count] : seen.file.by_prefix)
    made.push_back(
        {prefix, std::to_string(count), std::to_string(seen.etcd_counts.by_prefix.at(prefix))});
  return made;
}

std::string table(const DrillSeen& seen) {
  Rows rows{{"WHAT", "BACKUP", "ETCD", ""}};
  for (const auto& line : lines_of(seen))
    rows.push_back({line.name, line.file, line.etcd, verdict(line.file == line.etcd)});
  return columns(rows);
}

Result drill_result(const DrillSeen& seen, const std::string& file,
                    const std::vector<std::string>& gaps) {
  Json kinds = Json::array();
  for (const auto& [prefix, count] : seen.file.by_prefix)
    kinds.push_back(
        {{"prefix", prefix}, {"backup", count}, {"etcd", seen.etcd_counts.by_prefix.at(prefix)}});
  Json value{{"file", file},
             {"passed", seen.faults.empty()},
             {"etcd", seen.etcd},
             {"etcdVersion", seen.version},
             {"revision", seen.snapshot.contents.revision},
             {"hashKV", {{"backup", seen.hash_kv}, {"etcd", seen.hash.hash}}},
             {"keys", {{"backup", seen.file.keys}, {"etcd", seen.etcd_counts.keys}}},
             {"resources", std::move(kinds)},
             {"alarms", seen.alarms},
             {"faults", seen.faults},
             {"warnings", seen.warnings},
             {"gaps", gaps},
             {"objectsRead", seen.read ? seen.read->objects : 0},
             {"hasReadEveryObject", seen.has_read_everything()}};
  const auto read = seen.read ? fmt::format("the backup's API server has read {} objects of {} kinds\n",
                                            seen.read->objects, seen.read->kinds) : "";
  const auto* failure = seen.unreadable_kinds == seen.faults.size()
                            ? "after a restore, some kinds of objects CANNOT be read"
                            : "the backup CANNOT be restored";
  const auto end =
      seen.faults.empty() ? drill_verdict(!gaps.empty() || !seen.has_read_everything()) : failure;
  auto words = fmt::format("{}\n{}etcd {} ({}) at revision {}: {}\n", table(seen), read, seen.version,
                           seen.etcd, seen.snapshot.contents.revision, end);
  return {"drill", std::move(value), std::move(words)};
}

/// The backup is fetched and decrypted here, so the control plane needs no key and no bucket.
void drill_on_control_plane(const Globals& globals, const MachinesOptions& machines,
                            const ChosenBackup& chosen) {
  Driver driver(globals, machines);
  auto& runner = driver.runner;
  const auto choice = chosen(runner);
  const BackupFile backup(choice, runner,
                          told_advance("drill", runner.observed().tell, runner.stop()));
  auto& remote = driver.fleet.at(first_control_plane(driver));
  const auto path = remote.spool() / "backup";
  remote.upload(backup.bytes(), path);
  Remote::Words words{"etcd", "drill", path, "--output=" + globals.output};
  if (choice.skip_hash_check) words.emplace_back("--skip-hash-check");
  auto ending = remote.relay(words);
  driver.board.close();
  for (auto* text : {&ending.out, &ending.err, &ending.error})
    *text = replace_text(*text, path.string(), backup.name());
  print_text(ending.out);
  require_success(ending);
  print_text(ending.err, stderr);
}

void run_etcd_drill(const Globals& globals, DrillOptions options, const MachinesOptions& machines,
                    const ChosenBackup& chosen) {
  if (globals.rootfs != "/")
    throw Error("a drill cannot run with --rootfs", "remove --rootfs", Exit::usage);
  if (!machines.file.empty() && options.binary.empty() &&
      !RealFiles("/").look(manifest_path("etcd")))
    return drill_on_control_plane(globals, machines, chosen);
  LocalRunner runner(globals);
  auto& ports = runner.ports();
  options.backup = chosen(runner);
  const auto [name, seen, gaps] = drill_backup(options, runner);
  ports.report.results.push_back(drill_result(seen, name, gaps));
  print_results(ports.report, globals.output);
  require_drill_passed(seen, name);
}

}  // namespace

void add_etcd_drill(CLI::App& etcd, Session& session) {
  auto options = std::make_shared<DrillOptions>();
  auto* command = etcd.add_subcommand(
      "drill",
      "test a backup: restore it to a temporary directory, start etcd and an API server on it, and read every object");
  command->fallthrough();
  command->add_option("--etcd-binary", options->binary,
                      "etcd binary; default: that of the etcd running on this node");
  command->add_option("--work-dir", options->work_dir,
                      "directory with enough space for the data; default: /var/lib/kcluster");
  command->add_option("--cri-socket", options->cri_socket,
                      "socket of the container runtime; default: detected");
  const auto chosen = add_backup_argument(*command, options->backup);
  const auto machines = std::make_shared<MachinesOptions>();
  add_login_flags(*command, *machines);
  add_output(*command, session.globals);
  runs(*command, session, [&session, options, machines, chosen, command] {
    if (const auto* file = command->get_option("--file"); file->count() > 0)
      machines->file = file->as<std::string>();
    run_etcd_drill(session.globals, *options, *machines, chosen);
  });
}

}  // namespace kcluster
