#include "cli/etcd/object_readers.h"

#include <malloc.h>

#include "base/error.h"
#include "base/json_in.h"
#include "cli/machines/driver.h"
#include "host/memory_stream.h"
#include "kube/kubeconfig.h"
#include "kubernetes/paths.h"
#include "machines/transport/batching_api.h"
#include "phases/backup/control_plane_backups.h"
#include "phases/backup/remote_backup.h"
#include "phases/etcd/objects/words.h"

namespace kcluster {
namespace {

using Words = std::vector<std::string>;

ObjectReaders readers_here(const ObjectsOptions& options, LocalRunner& runner) {
  const auto from_backup = [&](const BackupFile& backup) {
    std::vector<SavedObject> objects;
    const auto tell = runner.observed().tell;
    with_copy_of(
        backup, options.copy, runner.ports_for_tools(), runner.stop(),
        [&](const Client& copy) { objects = select_objects(options.selection, copy, tell); });
    return objects;
  };
  const auto from_etcd = [&runner, from_backup](std::int64_t revision) {
    std::vector<SavedObject> objects;
    with_own_etcd_at(revision, runner.ports_for_tools(), runner.stop(),
                     [&](const BackupFile& snapshot) { objects = from_backup(snapshot); });
    return objects;
  };
  const auto choice = [&] {
    auto completed = options.copy.backup;
    use_own_backups(runner.observed().files, completed.file);
    return completed;
  };
  return {[&] { return history_of_own_etcd(runner.ports_for_tools()); }, from_etcd, from_backup,
          choice};
}

Words selection_flags(const ObjectSelection& selection) {
  Words words;
  if (!selection.space.empty()) words.push_back("--namespace=" + selection.space);
  if (selection.all_namespaces) words.emplace_back("--all-namespaces");
  for (const auto& each : selection.excluded) words.push_back("--exclude=" + each);
  if (selection.with_related) words.emplace_back("--with-related");
  if (selection.only_rows) words.emplace_back("--only-rows");
  return words;
}

/// Runs `etcd objects --save` there, and returns what that has saved.
std::string saved_on(Remote& remote, const Path& spool, const Words& words, const Tell& sink) {
  const auto path = spool / "objects";
  NodeCommand command{{"etcd", "objects", "--save=" + path.string()}};
  command.words.insert(command.words.end(), words.begin(), words.end());
  remote.run(command, sink);
  std::string text;
  remote.download(path, [&](std::string_view piece) { text += piece; });
  remote.remove({path});
  return text;
}

/// `source` are the last flags, and then the backup if there is one.
std::vector<SavedObject> objects_on(Remote& remote, const Path& spool, const Words& source,
                                    const ObjectSelection& selection, const Tell& sink) {
  auto words = selection_flags(selection);
  words.insert(words.end(), source.begin(), source.end());
  words.insert(words.end(), selection.words.begin(), selection.words.end());
  const auto lines = saved_on(remote, spool, words, sink);
  std::vector<SavedObject> objects;
  for (std::size_t begin = 0, end = 0; begin < lines.size(); begin = end + 1) {
    end = std::min(lines.find('\n', begin), lines.size());
    auto each =
        require_json(std::string_view(lines).substr(begin, end - begin), "the backup's objects");
    if (each.contains("missing"))
      throw NotInBackup(string_in(each, "/missing"), string_in(each, "/remedy"));
    objects.push_back(saved_object_from(std::move(each)));
  }
  return objects;
}

ObjectReaders readers_on(Remote& remote, const ObjectsOptions& options, const BackupChoice& choice,
                         const Tell& sink) {
  const auto history = [&] {
    return read_frame(MemoryBytes(saved_on(remote, remote.spool(), {"--history"}, sink)), 0,
                      nullptr);
  };
  const auto from_etcd = [&](std::int64_t revision) {
    // The first argument stands for the backup, so that no object is taken for one.
    return objects_on(remote, remote.spool(),
                      {"--etcd-revision=" + std::to_string(revision), "--", "/"}, options.selection,
                      sink);
  };
  const auto from_backup = [&](const BackupFile& backup) {
    const auto path = remote.spool() / "backup";
    remote.upload(backup.bytes(), path);
    Words source{"--", path};
    if (choice.skip_hash_check) source.insert(source.begin(), "--skip-hash-check");
    auto objects = objects_on(remote, path.parent_path(), source, options.selection, sink);
    remote.remove({path});
    return objects;
  };
  return {history, from_etcd, from_backup, [&] { return choice; }};
}

/// A line of JSON for each object, so that neither side has them all in memory twice.
std::string objects_for_driver(const ObjectsOptions& options, const ObjectsAccess& access) {
  const auto& readers = access.readers;
  try {
    std::string lines;
    for (const auto& each :
         options.etcd_revision > 0
             ? readers.from_etcd(options.etcd_revision)
             : objects_of_backup(options.copy.backup, false, readers, access.runner).objects)
      lines += saved_object_json(each).dump() + "\n";
    return lines;
  } catch (const NotInBackup& missing) {
    return Json{{"missing", missing.what()}, {"remedy", missing.remedy}}.dump();
  }
}

}  // namespace

void with_objects_access(const Globals& globals, const ObjectsOptions& options,
                         const std::function<void(const ObjectsAccess&)>& use) {
  if (globals.rootfs != "/")
    throw Error("a backup cannot be opened with --rootfs", "remove --rootfs", Exit::usage);
  // The copy is read on a thread of its own. With one heap, what that has freed is used again.
  ::mallopt(M_ARENA_MAX, 1);
  if (options.machines->file.empty()) {
    LocalRunner runner(globals);
    const auto cluster = [&] {
      const auto& ports = runner.dry_run() ? runner.observed() : runner.ports();
      return ports.http(endpoint(read_kubeconfig(paths::admin_conf, ports.files)));
    };
    return use({readers_here(options, runner), cluster, [] {}, runner});
  }
  Driver driver(globals, *options.machines);
  auto choice = options.copy.backup;
  use_backup_settings(driver.file, choice, options.seal->key_file);
  choice.control_planes = std::make_shared<ControlPlaneBackups>(driver.file, driver.fleet);
  auto& remote = driver.fleet.at(first_control_plane(driver));
  const auto cluster = [&] {
    return batching_api(remote.api(), std::bind_front(&Remote::send_to_api, &remote));
  };
  use({readers_on(remote, options, choice, driver.runner.observed().tell), cluster,
       [&] { driver.board.close(); }, driver.runner});
}

void save_for_driver(const ObjectsOptions& options, const ObjectsAccess& access) {
  std::string bytes;
  if (options.saves_history) {
    const auto history = access.readers.etcd_history();
    bytes = frame_bytes(history.header, {history.changes, ""}, nullptr);
  } else {
    bytes = objects_for_driver(options, access);
  }
  access.runner.ports_for_tools().files.write(options.saved_as, bytes, {0600, Secrecy::secret});
}

}  // namespace kcluster
