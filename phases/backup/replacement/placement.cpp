#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "base/text.h"
#include "config/machines.h"
#include "host/mounts.h"
#include "kube/kubelet_flag.h"
#include "kubernetes/node_files.h"
#include "kubernetes/paths.h"
#include "manifest/containerd_toml.h"
#include "phases/backup/observe/file_collector.h"
#include "phases/backup/replacement/draft.h"
#include "phases/backup/replacement/volumes.h"
#include "plan/machines/few_names.h"
#include "plan/machines/file_sets.h"

namespace kcluster {
namespace replacement {
namespace {

using Words = std::vector<std::string>;
using Group = RestoredFile::Group;

std::shared_ptr<const Secret> secret(std::string text) {
  return std::make_shared<const Secret>(std::move(text));
}

/// Where a file outweighs those of its name in all other directories of systemd.
Path strongest_place(const Path& unit) {
  const Path directory = paths::systemd_units;
  return unit.extension() == ".conf" ? directory / "kubelet.service.d" / unit.filename()
                                     : directory / unit.filename();
}

Words settings_in_unit(const std::string& text) {
  Words lines;
  for (const auto& line : split(text, '\n'))
    if (const auto bare = trim(line); !bare.empty() && !bare.starts_with('#'))
      lines.emplace_back(bare);
  return lines;
}

bool is_containerd_socket(const std::string& socket) {
  return socket.find("containerd") != std::string::npos;
}

/// A file outside of both runtimes' directories, such as one with logins, may serve either.
bool serves_runtime(const Path& path, bool is_containerd) {
  const auto directory = path.parent_path().filename();
  if (is_containerd)
    return !lies_in(path, "/etc/containers") && !lies_in(path, "/etc/crio") &&
           directory != "crio.service.d";
  return !lies_in(path, "/etc/containerd") && directory != "containerd.service.d";
}

/// A machine's packages bring their own versions of these files.
bool is_replaced(FileRole role) {
  return role == FileRole::kubelet || role == FileRole::unit || role == FileRole::runtime ||
         role == FileRole::static_pod;
}

class Placement {
 public:
  explicit Placement(Draft& draft)
      : draft_(draft),
        machine_(draft.machine_files),
        seen_(observe_backup(draft.files, draft.plan.kubelet_command)) {}

  void run() {
    place_directories();
    place_links();
    for (const auto& [name, role] : seen_.roles)
      if (is_restored(name, role)) place_file(name, role);
    place_units();
    place_mounted_paths();
    place_hosts();
    place_containerd_config();
    plan_runtime_restart();
    note_extras();
    auto result = std::make_shared<MemoryFiles>(&machine_);
    for (const auto group : {Group::machine, Group::node, Group::static_pods})
      write_restored(draft_.plan.files, group, *result);
    draft_.plan.result = result;
  }

 private:
  void add(RestoredFile file) {
    if (placed_.insert(file.path).second) draft_.plan.files.push_back(std::move(file));
  }

  void add_directory(const Path& path, FileAttributes attributes) {
    if (!machine_.look(path)) add({path, Stat::Kind::folder, nullptr, attributes});
  }

  std::string machine_socket() const {
    const auto& socket = draft_.machine.cri_socket;
    return socket.empty() ? archived_socket(draft_.archived) : socket;
  }

  bool has_containerd() const { return is_containerd_socket(machine_socket()); }
  bool had_containerd() const { return is_containerd_socket(archived_socket(draft_.archived)); }

  bool is_restored(const Path& path, FileRole role) const {
    if (role == FileRole::runtime) return serves_runtime(path, has_containerd());
    if (role == FileRole::network) return !draft_.own.renames();
    return role != FileRole::reference && role != FileRole::unit;
  }

  void place_directories() {
    const auto runtime_files = draft_.paths_of(FileRole::runtime);
    for (const auto& [path, attributes] : seen_.record.directories) {
      const bool is_for_other_runtime =
          std::ranges::any_of(runtime_files, [&, &directory = path](const Path& file) {
            return lies_in(file, directory) && !is_restored(file, FileRole::runtime);
          });
      if (!is_for_other_runtime) add_directory(path, attributes);
    }
  }

  /// Where the machine has something in a link's place, the files go there as copies.
  void place_links() {
    for (const auto& [path, target] : seen_.record.links) {
      const auto stat = machine_.look(path);
      const bool is_free = !stat ||
                           (stat->kind == Stat::Kind::folder && machine_.list(path) == Words{}) ||
                           (stat->kind != Stat::Kind::folder && lies_in(path, paths::kubelet));
      if (!is_free && machine_.resolved(path) != target) blocked_links_.push_back(path);
      if (!is_free) continue;
      // A relative link also works in a container that mounts its directory elsewhere.
      const auto parent = path.parent_path();
      const auto text = lies_in(target, parent) ? target.lexically_relative(parent) : target;
      add({path, Stat::Kind::link, secret(text.string()), {}});
    }
  }

  void place_file(const Path& name, FileRole role) {
    const bool is_blocked =
        std::ranges::any_of(blocked_links_, [&](const Path& link) { return lies_in(name, link); });
    const auto real = draft_.files.resolved(name);
    const auto stat = draft_.files.look(real).value_or(Stat{});
    const auto group = role == FileRole::static_pod                           ? Group::static_pods
                       : role == FileRole::runtime || role == FileRole::trust ? Group::machine
                                                                              : Group::node;
    place({machine_.resolved(is_blocked ? name : real),
           Stat::Kind::file,
           secret(draft_.files.read(real).value_or("")),
           {stat.mode, stat.uid, stat.gid},
           group},
          role);
  }

  bool is_client_file_of_external_etcd(const Path& path) const {
    const auto& etcd = draft_.before.cluster.external_etcd;
    return etcd && (path == etcd->ca_file || path == etcd->cert_file || path == etcd->key_file);
  }

  /// Whether another content means that the machine has, or had, another cluster.
  bool belongs_to_cluster(const RestoredFile& file, FileRole role) const {
    const auto& text = file.content->reveal();
    const bool has_credentials = text.find("-----BEGIN") != std::string::npos ||
                                 text.find("certificate-authority") != std::string::npos;
    return (lies_in(file.path, paths::kubernetes) ||
            lies_in(file.path, draft_.before.cluster.certificates_dir)) &&
           (role != FileRole::kubelet || has_credentials) &&
           !is_client_file_of_external_etcd(file.path);
  }

  void place(RestoredFile file, FileRole role) {
    if (placed_.contains(file.path)) return;
    const auto present = machine_.read(file.path);
    if (!present || *present == file.content->reveal()) return add(std::move(file));
    const bool is_managed = draft_.machine.is_managed(file.path);
    const bool is_clusters = belongs_to_cluster(file, role);
    if (!is_managed && is_clusters && !draft_.machine.has_begun)
      throw Error(file.path.string() + " already exists and differs from the backup's",
                  "move it away; or, if this machine had another cluster: kcluster reset",
                  Exit::usage);
    if (is_managed || (!is_clusters && !is_replaced(role))) {
      placed_.insert(file.path);
      return draft_.change(fmt::format("{} stays as {} has it; the archive has another version",
                                       file.path.string(),
                                       is_managed ? "the Machines file" : "this machine"));
    }
    file.keeps_copy = !is_clusters;
    if (file.keeps_copy) replaced_.push_back(file.path);
    add(std::move(file));
  }

  /// The machine's packages keep their files, and are outweighed from /etc where they differ.
  void place_units() {
    std::map<Path, std::string> own;
    for (const auto& path : kubelet_unit_files(machine_))
      own[strongest_place(path)] = machine_.read(path).value_or("");
    const auto archived = kubelet_unit_files(draft_.files);
    for (const auto& path : archived) {
      const auto text = draft_.files.read(path).value_or("");
      const auto node = own.extract(strongest_place(path));
      if (!node || settings_in_unit(node.mapped()) != settings_in_unit(text))
        place({strongest_place(path), Stat::Kind::file, secret(text), {0644}}, FileRole::unit);
    }
    if (archived.empty()) return;
    for (const auto& [path, text] : own) {
      const auto starts_kubelet = [](const auto& line) { return line.starts_with("ExecStart="); };
      if (path.extension() != ".conf" || draft_.machine.is_managed(path) ||
          std::ranges::none_of(settings_in_unit(text), starts_kubelet))
        continue;
      place({path,
             Stat::Kind::file,
             secret("# Switched off by kcluster etcd restore: the kubelet ran without it.\n"),
             {0644}},
            FileRole::unit);
      draft_.change(
          fmt::format("the drop-in {} is switched off, because the kubelet ran without it",
                      path.filename().string()));
    }
  }

  /// The kubelet starts no pod whose hostPath lacks the stated type. It creates no directory for a
  /// FileOrCreate, and where a path without a type is missing, the runtime creates a directory.
  void place_mounted_paths() {
    for (const auto& volume : host_volumes(draft_.files)) {
      const auto& path = volume.path;
      if (draft_.files.look(path) || machine_.look(path)) continue;
      if (volume.type == "Directory") add_directory(path, {});
      if (volume.type == "FileOrCreate") add_directory(path.parent_path(), {});
      if (volume.is_log && (volume.type == "File" || volume.type.empty()))
        add({path, Stat::Kind::file, secret(""), {0600}});
    }
  }

  /// A copy must not find the original's endpoint.
  void place_hosts() {
    const auto path = machine_.resolved(kHostsFile);
    auto text = machine_.read(path).value_or("");
    const auto present = parse_hosts(text);
    auto shared = draft_.own;
    shared.address = successor_address(draft_.archived, draft_.machine);
    auto wanted = draft_.archived.record().hosts;
    if (const auto own = wanted.find(shared.old_name); own != wanted.end())
      wanted.emplace(shared.name, draft_.own.addresses_in(own->second));
    const auto endpoint = split(draft_.before.cluster.control_plane_endpoint, ':').front();
    Words added;
    for (const auto& [name, old] : wanted) {
      if (draft_.machine.is_copy && name == endpoint) continue;
      const auto address = (name == shared.name ? draft_.own : shared).addresses_in(old);
      if (const auto own = present.find(name); own != present.end()) {
        if (name == endpoint && own->second != address)
          draft_.change(fmt::format("{} resolves the endpoint {} to {}; the archive has {}",
                                    kHostsFile, name, own->second, old));
        continue;
      }
      added.push_back(address + " " + name);
      text += (text.empty() || text.ends_with('\n') ? "" : "\n") + added.back() + "\n";
    }
    if (added.empty()) return;
    add({path, Stat::Kind::file, secret(text), {0644}, Group::machine});
    draft_.change(fmt::format("{} gets the line \"{}\"", kHostsFile, join(added, "\" and \"")));
  }

  /// Settings that the user or the Machines file has given this machine outweigh the archived ones.
  void place_containerd_config() {
    if (!has_containerd() || !had_containerd() || !draft_.archived.has_record() ||
        draft_.machine.has_managed_registries)
      return;
    const auto archived = draft_.files.read(kContainerdConfig).value_or("");
    const bool has_hosts = std::ranges::any_of(draft_.plan.files, [](const RestoredFile& each) {
      return each.path.filename() == "hosts.toml";
    });
    if (!has_hosts && !has_inline_registries(archived)) return;
    const auto path = machine_.resolved(kContainerdConfig);
    const auto own = machine_.read(path).value_or("");
    const auto text = secret(with_registry_settings(own, archived));
    const bool is_edited = text->reveal() != own;
    if (is_edited && has_inline_registries(own))
      return draft_.gap(fmt::format(
          "the archived registry settings are not restored, because this machine's {} has its own",
          kContainerdConfig));
    if (!is_edited && !draft_.machine.has_begun) return;
    const unsigned mode =
        has_inline_registries(text->reveal()) ? 0600 : 0644;  // It may have logins.
    add({path, Stat::Kind::file, text, {mode}, Group::machine, is_edited});
    draft_.change(fmt::format("{} gets the archived registry settings", kContainerdConfig));
  }

  /// An interrupted run may have written the files without restarting what reads them.
  void plan_runtime_restart() {
    std::vector<Path> written;
    for (const auto& file : draft_.plan.files)
      if (is_read_at_runtime_start(file) &&
          (draft_.machine.has_begun || machine_.read(file.path) != file.content->reveal()))
        written.push_back(file.path);
    for (const auto& store : kTrustStores)
      if (std::ranges::any_of(written,
                              [&](const Path& it) { return lies_in(it, store.directory); })) {
        draft_.plan.trust_updates.emplace_back(store.update);
        draft_.change(fmt::format("the system trusts the archived CAs in {}", store.directory));
      }
    const auto unit = runtime_unit(machine_socket());
    if (written.empty() || unit.empty()) return;
    draft_.plan.restarted_runtime = unit;
    draft_.change(fmt::format("{} restarts, to read {}", runtime_of_socket(machine_socket()),
                              few_names(Words(written.begin(), written.end()))));
  }

  void note_extras() {
    if (!replaced_.empty())
      draft_.change(fmt::format("this machine's {} {} replaced, with a copy below {}",
                                join(replaced_, ", "), replaced_.size() == 1 ? "is" : "are",
                                kReplacedFiles));
    for (const auto& path : draft_.paths_of(FileRole::network))
      if (draft_.own.renames())
        draft_.gap(path.string() +
                   " is not restored: a node with another name gets another pod range");
    Words others;
    const auto runtime = draft_.paths_of(FileRole::runtime);
    for (const auto& path : runtime)
      if (serves_runtime(path, had_containerd()) && !is_restored(path, FileRole::runtime))
        others.push_back(path);
    if (!others.empty())
      draft_.gap("this machine has another runtime, so these registry settings are not restored: " +
                 few_names(others));
  }

  Draft& draft_;
  const Files& machine_;
  BackupSeen seen_;
  std::set<Path> placed_;
  std::vector<Path> blocked_links_;
  Words replaced_;
};

void keep_copy(const Path& path, Files& files) {
  const auto copy = kReplacedFiles + path.string();
  const auto text = files.read(path);
  if (!text || files.look(copy)) return;
  files.make_dir(paths::machine_setup, 0755);
  files.write(copy, *text, {0600, Secrecy::secret});
}

}  // namespace

void place_on_machine(Draft& draft) { Placement(draft).run(); }

}  // namespace replacement

// containerd reads its hosts files at each pull.
bool is_read_at_runtime_start(const RestoredFile& file) {
  return file.group == RestoredFile::Group::machine && file.kind == Stat::Kind::file &&
         file.path.filename() != "hosts" && !is_read_at_each_use(file.path.native());
}

void write_restored(const std::vector<RestoredFile>& all, RestoredFile::Group group, Files& files) {
  for (const auto& [path, kind, content, attributes, its_group, keeps_copy] : all) {
    // Directories and links come first of all, since files of every group may lie in them.
    if ((kind == Stat::Kind::file ? its_group : RestoredFile::Group::machine) != group) continue;
    if (keeps_copy) replacement::keep_copy(path, files);
    if (kind == Stat::Kind::link) {
      if (const auto stat = files.look(path); stat && stat->kind == Stat::Kind::folder)
        files.remove(path);
      files.link(content->reveal(), path);
      continue;
    }
    if (kind == Stat::Kind::folder) {
      if (!files.look(path.parent_path())) files.make_dir(path.parent_path(), 0755);
      files.make_dir(path, attributes.mode);
    } else {
      files.write(path, content->reveal(), {attributes.mode, Secrecy::secret});
    }
    if (attributes.uid != 0 || attributes.gid != 0) files.own(path, attributes.uid, attributes.gid);
  }
}

}  // namespace kcluster
