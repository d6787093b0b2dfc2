#include "phases/backup/archived_node.h"

#include <utility>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "config/join.h"
#include "kube/kubelet_flag.h"
#include "kube/pod_command.h"
#include "kube/renamed_host.h"
#include "kubernetes/control_plane.h"
#include "manifest/static_pod.h"
#include "node/rebuild_configuration.h"
#include "observe/etcd.h"
#include "phases/backup/archive.h"
#include "plan/pods/mounts.h"
#include "report/template.h"

namespace kcluster {
namespace {

std::string text_of(const tar::Entry& entry, const FileBytes& bytes) {
  std::string text(entry.size, '\0');
  bytes.read(entry.offset, text);
  return text;
}

/// nullopt: the entry is no file of the node, or its name is not a plain absolute path.
std::optional<Path> archived_path(const tar::Entry& entry) {
  const std::string head = archive::files_folder;
  if (!entry.name.starts_with(head + "/")) return std::nullopt;
  const Path path(entry.name.substr(head.size()));
  return path == path.lexically_normal() ? std::optional(path) : std::nullopt;
}

Json readable_pod(const Files& files, const std::string& component) {
  return attempt([&] { return manifest_pod(files, component); }).value.value_or(Json());
}

/// An older archive lacks the kubelet's certificate, which has the name.
std::string name_in_kubelet_files(const Files& files) {
  constexpr std::string_view kUser = "system:node:";
  if (const auto given = kubelet_flag(files, "--hostname-override").value;
      !given.empty() && given.find_first_of("$%") == std::string::npos)
    return lower(given);
  const Secret kubeconfig(files.read(paths::kubelet_conf).value_or(""));
  const auto& text = kubeconfig.reveal();
  const auto user = text.find(kUser);
  if (user == std::string::npos) return "";
  const auto begin = user + kUser.size();
  return text.substr(begin, text.find_first_of("@\"' \r\n", begin) - begin);
}

/// The backup was taken from a running etcd. If no manifest starts it, it is external, whatever
/// kubeadm-config says, and even on this very machine.
void locate_etcd(const Files& files, ClusterConfiguration& cluster) {
  const auto flag = [&](const char* name) { return component_file(files, "kube-apiserver", name); };
  const auto servers = component_flag(files, "kube-apiserver", flag_names::etcd_servers);
  if (files.look(manifest_path("etcd")))
    cluster.external_etcd.reset();
  else if (!servers.empty())
    cluster.external_etcd = {
        split(servers, ','), {}, flag("etcd-cafile"), flag("etcd-certfile"), flag("etcd-keyfile")};
}

}  // namespace

ArchivedNode::ArchivedNode(const ArchiveSeen& archive, const FileBytes& bytes)
    : record_(parse_node_record(value_in(archive.manifest, "/node"))),
      has_record_(archive.manifest.contains("node")) {
  for (const auto& entry : archive.files)
    if (const auto path = archived_path(entry))
      archived_.push_back({*path, entry.mode & 0777U, Secret(text_of(entry, bytes))});
    else if (entry.name == archive::configuration_name)
      configuration_ = text_of(entry, bytes);
  files_ = copy_files();
  // Earlier releases took the value of --tls-sni-cert-key, "CRT,KEY", for one file that is missing.
  for (const auto& warning : list_in(archive.manifest, "/warnings"))
    if (has_record_ || json_text(warning).find("--tls-sni-cert-key") == std::string::npos)
      warnings_.push_back(json_text(warning));
}

// These archives have the path nowhere else, and their wording can no longer change.
bool ArchivedNode::has_warned_of(const Path& lacked) const {
  return !has_record_ && std::ranges::any_of(warnings_, [&](const std::string& warning) {
    return warning.starts_with("the backup lacks " + lacked.string() + ": ");
  });
}

ArchivedNode::ArchivedNode(const BackupSeen& seen, const Files& files, std::string configuration)
    : record_(seen.record), configuration_(std::move(configuration)) {
  for (const auto& path : seen.files)
    if (const auto stat = files.look(files.resolved(path)))
      archived_.push_back({path, stat->mode & 0777U, Secret(files.read(path).value_or(""))});
  files_ = copy_files();
}

std::unique_ptr<MemoryFiles> ArchivedNode::copy_files() const {
  auto files = std::make_unique<MemoryFiles>();
  for (const auto& [path, target] : record_.links) files->link(target, path);
  for (const auto& [path, attributes] : record_.directories) {
    files->make_dir(files->resolved(path), attributes.mode);
    files->own(files->resolved(path), attributes.uid, attributes.gid);
  }
  for (const auto& file : archived_) {
    const auto place = files->resolved(file.path);
    files->write(place, file.content.reveal(), {file.mode, Secrecy::secret});
    if (const auto owner = record_.owners.find(file.path); owner != record_.owners.end())
      files->own(place, owner->second.uid, owner->second.gid);
  }
  return files;
}

std::optional<ClusterConfiguration> ArchivedNode::stored_configuration() const {
  return attempt([&] { return load_stored_cluster(configuration_, archive::configuration_name); })
      .value;
}

const Config& ArchivedNode::configuration() const {
  if (!running_) running_ = running_configuration(stored_configuration(), *files_);
  return *running_;
}

Config running_configuration(const std::optional<ClusterConfiguration>& stored,
                             const Files& files) {
  Config config;
  config.cluster = stored.value_or(ClusterConfiguration{});
  if (files.look(paths::admin_conf)) config.cluster.control_plane_endpoint.clear();
  read_node_settings(files, config);
  read_cluster_settings(files, config);
  locate_etcd(files, config.cluster);
  if (const auto name = name_in_kubelet_files(files); !name.empty() && !registered_name(files))
    config.init.node.name = name;
  return config;
}

std::string component_flag(const Files& files, const std::string& component,
                           const std::string& name) {
  const auto pod = readable_pod(files, component);
  const auto command = pod_command(pod, string_in(pod_container(pod, component), "/name"));
  return command ? flag_value(*command, name).value_or("") : "";
}

std::string component_file(const Files& files, const std::string& component,
                           const std::string& name) {
  const auto path = component_flag(files, component, name);
  const auto mounted = host_path(readable_pod(files, component), component, path);
  return mounted.empty() ? path : mounted;
}

}  // namespace kcluster
