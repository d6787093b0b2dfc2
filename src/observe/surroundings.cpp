#include "observe/surroundings.h"

#include "base/attempt.h"
#include "base/error.h"
#include "base/text.h"
#include "base/yaml.h"
#include "kube/node_network.h"
#include "kubernetes/paths.h"
#include "base/host_port.h"

namespace kcluster {
namespace {

void collect(const Files& files, const Path& folder, std::vector<PatchFile>& out) {
  for (const auto& name : files.list(folder).value_or(std::vector<std::string>{})) {
    const Path path = folder / name;
    const auto stat = files.look(path);
    if (stat && stat->kind == Stat::Kind::folder)
      collect(files, path, out);
    else if (auto text = files.read(path))
      out.push_back({path.string(), std::move(*text)});
  }
}

/// What the control plane and kube-proxy must reach without a proxy.
std::vector<std::string> cluster_destinations(const Config& settled, const Facts& facts) {
  const auto& networking = settled.cluster.networking;
  auto direct = split(networking.service_subnet.text() + "," + networking.pod_subnet.text(), ',');
  direct.insert(direct.end(),
                {".svc", "." + networking.dns_domain, settled.init.local_api.advertise_address});
  if (const auto& endpoint = settled.cluster.control_plane_endpoint; !endpoint.empty())
    direct.push_back(split_host_port(endpoint).host);
  for (const auto& network : machine_networks(facts)) direct.push_back(network.text());
  if (const auto& etcd = settled.cluster.external_etcd)
    for (const auto& url : etcd->endpoints) direct.push_back(url_host(url));
  return direct;
}

}  // namespace

std::vector<PatchFile> read_patch_files(const Files& files, const Path& folder) {
  const auto stat = files.look(folder);
  if (!stat || stat->kind != Stat::Kind::folder)
    throw Error("the patches directory " + folder.string() + " is not a directory",
                "set --patches or patches.directory to the directory with the patch files",
                Exit::usage);
  std::vector<PatchFile> out;
  collect(files, folder, out);
  return out;
}

Json read_kubelet_overrides(const Files& files) {
  return one_mapping(files.read(paths::kubelet_overrides).value_or(""), paths::kubelet_overrides)
      .value_or(Json::object());
}

Surroundings observe_surroundings(const Config& settled, const Files& files, const System& system,
                                  std::span<const std::string> environment) {
  Surroundings out;
  for (const char* folder : trust_folder_candidates())
    if (files.look(folder)) out.trust_folders.push_back(folder);
  const auto facts = system.facts();
  out.proxies = proxy_variables(environment);
  if (!out.proxies.empty())
    out.proxies = with_proxy_exceptions(out.proxies, cluster_destinations(settled, facts));
  out.hostname = facts.hostname;
  const auto resolved = attempt([&] { return system.active("systemd-resolved"); });
  out.systemd_resolved = resolved && *resolved;
  const Path pki = settled.cluster.certificates_dir;
  const auto external = [&](const std::string& name) {
    return files.look(pki / (name + ".crt")) && !files.look(pki / (name + ".key"));
  };
  out.external_ca = external("ca");
  out.external_front_proxy = external("front-proxy-ca");
  if (const auto& folder = settled.init.patches_directory; !folder.empty())
    out.patches = read_patch_files(files, folder);
  out.kubelet_overrides = read_kubelet_overrides(files);
  return out;
}

}  // namespace kcluster
