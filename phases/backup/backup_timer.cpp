#include "phases/backup/backup_timer.h"

#include "base/error.h"
#include "base/text.h"
#include "config/duration.h"
#include "manifest/units.h"
#include "node/reach.h"
#include "node/timer_unit.h"
#include "phases/backup/open_backup.h"
#include "phases/backup/store_access.h"
#include "plan/backup_timer_argument.h"
#include "s3/no_credentials.h"
#include "status/backup_timer.h"
#include "status/saved_changes.h"

namespace kcluster {
namespace {

void add_store(const S3Options& options, const Ports& ports, BackupTimerPlan& plan) {
  const auto access = store_access(options, ports);
  if (!access.identity->session_token.empty())
    throw NoCredentials("temporary credentials would expire, and the scheduled backups with them",
                        "use an access key without AWS_SESSION_TOKEN", Exit::usage);
  const auto add = [&](const char* flag, const std::string& value) {
    if (!value.empty()) plan.arguments.insert(plan.arguments.end(), {flag, value});
  };
  add("--s3-endpoint", access.endpoint);
  add("--s3-region", access.identity->region);
  add("--s3-credentials-file", kBackupTimerFiles / "credentials");
  add("--s3-profile", "default");
  if (options.timeout != S3Options().timeout) add("--s3-timeout", std::to_string(options.timeout));
  plan.files["credentials"] = credentials_text(access);
  if (access.ca.empty()) return;
  add("--s3-ca-file", kBackupTimerFiles / "ca.crt");
  plan.files["ca.crt"] = Secret(access.ca);
}

void add_etcd_flags(const EtcdSeen& access, std::vector<std::string>& words) {
  if (!access.endpoints.empty())
    words.insert(words.end(), {"--endpoints", join(access.endpoints, ",")});
  for (const auto& [flag, file] :
       {std::pair{"--cacert", access.authority_file}, std::pair{"--cert", access.certificate_file},
        std::pair{"--key", access.key_file}})
    if (!file.empty()) words.insert(words.end(), {flag, absolute(file)});
}

/// Removes those that the command no longer names.
void write_timer_files(const BackupTimerPlan& plan, Files& files) {
  if (!plan.files.empty()) files.make_dir(kBackupTimerFiles, 0700);
  for (const auto& [name, text] : plan.files)
    files.write(kBackupTimerFiles / name, text.reveal(), {0600, Secrecy::secret});
  for (const auto& name : files.list(kBackupTimerFiles).value_or(std::vector<std::string>{}))
    if (std::ranges::count(plan.arguments, (kBackupTimerFiles / name).string()) == 0)
      files.remove(kBackupTimerFiles / name);
}

void install_changes_timer(std::vector<std::string> command, Ports& ports) {
  std::ranges::replace(command, std::string(kKeepChangesFlag), "--changes-only");
  install_timer({etcd_changes_timer, changes_service(command), changes_timer(),
                 "run `kcluster etcd backup --changes-only` every minute"},
                ports.files, ports.system, ports.tell);
}

void remove_changes_timer(Ports& ports) {
  remove_timer(etcd_changes_timer, ports.files, ports.system);
  forget_saved_changes(ports.files);
}

}  // namespace

BackupTimerPlan plan_backup_timer(const BackupRequest& request, const BackupKeyFile& key,
                                  const std::string& schedule, const Ports& ports) {
  if (request.encrypt && key.path.empty())
    throw Error("a timer cannot prompt for a passphrase", "encrypt with --key-file or --public-key",
                Exit::usage);
  const bool remote = is_s3_url(request.place);
  BackupTimerPlan plan{
      {"etcd", "backup", remote ? request.place : absolute(request.place), "--progress", "lines"}};
  auto& words = plan.arguments;
  const auto& [keep, keep_for] = request.retention;
  if (keep > 0) words.insert(words.end(), {"--keep", std::to_string(keep)});
  if (keep_for > Seconds(0)) words.insert(words.end(), {"--keep-for", duration_text(keep_for)});
  if (request.snapshot_only) words.emplace_back("--snapshot-only");
  if (request.encrypt)
    words.insert(words.end(),
                 {"--encrypt", key.is_public ? "--public-key" : "--key-file", absolute(key.path)});
  else if (remote)
    words.emplace_back("--no-encrypt");
  if (request.drill) words.emplace_back("--drill");
  if (request.keeps_changes) words.emplace_back(kKeepChangesFlag);
  add_etcd_flags(request.access, words);
  if (remote) {
    words.insert(words.end(), {"--once-per", schedule});
    add_store(request.store, ports, plan);
  }
  return plan;
}

void install_backup_timer(const BackupRequest& request, const BackupKeyFile& key,
                          const std::string& schedule, Runner& runner) {
  auto& ports = runner.ports();
  const auto seen = ports.files.look(ports.files.resolved(absolute(request.place)));
  if (is_s3_url(request.place))
    BackupStore(request.place, request.store, runner).check_access();  // now, not at night
  else if (!seen || seen->kind != Stat::Kind::folder)
    throw Error(request.place + " is not a directory", "specify the directory for the backups",
                Exit::usage);
  else
    output_path(Path(absolute(request.place)) / backup_name(request.names(), ports.clock.now()),
                backup_output(), ports.files);
  const auto plan = plan_backup_timer(request, key, schedule, ports);
  auto command = plan.arguments;
  command.insert(command.begin(), ports.system.facts().program);
  const TimerUnit unit{etcd_backup_timer, backup_service(command), backup_timer(schedule),
                       "schedule `kcluster etcd backup`"};
  write_timer_files(plan, ports.files);
  note_backup_conflict("", ports.files);
  // First, because `apply` sees only in the other unit whether this one is there.
  request.keeps_changes ? install_changes_timer(command, ports) : remove_changes_timer(ports);
  install_timer(unit, ports.files, ports.system, ports.tell);
  ports.report.results.push_back(timer_result(etcd_backup_timer, schedule, command));
}

void remove_backup_timer(Ports& ports) {
  remove_changes_timer(ports);
  remove_timer(etcd_backup_timer, ports.files, ports.system);
  ports.files.remove(paths::backup_due);
  write_timer_files({}, ports.files);
  note_backup_conflict("", ports.files);
}

}  // namespace kcluster
