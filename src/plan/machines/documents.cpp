#include "plan/machines/documents.h"

#include "base/host_port.h"
#include "base/json_in.h"
#include "base/yaml.h"
#include "config/print.h"
#include "config/schema.h"
#include "config/settings.h"
#include "plan/components.h"
#include "plan/machines/differences.h"
#include "plan/pods/args.h"
#include "plan/pods/static_pod.h"
#include "plan/reconfigure/settings.h"

namespace kcluster {
namespace {

Json document_of(const MachinesFile& file, const std::string& kind) {
  Json document{{"apiVersion", kCurrentApi}, {"kind", kind}};
  if (file.documents.contains(kind)) document.update(file.documents.at(kind));
  return document;
}

Json init_of(const MachinesFile& file, const MachineSpec& machine) {
  auto init = document_of(file, "InitConfiguration");
  if (!machine.control_plane)
    for (const auto* secret : {"certificateKey", "bootstrapTokens"}) init.erase(secret);
  init["localAPIEndpoint"]["advertiseAddress"] = machine.address;
  auto& node = init["nodeRegistration"];
  node["name"] = machine.name;
  node["taints"] = machine.taints;
  // with several interfaces, or a virtual IP, the kubelet might choose another address
  if (!last_value(file.config.init.node.kubelet_extra_args, "node-ip"))
    node["kubeletExtraArgs"].push_back({{"name", "node-ip"}, {"value", machine.address}});
  return init;
}

std::string with_components(const Json& cluster, const MachinesFile& file) {
  auto text = write_yaml(cluster);
  for (const auto* kind : {"KubeletConfiguration", "KubeProxyConfiguration"})
    if (file.documents.contains(kind)) text += "---\n" + write_yaml(file.documents.at(kind));
  return text;
}

Json without_defaults(const Json& document, const Json& defaults) {
  Json rest = Json::object();
  for (const auto& [key, value] : document.items()) {
    const auto usual = defaults.value(key, Json());
    if (value != usual || key == "apiVersion" || key == "kind")
      rest[key] = value.is_object() && usual.is_object() ? without_defaults(value, usual) : value;
  }
  return rest;
}

}  // namespace

std::string node_document(const MachinesFile& file, const MachineSpec& machine) {
  return write_yaml(init_of(file, machine));
}

std::string init_documents(const MachinesFile& file, const MachineSpec& machine) {
  return node_document(file, machine) + "---\n" +
         with_components(document_of(file, "ClusterConfiguration"), file);
}

std::string join_document(const MachinesFile& file, const MachineSpec& machine,
                          const Json& invitation) {
  const auto init = init_of(file, machine);
  Json document{
      {"apiVersion", kCurrentApi}, {"kind", "JoinConfiguration"}, {"dryRun", invitation.is_null()}};
  for (const auto* shared : {"nodeRegistration", "patches", "timeouts"})
    if (init.contains(shared)) document[shared] = init[shared];
  auto& discovery = document["discovery"]["bootstrapToken"];
  if (invitation.is_null()) {
    discovery = {{"apiServerEndpoint",
                  host_port(file.machines.front().address, file.config.init.local_api.bind_port)},
                 {"token", "abcdef.0123456789abcdef"},
                 {"unsafeSkipCAVerification", true}};
    return write_yaml(document);
  }
  const auto server = string_in(invitation, "/server");
  discovery = {{"apiServerEndpoint", url_endpoint(server)},
               {"token", string_in(invitation, "/token")},
               {"caCertHashes", list_in(invitation, "/caCertHashes")}};
  if (machine.control_plane)
    document["controlPlane"] = {{"localAPIEndpoint", init["localAPIEndpoint"]},
                                {"certificateKey", string_in(invitation, "/certificateKey")}};
  return write_yaml(document);
}

std::string settings_documents(const MachinesFile& file) {
  auto cluster = document_of(file, "ClusterConfiguration");
  cluster.erase("kubernetesVersion");
  cluster.erase("controlPlaneEndpoint");
  return with_components(cluster, file);
}

std::string describe_cluster(Json machines, const std::vector<Json>& nodes,
                             const MachineRecords& records, const Json& settings,
                             const Json& stored, const JoinConfiguration& member,
                             const std::string& cri_socket) {
  machines.update({{"apiVersion", kMachinesApi}, {"kind", "Machines"}});
  for (const auto& node : nodes) {
    const auto name = string_in(node, "/metadata/name");
    const bool control_plane = has_control_plane_role(node) || name == member.node.name;
    const auto applied = records.contains(name) ? records.at(name) : annotated_marks(node);
    Json machine{{"name", name},
                 {"address", internal_address(node)},
                 {"role", control_plane ? "control-plane" : "worker"}};
    if (!value_in(applied, "/labels").empty()) machine["labels"] = applied["labels"];
    if (value_in(applied, "/taints").is_array()) machine["taints"] = applied["taints"];
    machines["machines"].push_back(machine);
  }
  auto text = write_yaml(machines) + "---\n";
  const Json empty{{"apiVersion", kCurrentApi}, {"kind", "InitConfiguration"}};
  auto init = empty;
  if (const auto port = member.control_plane->local_api.bind_port; port != ApiEndpoint().bind_port)
    init["localAPIEndpoint"]["bindPort"] = port;
  if (!cri_socket.empty()) init["nodeRegistration"]["criSocket"] = cri_socket;
  if (init != empty) text += write_yaml(init) + "---\n";
  text += write_yaml(without_defaults(cluster_document(settings), cluster_configuration_json({})));
  const auto plain = node_config(cluster_document(settings), member);
  for (const auto& [part, defaults] : {std::pair{kKubeletSettings, complete_kubelet(plain)},
                                       std::pair{kProxySettings, complete_proxy(plain)}})
    if (settings.contains(part) &&
        (settings[part] != defaults || stored.value(part, defaults) != defaults))
      text += "---\n" + write_yaml(without_defaults(settings[part], defaults));
  return text;
}

}  // namespace kcluster
