#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "base/text.h"
#include "plan/images.h"
#include "plan/machines/file_sets.h"

namespace kcluster {
namespace {

constexpr const char* kWrittenBy = "# Written by kcluster apply.\n";

/// Mirrors with a path share their host, and with it a CA's file.
void add_file(FileSet& set, const std::string& path, std::string text, unsigned mode = 0644) {
  if (std::ranges::count(set.files, path, &ManagedFile::path) == 0)
    set.files.push_back({path, std::make_shared<const Secret>(std::move(text)), mode});
}

std::string containerd_ca(const RegistryEndpoint& server, const std::string& directory,
                          FileSet& set) {
  if (server.ca.empty()) return {};
  const auto path = fmt::format("{}/{}.pem", directory, server.host);
  add_file(set, path, server.ca);
  return fmt::format("ca = \"{}\"\n", path);
}

/// hosts.toml is read at each pull. It cannot hold credentials.
void add_for_containerd(const Registry& registry, FileSet& set) {
  const auto directory = fmt::format("{}/{}", kContainerdHosts, registry.name);
  auto text = fmt::format("{}server = \"{}\"\n{}", kWrittenBy, registry.upstream.origin(),
                          containerd_ca(registry.upstream, directory, set));
  // Some releases of containerd 1 reject a file without a host.
  for (const auto& server : configured_servers(registry))
    text += fmt::format("\n[host.\"{}{}\"]\ncapabilities = [\"pull\", \"resolve\"]\n{}{}",
                        server.origin(), server.path.empty() ? "" : registry_api_path(server),
                        server.path.empty() ? "" : "override_path = true\n",
                        containerd_ca(server, directory, set));
  add_file(set, directory + "/hosts.toml", text);
  auto servers = registry.mirrors;
  servers.push_back(registry.upstream);
  for (const auto& server : servers)
    if (server.credentials)
      set.containerd_logins[server.host] =
          std::make_shared<const Secret>(basic_login(*server.credentials));
}

void add_for_crio(const std::vector<Registry>& registries, FileSet& set) {
  std::string text = kWrittenBy;
  Json logins = Json::object();
  const auto add_server = [&](const char* table, const RegistryEndpoint& server) {
    if (registry_api_path(server) == server.path)
      throw Error("CRI-O cannot use " + server.origin() + server.path +
                      ", because it always puts /v2 first",
                  "use an address at which the mirror has /v2 right after its host");
    text += fmt::format("\n[[{}]]\nlocation = \"{}{}\"\ninsecure = {}\n", table, server.host,
                        server.path, server.plain_http);
    if (!server.ca.empty())
      add_file(set, fmt::format("/etc/containers/certs.d/{}/kcluster.crt", server.host), server.ca);
    if (server.credentials)
      logins[server.host]["auth"] = base64(basic_login(*server.credentials).reveal());
  };
  for (const auto& registry : registries) {
    auto upstream = registry.upstream;
    upstream.host = registry.name;  // CRI-O knows Docker Hub's real host itself
    add_server("registry", upstream);
    for (const auto& mirror : registry.mirrors) add_server("registry.mirror", mirror);
  }
  add_file(set, "/etc/containers/registries.conf.d/90-kcluster.conf", text);
  if (logins.empty()) return;
  add_file(set, kCrioLogins, Json{{"auths", logins}}.dump(2) + "\n", 0600);
  add_file(set, "/etc/crio/crio.conf.d/90-kcluster-registries.conf",
           fmt::format("{}[crio.image]\nglobal_auth_file = \"{}\"\n", kWrittenBy, kCrioLogins));
}

}  // namespace

std::string test_image(const Registry& registry, const MachinesFile& file) {
  if (!registry.test_image.empty()) return registry.test_image;
  auto pause = pause_image(file.config.cluster);
  return pause.starts_with(registry.name + "/") ? pause : "";
}

std::vector<RegistryEndpoint> configured_servers(const Registry& registry) {
  return registry.mirrors.empty() ? std::vector{registry.upstream} : registry.mirrors;
}

std::string registry_api_path(const RegistryEndpoint& server) {
  return (server.path + "/").find("/v2/") == std::string::npos ? "/v2" + server.path : server.path;
}

Secret basic_login(const Credentials& credentials) {
  return Secret(credentials.username + ":" + credentials.password->reveal());
}

FileSet registries_set(const MachinesFile& file, const std::string& cri_socket) {
  FileSet set{kRegistriesSet, {}, cri_socket};
  const auto& registries = file.setup.registries;
  if (registries.empty()) return set;
  const auto runtime = runtime_of_socket(cri_socket);
  if (runtime.empty())
    throw Error("`registries` is for containerd and CRI-O, but its runtime is " +
                    (cri_socket.empty() ? "not known" : "at " + cri_socket),
                "set `runtime`, or configure that runtime yourself and remove `registries`");
  if (runtime == "cri-o") add_for_crio(registries, set);
  for (const auto& registry : registries) {
    if (runtime == "containerd") add_for_containerd(registry, set);
    if (auto image = test_image(registry, file); !image.empty())
      set.test_images.push_back(std::move(image));
  }
  return set;
}

}  // namespace kcluster
