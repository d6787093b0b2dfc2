#include "phases/apply/describe.h"

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kube/objects.h"
#include "kubernetes/names.h"
#include "machines/records/machine_records.h"
#include "node/api.h"
#include "node/cluster_objects.h"
#include "node/endpoint/virtual_ip.h"
#include "observe/membership.h"
#include "phases/network/bridge.h"
#include "phases/reconfigure/observe/settings.h"
#include "plan/machines/documents.h"
#include "plan/machines/file_sets.h"
#include "status/api_balancer.h"

namespace kcluster {

namespace {

// A Secret, since the text of a file and a chart's values may be confidential.
constexpr const char* kSetupKeys = "kcluster-setup";

std::string setup_keys_path() {
  return std::string("/api/v1/namespaces/kube-system/secrets/") + kSetupKeys;
}

/// `files` brings them back.
Json without_file_volumes(Json settings) {
  for (const auto* component : {"apiServer", "controllerManager", "scheduler"}) {
    Json volumes = Json::array();
    for (const auto& volume : list_in(settings, std::string("/") + component + "/extraVolumes"))
      if (!string_in(volume, "/name").starts_with(kFileVolumePrefix)) volumes.push_back(volume);
    if (settings[component].is_object()) settings[component].erase("extraVolumes");
    if (!volumes.empty()) settings[component]["extraVolumes"] = volumes;
  }
  return settings;
}

}  // namespace

void save_setup_keys(const MachinesFile& file, Client& api) {
  if (!file.setup.written.empty())
    api.create_or_update(
        secret_object(names::kube_system, kSetupKeys, "keys", file.setup.written.dump()));
  else if (api.get(setup_keys_path()))
    api.remove(setup_keys_path());
}

std::string describe_own_cluster(Ports& ports) {
  const auto member = observe_membership(ports.files);
  if (!member.control_plane)
    throw Error("this node is not a control plane", "run the command on one", Exit::usage);
  const auto api = own_client(ports);
  Json machines{
      {"podNetwork", bridge_wanted(api) ? builtin_network_name(shared_vxlan_port(api)) : "none"}};
  if (const auto address = shared_virtual_ip(api);
      !address.empty() && balanced_servers(ports.files).empty())
    machines["endpoint"]["virtualIP"] = address;
  if (const auto user = ports.environment("SUDO_USER")) machines["ssh"]["user"] = *user;
  const auto stored = string_in(api.get(setup_keys_path()).value_or(Json()), "/data/keys");
  const auto keys = parse_json(unbase64(stored).value_or(""));
  auto settings = observe_settings(api, member);
  if (keys.is_object()) machines.update(keys);
  if (machines.contains("files")) settings = without_file_volumes(settings);
  return describe_cluster(machines, cluster_nodes(api), read_json_entries(kMachineRecords, api),
                          settings, member);
}

}  // namespace kcluster
