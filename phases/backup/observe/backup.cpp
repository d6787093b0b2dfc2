#include "phases/backup/observe/backup.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "host/mounts.h"
#include "kube/kubelet_flag.h"
#include "kube/pod_command.h"
#include "kube/renamed_host.h"
#include "kube/static_pod_manifests.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/image_name.h"
#include "kubernetes/paths.h"
#include "manifest/static_pod.h"
#include "node/certs/authority.h"
#include "observe/node_files.h"
#include "phases/backup/observe/file_collector.h"
#include "pki/table.h"
#include "plan/machines/file_sets.h"
#include "plan/pods/mounts.h"
#include "plan/pods/static_pod.h"
#include "report/printable.h"

namespace kcluster {
namespace {

using Words = std::vector<std::string>;

bool is_component(const std::string& name) {
  return std::ranges::count(kControlPlanePods, name) > 0;
}

/// Only older kubeadms mount all of /etc/pki, where people also keep their own keys.
bool is_trust_store(const Path& folder, const std::string& volume) {
  if (folder == "/etc/pki") return volume == "etc-pki";
  return folder == "/etc/ssl/certs" || std::ranges::count(trust_folder_candidates(), folder) > 0;
}

/// One container of a static pod.
class ContainerFiles {
 public:
  ContainerFiles(const Json& pod, const Json& container, FileCollector& collect)
      : container_(container),
        name_(string_in(container, "/name")),
        alone_({{"spec",
                 {{"containers", Json::array({container})},
                  {"volumes", list_in(pod, "/spec/volumes")}}}}),
        command_(pod_command(alone_, name_).value_or(Words{})),
        collect_(collect) {}

  /// Before anything is collected, since another pod may mount the same directory.
  void leave_out_logs_and_data() {
    for (const auto& [flag, value] : flags_of(command_)) {
      if (!value.starts_with('/')) continue;
      if (is_log_flag(flag)) collect_.leave_out_log(on_host_or_as_given(value));
      if (name_ == "etcd" && is_data_flag(flag)) collect_.leave_out(on_host_or_as_given(value));
    }
  }

  void take() {
    const FileCollector::Reader reader{
        FileRole::cluster, [this](const std::string& path) { return on_host(path); },
        is_component(name_)};
    take_flags(reader);
    collect_.follow_text(join(command_, "\n"), reader);
    for (const auto& variable : list_in(container_, "/env"))
      collect_.follow_text(string_in(variable, "/value"), reader);
    for (const auto& mount : list_in(container_, "/volumeMounts")) take_mount(mount, reader);
  }

 private:
  static bool is_data_flag(const std::string& flag) {
    return flag == flag_names::data_dir || flag == "wal-dir";
  }

  std::string on_host(const std::string& path) const { return host_path(alone_, name_, path); }

  std::string on_host_or_as_given(const std::string& path) const {
    const auto mounted = on_host(path);
    return mounted.empty() ? path : mounted;
  }

  /// A value may have several paths, as in --tls-sni-cert-key=CRT,KEY:DOMAIN.
  void take_flags(const FileCollector::Reader& reader) {
    for (const auto& [flag, value] : flags_of(command_)) {
      if (!value.starts_with('/') || is_log_flag(flag)) continue;
      const bool is_one = collect_.kind(on_host_or_as_given(value)).has_value();
      for (const auto& path : is_one ? Words{value} : words_in(value)) {
        if (!path.starts_with('/')) continue;
        if (collect_.kind(on_host_or_as_given(path)))
          collect_.follow(on_host_or_as_given(path), reader);
        else if (!on_host(path).empty() && is_component(name_) && !flag.ends_with("-dir") &&
                 !is_system_path(on_host(path)))
          collect_.note_absent(on_host(path), fmt::format("{} names it with --{}", name_, flag));
      }
    }
  }

  bool holds_etcds_data(const Path& directory) const {
    return name_ == "etcd" && std::ranges::any_of(flags_of(command_), [&](const Flag& flag) {
             return is_data_flag(flag.name) && lies_in(on_host_or_as_given(flag.value), directory);
           });
  }

  /// A directory holds what no flag names, such as the key of a CA.
  void take_mount(const Json& mount, const FileCollector::Reader& reader) {
    const Path path = on_host(string_in(mount, "/mountPath"));
    if (path.empty() || is_trust_store(path, string_in(mount, "/name")) || holds_etcds_data(path))
      return;
    if (collect_.kind(path) != Stat::Kind::folder)
      collect_.follow(path, reader);
    else if (value_in(mount, "/readOnly") == true)
      collect_.add_tree(path, FileRole::cluster);
    else
      collect_.add_tree_if_small(path, name_);
  }

  const Json& container_;
  std::string name_;
  Json alone_;  ///< a pod with only this container, which may be an init container
  Words command_;
  FileCollector& collect_;
};

class NodeFiles {
 public:
  NodeFiles(const Files& files, const Words& kubelet_command)
      : files_(files), command_(kubelet_command), collect_(files) {}

  BackupSeen observe() && {
    collect_.leave_out(Path(paths::kubernetes) / "tmp");
    collect_.add(paths::bootstrap_kubelet_conf, FileRole::reference);
    read_manifests();
    for_each_container([](ContainerFiles container) { container.leave_out_logs_and_data(); });
    take_kubelet();
    take_runtime();
    for (const auto& store : kTrustStores) collect_.add_tree(store.directory, FileRole::trust);
    take_kubernetes_directory();
    take_essentials();
    for_each_container([](ContainerFiles container) { container.take(); });
    for (const auto& pod : pods_) take_pod(pod);
    take_static_network();
    take_etcd_service();
    collect_.finish(seen_);
    seen_.record.kubelet_command = command_;
    warn_of_kms();
    return std::move(seen_);
  }

 private:
  std::string flag(const std::string& name, const char* usual = "") const {
    const auto value = running_kubelet_flag(files_, command_, name);
    return value.starts_with('/') ? value : usual;
  }

  Words names_in(const Path& directory) const {
    return collect_.kind(directory) == Stat::Kind::folder ? files_.list(directory).value_or(Words{})
                                                          : Words{};
  }

  /// The control plane's own manifests are taken even if the kubelet looks elsewhere.
  void read_manifests() {
    std::set<Path> manifests;
    for (const auto& place : {Path(paths::manifests), static_pod_path(files_, command_)})
      for (const auto& path : manifests_in(files_, place)) manifests.insert(path);
    for (const auto& path : manifests) read_manifest(path);
  }

  void read_manifest(const Path& path) {
    collect_.add(path, FileRole::static_pod);
    const auto pod = attempt([&] { return read_static_pod(files_, path); });
    if (!pod)
      return collect_.lacks("the files that a manifest names, because it cannot be read: " +
                            pod.why);
    pods_.push_back(*pod);
    if (path.filename() == "kube-apiserver.yaml")
      seen_.kubernetes_version = image_tag(pod_image(*pod, "kube-apiserver"));
  }

  void for_each_container(const std::function<void(ContainerFiles)>& visit) {
    for (const auto& pod : pods_)
      for (const char* list : {"/spec/initContainers", "/spec/containers"})
        for (const auto& container : list_in(pod, list)) visit({pod, container, collect_});
  }

  void take_pod(const Json& pod) {
    for (const char* list : {"/spec/initContainers", "/spec/containers"})
      for (const auto& container : list_in(pod, list))
        if (const auto image = string_in(container, "/image"); !image.empty()) {
          seen_.images.push_back(image);
          collect_.use_host(image.substr(0, image.find_first_of(":/")));
        }
    for (const auto& volume : list_in(pod, "/spec/volumes")) take_volume(volume);
    const auto command = pod_command(pod, "kube-apiserver").value_or(Words{});
    if (const auto certificate = flag_value(command, flag_names::tls_cert_file))
      use_served_names(host_path(pod, "kube-apiserver", *certificate));
  }

  /// A log is left out, but the kubelet needs its directory to mount it.
  void take_volume(const Json& volume) {
    const Path path = string_in(volume, "/hostPath/path");
    const auto type = string_in(volume, "/hostPath/type");
    if (!path.is_absolute()) return;
    collect_.add(path, FileRole::cluster);
    if (type.starts_with("File") || (type.empty() && collect_.kind(path) != Stat::Kind::folder))
      collect_.add_directory(path.parent_path());
  }

  /// kube-proxy may reach the API by a name that no file on this node uses.
  void use_served_names(const std::string& certificate) {
    const auto chain = attempt([&] { return read_certificates(files_, certificate); });
    if (!chain || !*chain) return;
    for (const auto& name : (*chain)->front().sans().dns)
      if (name != registered_name(files_)) collect_.use_host(name);
  }

  /// The program itself comes with its package; a script in its place is followed.
  bool is_kubelet_program(const std::string& path) const {
    constexpr std::uint64_t kLargestScript = 1U << 20U;
    return Path(path).filename() == "kubelet" && collect_.kind(path) == Stat::Kind::file &&
           files_.look(files_.resolved(path)).value_or(Stat{}).size > kLargestScript;
  }

  void take_kubelet() {
    const FileCollector::Reader reader{FileRole::kubelet, [this](const std::string& path) {
                                         return is_kubelet_program(path) ? "" : path;
                                       }};
    for (const auto& unit : kubelet_unit_files(files_)) collect_.add(unit, FileRole::unit);
    for (const auto& [path, text] : kubelet_flag_files(files_)) {
      collect_.add(path, FileRole::kubelet);
      collect_.follow_text(text, reader);
    }
    collect_.follow_text(join(command_, "\n"), reader);
    const Path root = flag("root-dir", paths::kubelet);
    collect_.add_directory(paths::kubelet);
    for (const auto& place : usual_places())
      if (place.component == components::kubelet &&
          (place.kind == FilePlace::Kind::settings || place.kind == FilePlace::Kind::kubeconfig))
        for (const auto& path : paths_in_place(place, files_)) collect_.follow(path, reader);
    collect_.follow(paths::kubelet_overrides, reader);
    collect_.add(root / "config.json", FileRole::kubelet);  // logins for registries
    const Path certificates = flag("cert-dir", paths::kubelet_pki);
    for (const char* name : {"kubelet-client-current.pem", "kubelet-server-current.pem",
                             "kubelet.crt", "kubelet.key"})
      collect_.follow(certificates / name, reader);
    for (const char* name :
         {"config-dir", "image-credential-provider-config", "image-credential-provider-bin-dir"})
      if (const auto directory = flag(name); !directory.empty())
        collect_.follow_tree(directory, reader);
  }

  /// Of the runtime's main configuration, a restore takes only the registries.
  void take_runtime() {
    const FileCollector::Reader reader{FileRole::runtime};
    collect_.add(kContainerdConfig, FileRole::reference);
    for (const auto& line : split(files_.read(kContainerdConfig).value_or(""), '\n'))
      if (line.find("_file") != line.npos || line.find("://") != line.npos)
        collect_.follow_text(line, reader);
    for (const auto& place : file_places(files_)) {
      if (!place.is_of_runtime()) continue;
      for (const auto& path : paths_in_place(place, files_))
        if (place.is_tree())
          collect_.follow_tree(path, reader);
        else if (is_for_registries(path, place))
          collect_.follow(path, reader);
    }
  }

  /// The runtime's other files belong to the machine.
  bool is_for_registries(const Path& path, const FilePlace& place) const {
    if (place.kind == FilePlace::Kind::unit) return sets_environment(path);
    if (place.kind == FilePlace::Kind::settings)
      return path.parent_path().extension() == ".d" && has_registry_settings(path);
    return place.kind == FilePlace::Kind::registries;
  }

  /// That is where a runtime gets its proxy from. Other drop-ins belong to the machine.
  bool sets_environment(const Path& path) const {
    if (collect_.kind(path) != Stat::Kind::file) return false;
    const auto lines = split(files_.read(path).value_or(""), '\n');
    const auto has = [&](const char* key) {
      return std::ranges::any_of(lines, [&](auto& line) { return trim(line).starts_with(key); });
    };
    return has("Environment") && !has("Exec");
  }

  bool has_registry_settings(const Path& path) const {
    if (collect_.kind(path) != Stat::Kind::file) return false;
    return std::ranges::any_of(words_in(files_.read(path).value_or("")), [](const auto& word) {
      return word == "global_auth_file" || word == "insecure_registries" ||
             word.starts_with(".registry");
    });
  }

  void take_kubernetes_directory() {
    const Path kubernetes(paths::kubernetes);
    for (const auto& name : names_in(kubernetes))
      if (name != "tmp" && collect_.kind(kubernetes / name) == Stat::Kind::folder)
        collect_.add_tree(kubernetes / name, FileRole::cluster);
      else
        collect_.add(kubernetes / name, FileRole::cluster);
    for (const char* kubeconfig : kControlPlaneKubeconfigs) collect_.follow(kubeconfig, {});
  }

  /// No flag names some of the keys, and their directory may have too many entries.
  void take_essentials() {
    const Path pki(paths::pki);
    for (const auto& row : certificate_table())
      for (const char* extension : {".crt", ".key"})
        collect_.add_essential(pki / (std::string(row.file) + extension));
    for (const char* name : kSharedKeyFiles) collect_.add_essential(pki / name);
    for (const char* kubeconfig : kControlPlaneKubeconfigs) collect_.add_essential(kubeconfig);
    for (const char* pod : kControlPlanePods) collect_.add_essential(manifest_path(pod));
  }

  /// A pod network writes its own file again, but nobody does that for one written by hand.
  void take_static_network() {
    const auto directory = Path(paths::cni_config).parent_path();
    for (const auto& name : names_in(directory)) {
      if (collect_.kind(directory / name) != Stat::Kind::file) continue;
      const auto root = parse_json(files_.read(directory / name).value_or(""));
      const auto& first = root.contains("plugins") ? value_in(root, "/plugins/0") : root;
      const auto type = string_in(first, "/type");
      if ((type == "bridge" || type == "ptp") && directory / name != paths::cni_config)
        collect_.add(directory / name, FileRole::network);
    }
  }

  /// An etcd that runs beside the kubelet, as kubespray installs it. Its administrator restores it.
  void take_etcd_service() {
    collect_.follow(Path(paths::systemd_units) / "etcd.service",
                    {FileRole::reference, [](const std::string& path) {
                       return Path(path).parent_path().filename() == "bin" ? "" : path;
                     }});
  }

  // the keys of such a provider are elsewhere
  void warn_of_kms() {
    for (const auto& path : seen_.files) {
      const auto text = files_.read(path).value_or("");
      if (text.find("kind: EncryptionConfiguration") != text.npos && text.find("kms:") != text.npos)
        seen_.warnings.push_back(
            path.string() +
            " uses a KMS plugin: without its keys the Secrets in the backup cannot be decrypted");
    }
  }

  const Files& files_;
  const Words& command_;
  FileCollector collect_;
  std::vector<Json> pods_;
  BackupSeen seen_;
};

}  // namespace

Json BackupSeen::about() const {
  Json made{{"kubernetesVersion", kubernetes_version},
            {"images", images},
            {"node", node_record_json(record)}};
  if (!warnings.empty()) made["warnings"] = warnings;
  return made;
}

std::string running_kubelet_flag(const Files& files, const Words& command,
                                 const std::string& name) {
  return command.empty() ? kubelet_flag(files, "--" + name).value
                         : flag_value(command, name).value_or("");
}

BackupSeen observe_backup(const Files& files, const Words& kubelet_command) {
  return NodeFiles(files, kubelet_command).observe();
}

BackupSeen observe_backup(const Files& files) {
  auto seen = observe_backup(files, kubelet_process_command(files));
  for (const auto& [path, namer] : seen.absent)
    seen.warnings.push_back(printable(
        fmt::format("the backup lacks {}: {}, but it does not exist", path.string(), namer)));
  return seen;
}

}  // namespace kcluster
