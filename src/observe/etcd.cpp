#include "observe/etcd.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/net.h"
#include "base/text.h"
#include "etcd/endpoint.h"
#include "kube/pod_command.h"
#include "kube/static_pod_manifests.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "kubernetes/ports.h"
#include "plan/pods/mounts.h"
#include "base/host_port.h"

namespace kcluster {
namespace {

using Flags = std::map<std::string, std::string>;

// nullopt: there is no such manifest
std::optional<Flags> manifest_flags(const Files& files, const std::string& name) {
  const auto pod = manifest_pod(files, name);
  const auto& container = pod_container(pod, name);
  if (container.is_null()) return std::nullopt;
  Flags flags;
  if (const auto command = pod_command(pod, string_in(container, "/name")))
    for (const auto& flag : flags_of(*command)) flags[flag.name] = flag.value;
  return flags;
}

std::string value(const Flags& flags, const char* name) {
  const auto found = flags.find(name);
  return found == flags.end() ? std::string() : found->second;
}

std::vector<std::string> urls(const Flags& flags, const char* name) {
  const auto text = value(flags, name);
  return text.empty() ? std::vector<std::string>() : split(text, ',');
}

// over the loopback if it listens there: that way stands when the network does not
std::string own_endpoint(const Flags& flags) {
  for (const auto& url : urls(flags, "listen-client-urls"))
    if (is_loopback_host(parse_etcd_endpoint(url).host)) return url;
  const auto advertised = urls(flags, "advertise-client-urls");
  return advertised.empty() ? std::string() : advertised.front();
}

// the members it was started with, at the port where kubeadm's listen
std::vector<std::string> other_endpoints(const Flags& flags) {
  std::vector<std::string> made;
  const auto own = urls(flags, "initial-advertise-peer-urls");
  for (const auto& member : urls(flags, "initial-cluster")) {
    const auto url = member.substr(member.find('=') + 1);
    if (std::find(own.begin(), own.end(), url) != own.end()) continue;
    const auto peer = parse_etcd_endpoint(url);
    if (peer.scheme == EtcdEndpoint::Scheme::unix_socket) continue;  // of this machine alone
    const bool tls = peer.scheme == EtcdEndpoint::Scheme::https;
    made.push_back((tls ? "https://" : "http://") + host_port(peer.host, ports::etcd_client));
  }
  return made;
}

EtcdSeen of_own(const Flags& flags) {
  EtcdSeen seen;
  if (auto own = own_endpoint(flags); !own.empty()) seen.endpoints.push_back(std::move(own));
  const auto others = other_endpoints(flags);
  seen.endpoints.insert(seen.endpoints.end(), others.begin(), others.end());
  seen.authority_file = value(flags, "trusted-ca-file");
  const auto folder = Path(seen.authority_file).parent_path();
  if (folder.empty()) return seen;
  seen.certificate_file = folder / "healthcheck-client.crt";
  seen.key_file = folder / "healthcheck-client.key";
  return seen;
}

std::optional<EtcdSeen> of_api_server(const Files& files) {
  const auto server = manifest_flags(files, "kube-apiserver");
  if (!server) return std::nullopt;
  return EtcdSeen{urls(*server, flag_names::etcd_servers), value(*server, "etcd-cafile"),
                  value(*server, "etcd-certfile"), value(*server, "etcd-keyfile")};
}

bool is_there(const std::string& path, const Files& files) {
  return path.starts_with('/') && files.look(path).has_value();
}

std::string needed(const Files& files, const std::string& path, const char* flag) {
  if (auto text = files.read(path)) return *text;
  throw Error("an etcd client needs " + path + ", which does not exist",
              std::string("run the command on a control plane, or specify the file with ") + flag);
}

bool all_plain(const std::vector<std::string>& endpoints) {
  return std::all_of(endpoints.begin(), endpoints.end(), [](const std::string& url) {
    return parse_etcd_endpoint(url).scheme != EtcdEndpoint::Scheme::https;
  });
}

}  // namespace

std::optional<Path> manifest_place(const Files& files, const std::string& component) {
  for (const char* folder : {paths::manifests, paths::aside})
    if (auto path = Path(folder) / (component + ".yaml"); files.look(path)) return path;
  return std::nullopt;
}

Json manifest_pod(const Files& files, const std::string& component) {
  const auto place = manifest_place(files, component);
  return place ? read_static_pod(files, *place) : Json();
}

std::optional<EtcdSeen> observe_etcd(const Files& files) {
  const auto own = manifest_flags(files, "etcd");
  if (!own) return of_api_server(files);
  auto seen = of_own(*own);
  if (seen.certificate_file.empty() || is_there(seen.certificate_file, files)) return seen;
  // Nothing else needs kubeadm's health check certificate, and etcd's CA may be in another place.
  const auto server = attempt([&] { return of_api_server(files); }).value.value_or(std::nullopt);
  if (server && is_there(server->certificate_file, files)) {
    seen.certificate_file = server->certificate_file;
    seen.key_file = server->key_file;
  }
  return seen;
}

EtcdAccess etcd_access(const EtcdSeen& seen, const Files& files) {
  EtcdAccess made;
  made.endpoints = seen.endpoints;
  if (all_plain(seen.endpoints)) return made;
  const auto usual = [](const std::string& file, const char* name) {
    return file.empty() ? std::string(paths::pki) + "/etcd/" + name : file;
  };
  made.authorities = needed(files, usual(seen.authority_file, "ca.crt"), "--cacert");
  made.client_certificate =
      needed(files, usual(seen.certificate_file, "healthcheck-client.crt"), "--cert");
  made.client_key = std::make_shared<const Secret>(
      needed(files, usual(seen.key_file, "healthcheck-client.key"), "--key"));
  return made;
}

}  // namespace kcluster
