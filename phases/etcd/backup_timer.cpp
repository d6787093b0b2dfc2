#include "phases/etcd/backup_timer.h"

#include "base/error.h"
#include "base/text.h"
#include "manifest/units.h"
#include "phases/reach.h"
#include "phases/timer_unit.h"

namespace kcluster {
namespace {

// what the timer runs is this command with what it was told here
std::vector<std::string> timer_command(const BackupRequest& options, const std::string& key_file,
                                       const std::string& program) {
  std::vector<std::string> words{program,      "etcd", "backup", absolute(options.place),
                                 "--progress", "lines"};
  if (options.keep) words.insert(words.end(), {"--keep", std::to_string(options.keep)});
  if (options.snapshot_only) words.push_back("--snapshot-only");
  if (options.encrypt) words.insert(words.end(), {"--encrypt", "--key-file", absolute(key_file)});
  const auto& access = options.access;
  if (!access.endpoints.empty())
    words.insert(words.end(), {"--endpoints", join(access.endpoints, ",")});
  for (const auto& [flag, file] :
       {std::pair{"--cacert", access.authority_file}, std::pair{"--cert", access.certificate_file},
        std::pair{"--key", access.key_file}})
    if (!file.empty()) words.insert(words.end(), {flag, absolute(file)});
  return words;
}

}  // namespace

void install_backup_timer(const BackupRequest& request, const std::string& key_file,
                          const std::string& schedule, Ports& ports) {
  const auto seen = ports.files.look(ports.files.resolved(absolute(request.place)));
  if (!seen || seen->kind != Stat::Kind::folder)
    throw Error(request.place + " is not a directory", "specify the directory for the backups",
                Exit::usage);
  if (request.encrypt && key_file.empty())
    throw Error("a timer cannot prompt for a passphrase", "encrypt with --key-file", Exit::usage);
  const auto command = timer_command(request, key_file, ports.system.facts().program);
  install_timer({etcd_backup_timer, backup_service(command), backup_timer(schedule),
                 "schedule `kcluster etcd backup`"},
                ports.files, ports.system, ports.tell);
  ports.report.results.push_back(timer_result(etcd_backup_timer, schedule, command));
}

}  // namespace kcluster
