#include "config/machines.h"

#include <fmt/format.h>
#include <algorithm>
#include <filesystem>

#include "base/error.h"
#include "base/host_port.h"
#include "base/json_in.h"
#include "base/shell.h"
#include "base/text.h"
#include "base/yaml.h"
#include "config/check.h"
#include "config/decode.h"
#include "config/documents.h"
#include "config/faults.h"
#include "config/load.h"
#include "config/machines_reader.h"
#include "config/migrate.h"
#include "config/other_tools.h"
#include "config/rules.h"
#include "config/schema.h"
#include "config/syntax.h"
#include "config/take.h"
#include "kubernetes/api_balancer.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "kubernetes/systems.h"

namespace kcluster {
namespace {

constexpr const char* kExample = "see `kcluster config print machines-defaults`";

bool is_machines(const YamlDocument& yaml) {
  return string_in(yaml.root, "/kind") == machines_kind().name ||
         string_in(yaml.root, "/apiVersion") == kMachinesApi;
}

bool is_label_value(const std::string& value) {
  return value.empty() || (is_qualified_name(value) && value.find('/') == value.npos);
}

/// From kubectl's form, "KEY=VALUE:EFFECT"; a mapping stays as it is.
Json taint_object(const Json& taint) {
  if (!taint.is_string()) return taint;
  const auto text = taint.get<std::string>();
  const auto colon = std::min(text.rfind(':'), text.size());
  const auto equals = std::min(text.find('='), colon);
  return {{"key", text.substr(0, equals)},
          {"value", equals < colon ? text.substr(equals + 1, colon - equals - 1) : ""},
          {"effect", text.substr(std::min(colon + 1, text.size()))}};
}

class Decoder : MachinesReader {
 public:
  using MachinesReader::MachinesReader;

  void decode() {
    if (at("/apiVersion") != kMachinesApi)
      invalid("/apiVersion", "version", std::string("use ") + kMachinesApi);
    if (at("/kind") != machines_kind().name) invalid("/kind", "kind", "use Machines");
    check(machines_kind(), yaml_, faults_);
    ssh("/ssh", file_.ssh);
    for (const auto& pointer : items_of("/machines")) machine(pointer);
    std::stable_partition(file_.machines.begin(), file_.machines.end(),
                          [](const auto& each) { return each.control_plane; });
    if (!at("/endpoint/virtualIP").empty()) file_.virtual_ip = address("/endpoint/virtualIP");
    install();
    bundle(file_.bundle_settings);
    file_.runtime = at("/runtime");
    if (!file_.runtime.empty() && socket_of_runtime(file_.runtime).empty())
      invalid("/runtime", "runtime", "use containerd or cri-o");
    containerd_version();
    intermediate_versions();
    pod_network();
    backups();
    decode_downloads(yaml_, file_, faults_);
    decode_addons(yaml_, file_, faults_);
    decode_monitor(yaml_, file_, faults_);
    decode_users(yaml_, file_, faults_);
    take::boolean(yaml_.root, "drainForPatches", file_.drains_for_patches);
    take::boolean(yaml_.root, "renewCertificates", file_.renews_certificates);
    take::boolean(yaml_.root, "encryptSecrets", file_.encrypts_secrets);
    file_.is_hardened = at("/profile") == "hardened";
    if (!file_.is_hardened && !at("/profile").empty())
      invalid("/profile", "profile", "use hardened, or remove the key");
    for (const auto* key : {"registries", "proxy", "files", "kubelet", "addons", "hooks",
                            "containerdVersion", "packages", "sysctls", "kernelModules", "users"})
      if (const auto& value = take::child(yaml_.root, key); !value.empty())
        file_.setup.written[key] = value;
  }

 private:
  void unique(const std::string& pointer, const std::string& value,
              std::map<std::string, int>& lines) {
    const auto [first, fresh] = lines.emplace(value, line_of(yaml_, pointer));
    if (!fresh)
      faults_.error(yaml_, pointer,
                    fmt::format("{} is already used in line {}", value, first->second),
                    "use each name and address once");
  }

  void number(const std::string& pointer, unsigned& target, int least = 1) {
    const auto& value = value_in(yaml_.root, pointer);
    if (!value.is_number_integer()) return;
    if (value >= least && value <= 65535)
      target = value;
    else
      faults_.error(yaml_, pointer, value.dump() + " is out of range",
                    "use " + std::to_string(least) + " to 65535");
  }

  std::string address(const std::string& pointer) {
    const auto ip = parse_ip(at(pointer));
    if (ip && ip->global_unicast())
      unique(pointer, ip->text(), addresses_);
    else if (parse_cidr(at(pointer)))
      faults_.error(yaml_, pointer, "\"" + at(pointer) + "\" is an address with a prefix length",
                    "write the address alone: " + split(at(pointer), '/').front());
    else
      invalid(pointer, "IP address",
              "use one that the other machines can reach; a host name for ssh goes into ssh.host");
    return ip ? ip->text() : "";
  }

  void ssh(const std::string& pointer, SshTarget& target) {
    for (const auto& [key, value] :
         {std::pair{"/user", &target.user}, std::pair{"/host", &target.host}}) {
      const auto given = at(pointer + key);
      if (!is_ssh_name(given))
        invalid(pointer + key, "name", "use letters, digits, '.', '_' and '-'");
      if (!given.empty()) *value = given;
    }
    if (const auto key = at(pointer + "/identityFile"); !key.empty())
      target.identity_file = beside_file(key);
    number(pointer + "/port", target.port);
  }

  void marks(const std::string& pointer, MachineSpec& spec) {
    for (const auto& [key, value] : value_in(yaml_.root, pointer + "/labels").items()) {
      spec.labels[key] = string_in(value, "");
      if (!is_qualified_name(key) || !is_label_value(spec.labels[key]))
        faults_.error(yaml_, pointer + "/labels", "invalid label \"" + key + "\"",
                      "use up to 63 letters, digits, '.', '_' and '-' in key and value");
    }
    NodeRegistration node;
    auto taints = value_in(yaml_.root, pointer + "/taints");
    if (taints.is_array())
      for (auto& taint : taints) taint = taint_object(taint);
    decode_node({{"taints", taints}}, node);
    if (!node.taints) return;
    rules::Found found;
    rules::node(node, found);
    for (auto& finding : found.take()) {
      finding.name.replace(0, finding.name.find('.'), path_of(pointer));
      faults_.place(yaml_, finding);
    }
    spec.taints = Json::array();
    for (const auto& taint : *node.taints) {
      spec.taints.push_back({{"key", taint.key}, {"effect", taint.effect}});
      if (!taint.value.empty()) spec.taints.back()["value"] = taint.value;
    }
  }

  void machine(const std::string& pointer) {
    MachineSpec spec{at(pointer + "/name"), address(pointer + "/address"),
                     at(pointer + "/role") == "control-plane", file_.ssh};
    if (is_dns_subdomain(spec.name))
      unique(pointer + "/name", spec.name, names_);
    else
      invalid(pointer + "/name", "node name", "use lower-case letters, digits, '-' and '.'");
    if (!spec.control_plane && at(pointer + "/role") != "worker")
      invalid(pointer + "/role", "role", "use control-plane or worker");
    spec.ssh.host = spec.address;
    ssh(pointer + "/ssh", spec.ssh);
    marks(pointer, spec);
    file_.machines.push_back(spec);
  }

  void install() {
    constexpr std::string_view kBundle = "bundle ";
    const auto given = at("/install");
    file_.install_packages = given.empty() || given == "packages";
    if (given.starts_with(kBundle))
      file_.bundle = beside_file(std::string(trim(given.substr(kBundle.size()))));
    else if (!file_.install_packages && given != "nothing")
      invalid("/install", "value", "use packages, bundle FILE or nothing");
  }

  void bundle(BundleSettings& settings) {
    settings.public_key = local_file("/bundle/publicKey");
    for (const auto& pointer : items_of("/bundle/systems"))
      if (!find_system(settings.systems.emplace_back(at(pointer))))
        invalid(pointer, "system", kSystemNames);
    settings.images = texts_at("/bundle/images");
    settings.excluded_images = texts_at("/bundle/excludeImages");
    std::erase(settings.excluded_images, "");
    const auto is_plain_url = [](const std::string& url) {
      return (url.starts_with("http://") || url.starts_with("https://")) &&
             url.find_first_of("@ \t\n") == std::string::npos;
    };
    for (const auto& [origin, mirror] : value_in(yaml_.root, "/bundle/aptMirrors").items())
      settings.apt_mirrors[origin] = string_in(mirror, "");
    for (const auto& [origin, mirror] : settings.apt_mirrors)
      if (!is_plain_url(origin) || !is_plain_url(mirror))
        faults_.error(yaml_, "/bundle/aptMirrors", "has something other than a URL without a login",
                      "write entries such as `http://deb.debian.org: https://apt.example.com`");
  }

  void containerd_version() {
    const auto given = at("/containerdVersion");
    if (given.empty()) return;
    file_.containerd_version =
        Version::parse(given + (given.find('.') == given.npos ? ".0.0" : ".0"));
    if (!file_.containerd_version)
      invalid("/containerdVersion", "version", "use a major or minor version, such as 2 or 2.2");
    else if (file_.runtime == "cri-o")
      faults_.error(yaml_, "/containerdVersion", "does not go with the runtime cri-o",
                    "remove it; CRI-O follows the version of Kubernetes");
  }

  void intermediate_versions() {
    auto& pinned = file_.intermediate_versions;
    for (const auto& pointer : items_of("/intermediateVersions")) {
      const auto version = Version::parse(at(pointer));
      if (!version || !find_minor(*version) || !version->pre.empty())
        invalid(pointer, "version",
                "use a supported release such as " + suggested_version(at(pointer)));
      else if (std::ranges::count(pinned, version->minor, &Version::minor) > 0)
        faults_.error(yaml_, pointer, fmt::format("v1.{} is listed twice", version->minor),
                      "keep one patch release of each minor version");
      else
        pinned.push_back(*version);
    }
  }

  void pod_network() {
    const auto words = texts_at("/podNetwork");
    try {
      file_.pod_network =
          parse_pod_network(words, std::filesystem::path(faults_.source()).parent_path());
    } catch (const Error& error) {
      faults_.error(yaml_, "/podNetwork", error.what(), error.remedy);
      return;
    }
    take::boolean(yaml_.root, "tunnelChecksumOffload", file_.pod_network.tunnel_offload);
    if (file_.pod_network.tunnel_offload && file_.pod_network.vxlan_port == 0)
      faults_.error(yaml_, "/tunnelChecksumOffload", "is only for `podNetwork: vxlan`",
                    "remove it");
    take::boolean(yaml_.root, "networkPolicies", file_.pod_network.network_policies);
    if (!file_.pod_network.network_policies || file_.has_bridge()) return;
    if (file_.pod_network.named == "calico")  // as in a printed file that is edited for the move
      faults_.warning(yaml_, "/networkPolicies", "has no effect, because Calico enforces them",
                      "remove it");
    else
      faults_.error(yaml_, "/networkPolicies", "is only for `podNetwork: bridge` or `vxlan`",
                    "remove it; another network enforces NetworkPolicies itself, or not at all");
  }

  void backups() {
    const auto& settings = value_in(yaml_.root, "/backup");
    if (!settings.is_object()) return;
    take::boolean(settings, "enabled", file_.enables_backups);
    if (file_.enables_backups != false)
      backup(file_.backup.emplace());
    else if (settings.size() > 1)
      faults_.error(yaml_, "/backup/enabled", "is false although backup has other keys",
                    "remove it, or the other keys");
  }

  void backup(BackupSchedule& backup) {
    backup.names_directory = !at("/backup/directory").empty();
    if (file_.enables_backups == true) backup.directory = paths::own_backups;
    take::text(yaml_.root["backup"], "schedule", backup.schedule);
    take::text(yaml_.root["backup"], "directory", backup.directory);
    number("/backup/keep", backup.keep, 0);
    if (!backup.directory.starts_with('/'))
      invalid("/backup/directory", "directory", "use an absolute path on the control planes");
    backup.directory = std::filesystem::path(backup.directory).lexically_normal();
    if (backup.directory == std::string(paths::own_backups) + "/") backup.directory.pop_back();
    if (const auto span = parse_retention(at("/backup/keepFor")))
      backup.keep_for = *span;
    else if (!at("/backup/keepFor").empty())
      invalid("/backup/keepFor", "duration", "use one such as 30d or 72h");
    backup.drill = value_in(yaml_.root, "/backup/drill") == true;
    take::boolean(value_in(yaml_.root, "/backup"), "changes", backup.changes);
    backup_keys(backup);
    backup_destination(backup);
  }

  void backup_keys(BackupSchedule& backup) {
    backup.key_file = local_file("/backup/keyFile");
    backup.public_key = local_file("/backup/publicKey");
    const auto& encrypt = value_in(yaml_.root, "/backup/encrypt");
    if (encrypt == false && backup.encrypts())
      faults_.error(yaml_, "/backup/encrypt", "is false although there is a key",
                    "remove one of them");
    if (encrypt == false || backup.encrypts() ||
        (encrypt != true && at("/backup/destination").empty()))
      return;
    faults_.error(yaml_, "/backup", "has no key, and a backup contains the cluster's CA keys",
                  "add keyFile or publicKey; to store backups unencrypted, add `encrypt: false`");
  }

  void backup_destination(BackupSchedule& backup) {
    backup.store = {at("/backup/s3/endpoint"), at("/backup/s3/region"),
                    local_file("/backup/s3/caFile"), local_file("/backup/s3/credentialsFile"),
                    at("/backup/s3/profile")};
    if (at("/backup/destination").empty()) {
      if (value_in(yaml_.root, "/backup/s3").is_object())
        invalid("/backup/destination", "", "add s3://BUCKET/PREFIX, or remove backup.s3");
      return;
    }
    if (!at("/backup/directory").empty())
      faults_.error(yaml_, "/backup/directory", "is not used beside a destination",
                    "remove one of them");
    try {
      backup.destination = S3Location::parse(at("/backup/destination")).url();
    } catch (const Error& error) {
      faults_.error(yaml_, "/backup/destination", error.what(),
                    "use s3://BUCKET/PREFIX; the host goes into backup.s3.endpoint");
    }
  }

  std::map<std::string, int> names_, addresses_;
};

void note_lack_of_version(const Document* cluster, const YamlDocument& machines, Faults& faults) {
  constexpr const char* kKey = "/kubernetesVersion";
  if (cluster == nullptr)
    return faults.error(machines, "",
                        "the file needs a ClusterConfiguration with a kubernetesVersion such as " +
                            suggested_version(""),
                        kExample);
  const auto& yaml = cluster->yaml;
  if (value_in(yaml.root, kKey).is_number()) return;  // check() has reported it
  note_inexact_version(yaml, kKey, faults);
}

void take_kubeadm_documents(std::string_view source_text, const YamlDocument& machines,
                            MachinesFile& file, Faults& faults) {
  auto documents = read_documents(source_text, faults.source(), faults, Others::passed_over);
  migrate(documents, faults);
  for (const auto& [kind, yaml] : documents) {
    file.documents[std::string(kind->name)] = yaml.root;
    file.documents[std::string(kind->name)]["apiVersion"] =
        kind->api_version == kOldApi ? kCurrentApi : kind->api_version;
    if (kind->role != Role::init) continue;
    for (const auto* own : {"/nodeRegistration/name", "/nodeRegistration/taints",
                            "/localAPIEndpoint/advertiseAddress"})
      if (!value_in(yaml.root, own).is_null())
        faults.error(yaml, own, "differs from machine to machine",
                     "remove it; the list of machines sets it");
    if (value_in(yaml.root, "/dryRun") == true)
      faults.error(yaml, "/dryRun", "is not for this file", "use kcluster apply --dry-run");
  }
  if (!Version::parse(string_in(file.documents["ClusterConfiguration"], "/kubernetesVersion")))
    note_lack_of_version(find(documents, Role::cluster), machines, faults);
}

void check_endpoint(const YamlDocument& yaml, const MachinesFile& file, Faults& faults) {
  // An unknown role has its own error, and may have been meant for a control plane.
  const bool only_workers =
      std::ranges::all_of(value_in(yaml.root, "/machines"),
                          [](const Json& each) { return string_in(each, "/role") == "worker"; });
  const auto named = parse_host_port(
      string_in(file.documents.at("ClusterConfiguration"), "/controlPlaneEndpoint"));
  if (only_workers && (!file.machines.empty() || !faults.broken()))
    faults.error(yaml, "/machines", "has no control plane",
                 "give a machine the role control-plane");
  if (named && !file.virtual_ip.empty() && named->host != file.virtual_ip)
    faults.error(yaml, "/endpoint/virtualIP",
                 "differs from the controlPlaneEndpoint " + named->text(), "remove one of them");
}

void check_endpoint_port(const YamlDocument& yaml, const MachinesFile& file, Faults& faults) {
  const auto named = parse_host_port(file.config.cluster.control_plane_endpoint);
  if (named && !named->port.empty() && named->text() != file.endpoint())
    faults.error(yaml, "/endpoint/virtualIP",
                 "cannot serve the port of the controlPlaneEndpoint " + named->text(),
                 "remove that port, or set it as localAPIEndpoint.bindPort");
}

void check_encryption(const YamlDocument& yaml, const MachinesFile& file, Faults& faults) {
  if (file.encrypts_secrets == false && file.names_encryption())
    faults.error(
        yaml, "/encryptSecrets",
        fmt::format("is false although apiServer.extraArgs has {}", flag_names::encryption_config),
        "remove one of them");
}

/// Without kube-proxy, Cilium reaches the API only at that address.
void warn_of_single_server(MachinesFile& file) {
  if (std::ranges::count(file.machines, true, &MachineSpec::control_plane) < 2) return;
  const auto endpoint = parse_host_port(file.endpoint()).value_or(HostPort());
  for (const auto& addon : file.setup.addons)
    for (const auto& machine : file.machines)
      if (const auto host = string_in(addon.values, "/k8sServiceHost");
          host == machine.address || host == machine.name)
        file.warnings.push_back(
            {Finding::Weight::warning, "addons", "",
             fmt::format("k8sServiceHost of {} is {} alone, so the pod network fails with that "
                         "machine",
                         addon.name, machine.name),
             fmt::format("use the endpoint: k8sServiceHost: {}, k8sServicePort: {}", endpoint.host,
                         endpoint.port)});
}

/// With the socket in the configuration, a second runtime on a machine does no harm.
void settle_runtime(const YamlDocument& yaml, MachinesFile& file, Faults& faults) {
  auto& socket = file.config.init.node.cri_socket;
  if (file.runtime.empty()) return;
  if (socket.empty()) {
    socket = socket_of_runtime(file.runtime);
    file.documents["InitConfiguration"]["nodeRegistration"]["criSocket"] = socket;
  } else if (runtime_of_socket(socket) != file.runtime) {
    faults.error(yaml, "/runtime", "does not match nodeRegistration.criSocket " + socket,
                 "remove one of them");
  }
}

}  // namespace

bool is_ssh_name(std::string_view name) {
  return !name.starts_with('-') &&
         lower(name).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-:@") == name.npos;
}

std::string socket_of_runtime(std::string_view runtime) {
  if (runtime == "containerd") return "unix:///var/run/containerd/containerd.sock";
  return runtime == "cri-o" ? "unix:///var/run/crio/crio.sock" : "";
}

std::string runtime_of_socket(std::string_view socket) {
  if (socket.ends_with("/run/containerd/containerd.sock")) return "containerd";
  return socket.ends_with("/run/crio/crio.sock") ? "cri-o" : "";
}

std::string runtime_unit(std::string_view socket) {
  const auto runtime = runtime_of_socket(socket);
  return runtime == "cri-o" ? "crio.service" : runtime.empty() ? "" : "containerd.service";
}

bool BundleSettings::excludes(const std::string& image) const {
  return std::ranges::any_of(excluded_images,
                             [&](const std::string& start) { return image.starts_with(start); });
}

void MachinesFile::set_pod_subnet(const std::string& ranges) {
  config.cluster.networking.pod_subnet = ranges;
  documents["ClusterConfiguration"]["networking"]["podSubnet"] = ranges;
}

void MachinesFile::use_api_balancer() {
  config.cluster.control_plane_endpoint = api_balancer::endpoint;
  documents["ClusterConfiguration"]["controlPlaneEndpoint"] = api_balancer::endpoint;
}

bool MachinesFile::has_api_balancer() const { return endpoint() == api_balancer::endpoint; }

bool MachinesFile::names_encryption() const {
  return std::ranges::count(config.cluster.api_server.extra_args, flag_names::encryption_config,
                            &Arg::name) > 0;
}

bool MachinesFile::has_pod_network() const {
  return pod_network.kind != PodNetworkChoice::Kind::none ||
         std::ranges::any_of(setup.addons, &AddonSpec::pod_network);
}

const AddonSpec* MachinesFile::addon_by_name(std::string_view name) const {
  const auto found = std::ranges::find(setup.addons, name, &AddonSpec::name);
  return found == setup.addons.end() || !found->is_by_name ? nullptr : &*found;
}

bool MachinesFile::ignores(const std::string& check) const {
  return std::ranges::any_of(
      config.init.node.ignore_preflight_errors,
      [&](const std::string& name) { return lower(name) == "all" || lower(name) == lower(check); });
}

std::string MachinesFile::command(const std::string& words) const {
  // Without the file, -f would make these two work on this node, and ask nothing.
  const bool has_force = words.starts_with("reset") || words.starts_with("etcd restore");
  return "kcluster " + words + (has_force ? " --file " : " -f ") +
         (source.empty() ? "FILE" : shell_word(source));
}

std::string MachinesFile::endpoint() const {
  auto parsed =
      parse_host_port(virtual_ip.empty() ? config.cluster.control_plane_endpoint : virtual_ip);
  if (parsed && parsed->port.empty())
    parsed->port = std::to_string(config.init.local_api.bind_port);
  return parsed ? parsed->text() : "";
}

bool has_machines(std::string_view source_text, std::string_view source) {
  return std::ranges::any_of(read_yaml(source_text, source), is_machines);
}

MachinesFile load_machines(std::string_view source_text, const std::string& source) {
  refuse_file_of_other_tool(source_text, source);
  auto documents = read_yaml(source_text, source);
  std::string content;
  for (const auto& each : documents)
    content += each.root.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
  std::erase_if(documents, std::not_fn(is_machines));
  if (documents.size() != 1)
    throw Error(source + " must contain exactly one Machines document", kExample, Exit::usage);
  MachinesFile file;
  file.source = source;
  file.content = std::make_shared<const Secret>(std::move(content));
  Faults faults(source);
  take_scalars_as_written(machines_kind(), documents.front());
  Decoder(documents.front(), file, faults).decode();
  take_kubeadm_documents(source_text, documents.front(), file, faults);
  check_endpoint(documents.front(), file, faults);
  const auto earlier = faults.settle();

  auto loaded = load_init(source_text, source);
  std::erase_if(loaded.warnings, [](const Finding& each) { return each.about == kMachinesApi; });
  file.warnings = std::move(loaded.warnings);
  file.config = std::move(loaded.config);
  check_endpoint_port(documents.front(), file, faults);
  check_encryption(documents.front(), file, faults);
  settle_runtime(documents.front(), file, faults);
  decode_node_files(documents.front(), file, faults);
  decode_system(documents.front(), file, faults);
  // load_init() has found the earlier warnings too.
  for (const auto& each : faults.settle())
    if (std::ranges::count(earlier, each.what, &Finding::what) == 0) file.warnings.push_back(each);
  if (file.has_bridge() && file.config.cluster.networking.pod_subnet.empty())
    file.set_pod_subnet("10.244.0.0/16");
  if (file.endpoint().empty() &&
      std::ranges::count(file.machines, true, &MachineSpec::control_plane) > 1)
    file.use_api_balancer();
  warn_of_single_server(file);
  return file;
}

}  // namespace kcluster
