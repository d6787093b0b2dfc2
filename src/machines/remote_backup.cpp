#include "machines/remote_backup.h"

#include "base/text.h"
#include "host/stream.h"
#include "pki/digest.h"
#include "report/columns.h"

namespace kcluster {
namespace {

/// The machine verifies the backup; its checksum shows that the same bytes arrived.
Json fetch_backup(Remote& remote, std::vector<std::string> words, const Secret& key,
                  NewFile& file) {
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

void back_up_remotely(const RemoteBackup& backup, const MachinesFile& file, Fleet& fleet,
                      Ports& ports) {
  const auto& [request, target, seal, key_flag] = backup;
  std::vector<std::string> words;
  if (request.snapshot_only) words = {"--snapshot-only"};
  if (request.encrypt) words = {"--encrypt", key_flag};
  for (const auto& machine : file.machines) {
    if (!machine.control_plane) break;
    const auto saved = ports.files.create(target.file, {0600, Secrecy::secret});
    Json snapshot;
    if (!fleet.attempt_on(machine.name, [&] {
          snapshot =
              fetch_backup(fleet.at(machine), words, backup.seal.secret, *saved).at("snapshot");
        }))
      continue;
    for (const auto& skipped : fleet.failures()) fleet.warn(skipped.name, skipped.what);
    if (words.empty())
      fleet.warn(machine.name, "the backup contains the cluster's private keys: store it safely");
    snapshot["file"] = target.file.string();
    ports.report.results.push_back(
        {"snapshot", snapshot,
         columns({{"MACHINE", "REVISION", "FILE"},
                  {machine.name, snapshot["revision"].dump(), target.file.string()}})});
    prune_target(request, target, &seal, ports);
    return;
  }
  fleet.require_no_failure();
}

}  // namespace kcluster
