#include "node/reach.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "kube/find_kubeconfig.h"
#include "kube/wrong_node.h"
#include "kubernetes/paths.h"
#include "observe/etcd.h"

namespace kcluster {

// what the flags name wins; endpoints of another place have other certificates unless these are
// named
EtcdSeen reach_etcd(const EtcdSeen& named, const Files& files) {
  EtcdSeen made = named;
  const auto found = observe_etcd(files);
  if (!found && named.endpoints.empty()) refuse_on_worker(files, Exit::usage);
  if (!found && named.endpoints.empty())
    throw Error("this node has neither an etcd nor an API server manifest",
                "run the command on a control plane, or set --endpoints", Exit::usage);
  const EtcdSeen here = found.value_or(EtcdSeen{});
  if (made.endpoints.empty()) made.endpoints = here.endpoints;
  for (auto& endpoint : made.endpoints)
    if (endpoint.find("://") == std::string::npos) endpoint = "https://" + endpoint;
  if (made.authority_file.empty()) made.authority_file = here.authority_file;
  if (made.certificate_file.empty()) made.certificate_file = here.certificate_file;
  if (made.key_file.empty()) made.key_file = here.key_file;
  return made;
}

std::string absolute(const std::string& path) {
  return path.empty() ? path : std::filesystem::absolute(path).lexically_normal().string();
}

Path kubeconfig_path(const std::string& given, const Ports& here) {
  const auto found =
      absolute(find_kubeconfig(absolute(given), here.environment, here.files).string());
  if (!given.empty() || !is_stale_admin_copy(found, here.files, here.clock.now())) return found;
  tell(here.tell,
       {Event::Kind::warning, found,
        fmt::format("it is an old copy of {0} that the cluster no longer accepts, so {0} is "
                    "used; for kubectl, copy it again",
                    paths::admin_conf)});
  return paths::admin_conf;
}

Reached reach(const std::string& kubeconfig, Runner& runner, Millis patience) {
  const Ports& here = runner.observed();
  const Path path = kubeconfig_path(kubeconfig, here);
  auto config = read_kubeconfig(path, here.files);
  runner.reach(endpoint(config));
  const Ports& ports = runner.ports();
  const Patience persistence{patience.count() > 0 ? &ports.clock : nullptr, patience};
  Client api(ports.http(endpoint(config)), persistence);
  return {path, std::move(config), std::move(api)};
}

std::function<std::shared_ptr<const Etcd>(Millis)> etcd_here(const Ports& ports,
                                                             std::vector<std::string>& unseen) {
  const auto access = attempt([&]() -> std::optional<EtcdAccess> {
    const auto seen = observe_etcd(ports.files);
    if (!seen) return std::nullopt;
    return etcd_access(*seen, ports.files);
  });
  if (!access) unseen.push_back("etcd: " + access.why);
  if (!access || !*access) return {};
  return [&ports, access = **access](Millis each) mutable {
    access.timeout = each / static_cast<int>(std::max<std::size_t>(access.endpoints.size(), 1));
    return ports.etcd(access);
  };
}

std::optional<EtcdAccess> etcd_access_of(const EtcdFiles& client, const Files& files) {
  if (client.endpoints.empty() || client.authority.empty()) return std::nullopt;
  const auto authorities = files.read(client.authority);
  const auto certificate = files.read(client.certificate);
  auto key = files.read(client.key);
  if (!authorities || !certificate || !key) return std::nullopt;
  EtcdAccess access;
  access.endpoints = client.endpoints;
  access.authorities = *authorities;
  access.client_certificate = *certificate;
  access.client_key = std::make_shared<const Secret>(std::move(*key));
  return access;
}

Path temporary_directory(const Ports& ports) {
  const auto chosen = ports.environment("TMPDIR").value_or("");
  return chosen.empty() ? "/var/tmp" : std::filesystem::absolute(chosen);
}

}  // namespace kcluster
