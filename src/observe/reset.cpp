#include "observe/reset.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "observe/etcd.h"
#include "observe/node.h"
#include "plan/pods/mounts.h"

namespace kcluster {
namespace {

constexpr std::chrono::seconds kShort{2};  // the user waits to be asked

/// A file's one document; null when it cannot be read.
Json document(const std::string& path, const Files& files) {
  const auto read = attempt([&]() -> Json {
    const auto text = files.read(path);
    return text ? first_mapping(*text, path).value_or(Json()) : Json();
  });
  return read ? *read : Json();
}

Json manifest(const std::string& component, const Files& files) {
  return attempt([&] { return manifest_pod(files, component); }).value.value_or(Json());
}

std::string flag(const Json& pod, const std::string& component, const char* name) {
  const auto command = pod_command(pod, component);
  return command ? flag_value(*command, name).value_or("") : "";
}

/// The host's folder behind etcd's own, whatever the volume is called and wherever it is mounted.
std::string data_dir(const Json& pod) {
  const auto inside = flag(pod, "etcd", flag_names::data_dir);
  if (const auto host = host_path(pod, "etcd", inside); !host.empty()) return host;
  for (const auto& volume : list_in(pod, "/spec/volumes"))
    if (string_in(volume, "/name") == "etcd-data") return string_in(volume, "/hostPath/path");
  return inside;
}

std::optional<unsigned> count_members(const Files& files, const OpenEtcd& open) {
  const auto count = attempt([&]() -> unsigned {
    auto access = etcd_access(observe_etcd(files).value_or(EtcdSeen{}), files);
    access.timeout = kShort;
    return static_cast<unsigned>(open(access)->members(Etcd::Reading::serializable).size());
  });
  return count.value;
}

}  // namespace

std::optional<SeenEtcdPod> observe_etcd_pod(const Files& files) {
  const auto pod = manifest("etcd", files);
  SeenEtcdPod seen{flag(pod, "etcd", "name"),
                   flag(pod, "etcd", "initial-advertise-peer-urls"),
                   data_dir(pod),
                   {}};
  if (seen.data_dir.empty()) return std::nullopt;
  seen.started_alone = flag(pod, "etcd", "initial-cluster").find(',') == std::string::npos;
  if (const auto client = attempt([&] { return observe_etcd(files); }); client && *client)
    seen.client = {(*client)->endpoints, (*client)->authority_file, (*client)->certificate_file,
                   (*client)->key_file};
  return seen;
}

namespace {

/// A stacked etcd whose manifest was taken away is none.
std::string external_etcd(const Files& files) {
  const auto servers =
      flag(manifest("kube-apiserver", files), "kube-apiserver", flag_names::etcd_servers);
  const bool stacked = servers == "https://127.0.0.1:2379" || servers == "https://[::1]:2379";
  return stacked ? "" : servers;
}

std::string ca_file(const Files& files) {
  const auto trusted =
      flag(manifest("kube-apiserver", files), "kube-apiserver", flag_names::client_ca_file);
  if (!trusted.empty()) return trusted;
  return string_in(document(paths::kubelet_config, files), "/authentication/x509/clientCAFile");
}

bool any_there(const Files& files, std::initializer_list<const char*> places) {
  return std::any_of(places.begin(), places.end(), [&](const char* place) {
    const auto stat = files.look(place);
    if (!stat || stat->kind != Stat::Kind::folder) return stat.has_value();
    const auto names = files.list(place);
    return names && !names->empty();
  });
}

void observe_data(const Files& files, SeenReset& seen) {
  const Path folder = seen.etcd ? seen.etcd->data_dir : seen.hints.etcd_data;
  const auto names = folder.empty() ? std::nullopt : files.list(folder);
  seen.etcd_files = false;
  for (const auto& name : names.value_or(std::vector<std::string>{})) {
    seen.etcd_files = seen.etcd_files || name == "member";
    if (name.starts_with("member.before-") || name.starts_with("member.undone-"))
      seen.kept_data.push_back((folder / name).string());
  }
}

/// A disk or a link that the user has put there may be shared, and is the user's to empty.
bool has_own_backups(const Files& files) {
  const auto seen = attempt([&] {
    const auto directory = files.look(paths::own_backups);
    return directory && directory->kind == Stat::Kind::folder &&
           directory->device == files.look(files.resolved(paths::state)).value().device;
  });
  return seen.value.value_or(false);
}

}  // namespace

SeenReset observe_reset(const Files& files, const System& system, const OpenEtcd& etcd) {
  SeenReset seen;
  seen.cri_sockets = cri_sockets(files);
  seen.kubelet_socket =
      string_in(document(paths::kubelet_instance_config, files), "/containerRuntimeEndpoint");
  seen.ca_file = ca_file(files);
  seen.etcd = observe_etcd_pod(files);
  if (!seen.etcd) seen.external_etcd = external_etcd(files);
  seen.node_name =
      seen.etcd && !seen.etcd->name.empty() ? seen.etcd->name : lower(system.facts().hostname);
  if (seen.etcd) seen.members = count_members(files, etcd);
  const auto noted = files.read(paths::reset_hints);
  if (noted) seen.hints = parse_reset_hints(*noted);
  seen.kubelet_files =
      any_there(files, {paths::kubelet_config, paths::kubelet_flags, paths::kubelet_pki});
  seen.cluster_files = any_there(files, {paths::kubelet_conf, paths::bootstrap_kubelet_conf,
                                         paths::admin_conf, paths::manifests, paths::pki});
  observe_data(files, seen);
  seen.has_backups = has_own_backups(files);
  return seen;
}

}  // namespace kcluster
