#pragma once
#include <array>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "config/machines.h"

/// The files that `proxy`, `registries`, `files`, `kubelet`, `sysctls` and `kernelModules` put on
/// a machine.
namespace kcluster {

struct ManagedFile {
  std::string path;
  std::shared_ptr<const Secret> content;
  unsigned mode = 0644;
  std::string owner = {};      ///< "USER" or "USER:GROUP"; "": root
  bool inherits_mode = false;  ///< from the file that it replaces; `mode` is for a new one
};

/// Files that change together. The machine keeps a list of each set, so that a file which leaves
/// the set is removed, or gives way to the one that it had replaced.
struct FileSet {
  std::string name;
  std::vector<ManagedFile> files = {};
  std::string cri_socket = {};  ///< of the runtime that reads them; "": none does
  /// "USER:PASSWORD" by host, for containerd's own configuration file.
  std::map<std::string, std::shared_ptr<const Secret>> containerd_logins = {};
  std::vector<std::string> test_images = {};  ///< the set is undone unless they can be pulled
  /// What its files give the kernel at boot, and what the running kernel gets at once.
  std::vector<std::string> modules = {};
  std::map<std::string, std::string> sysctls = {};
};

inline constexpr const char *kProxySet = "proxy", *kRegistriesSet = "registries",
                            *kFilesSet = "files", *kKernelSet = "kernel";
inline constexpr std::array kFileSets{kProxySet, kRegistriesSet, kFilesSet, kKernelSet};
inline constexpr const char* kContainerdHosts = "/etc/containerd/certs.d";
inline constexpr const char* kCrioLogins = "/etc/crio/kcluster-auth.json";
inline constexpr const char* kAptProxy = "/etc/apt/apt.conf.d/90kcluster-proxy";

/// Contains the files and the passwords.
Json file_set_document(const FileSet& set);
FileSet parse_file_set(const Json& document);

/// What is reached without the proxy. Of the machines it has only the network of `address`, among
/// `networks`, so that no other machine changes it.
std::vector<std::string> proxy_exceptions(const MachinesFile& file, const std::string& address = {},
                                          const std::vector<std::string>& networks = {});
/// With the credentials in it.
std::shared_ptr<const Secret> proxy_url(const ProxySettings& proxy, const std::string& url);
/// The proxy for a request to `url`; nullptr: it goes there directly.
std::shared_ptr<const Secret> proxy_to(const std::string& url, const MachinesFile& file,
                                       const std::vector<std::string>& exceptions);
/// NAME='VALUE' lines, which both a shell and systemd read.
Secret proxy_environment(const ProxySettings& proxy, const std::vector<std::string>& exceptions);

/// The image that shows that the registry works; "": none is known.
std::string test_image(const Registry& registry, const MachinesFile& file);

/// Its mirrors, or the registry itself if it has none.
std::vector<RegistryEndpoint> configured_servers(const Registry& registry);
/// "/v2/PROJECT". A path that has its own /v2, as Nexus's /repository/NAME/v2, stays as it is.
std::string registry_api_path(const RegistryEndpoint& server);
Secret basic_login(const Credentials& credentials);  ///< "USER:PASSWORD"

/// Each is empty if the file lacks its key.
FileSet proxy_set(const MachinesFile& file, const std::vector<std::string>& exceptions,
                  const std::string& cri_socket);
/// Throws Error for a runtime other than containerd and CRI-O.
FileSet registries_set(const MachinesFile& file, const std::string& cri_socket);
FileSet files_set(const MachinesFile& file, const MachineSpec& machine);
FileSet kernel_set(const MachinesFile& file);

/// Gives each control-plane component a read-only volume for every listed file that its flags name,
/// directly or through another file. Throws Error (exit usage) if a control plane would lack one.
void add_file_volumes(MachinesFile& file);
/// Keeps such a volume of the `stored` configuration while a flag still names a file in it,
/// although that file has left `files`.
void keep_named_file_volumes(const ClusterConfiguration& stored, MachinesFile& file);
inline constexpr const char* kFileVolumePrefix = "kcluster-file-";

}  // namespace kcluster
