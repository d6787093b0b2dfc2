#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/json.h"
#include "base/net.h"
#include "base/secret.h"
#include "config/pod_network.h"
#include "config/types.h"
#include "config/user_phase.h"

/// What a Machines file adds to a bare cluster. Members marked "read later" come from other files
/// and from variables, and only the commands that apply them read those (phases/setup/inputs.h).
namespace kcluster {

struct Credentials {
  std::string username;
  std::string password_file, password_variable;  ///< exactly one is set
  std::shared_ptr<const Secret> password = {};   ///< read later
};

/// A server that images are pulled from.
struct RegistryEndpoint {
  std::string host;  ///< with its port, if it has one
  std::string path;  ///< "/PROJECT" or ""
  bool plain_http = false;
  std::string ca_file = {};
  std::string ca = {};  ///< read later
  std::optional<Credentials> credentials = {};

  std::string origin() const { return (plain_http ? "http://" : "https://") + host; }
};

struct Registry {
  std::string name;                       ///< as in the names of images: "docker.io"
  std::vector<RegistryEndpoint> mirrors;  ///< in the order in which they are tried
  RegistryEndpoint upstream;              ///< tried last
  std::string test_image;                 ///< "": none
};

struct ProxySettings {
  std::string http, https;  ///< URLs without credentials
  std::vector<std::string> no_proxy;
  std::optional<Credentials> credentials;
};

/// A file that the machines get.
struct FileSpec {
  std::vector<std::string> machines;  ///< their names
  std::string path, source;           ///< without a source, the content stood in the file itself
  std::shared_ptr<const Secret> content;  ///< of a source: read later
  std::optional<unsigned> mode;
  std::string owner;  ///< "USER" or "USER:GROUP"; "": root
};

struct AddressRange {
  Ip first, last;

  bool contains(const Ip& ip) const { return first <= ip && ip <= last; }
  std::string text() const { return first.text() + "-" + last.text(); }
};

struct AddonSpec {
  std::string name, namespace_;
  std::vector<ManifestSource> manifests;  ///< or a chart
  std::string chart, repository, version;
  Json values = Json::object();
  std::vector<std::string> values_files;
  bool once = false, pod_network = false;
  Duration timeout = std::chrono::minutes(5);
  bool is_by_name = false;              ///< as in named_addon()
  std::vector<AddressRange> addresses;  ///< MetalLB's
  std::string keep_deleted_volumes;     ///< local-path's: "7d" or "none"; "": the key is absent

  bool has_local_chart() const { return chart.starts_with('/'); }
};

struct MachineSetup {
  std::vector<Registry> registries;
  std::optional<ProxySettings> proxy;
  std::vector<FileSpec> files;
  std::vector<AddonSpec> addons;
  std::vector<Hook> hooks;
  std::vector<std::string> packages, kernel_modules;
  std::map<std::string, std::string> sysctls;
  /// These keys and `kubelet` as the user wrote them, for `config print machines`.
  Json written = Json::object();
};

}  // namespace kcluster
