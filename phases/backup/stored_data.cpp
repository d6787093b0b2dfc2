#include "phases/backup/stored_data.h"

#include "base/net.h"
#include "config/syntax.h"
#include "kubernetes/names.h"
#include "phases/backup/own_backups.h"
#include "plan/encryption.h"
#include "plan/machines/marks.h"
#include "snapshot/resources.h"
#include "snapshot/stored_object.h"
#include "snapshot/verify.h"
#include "status/leftovers.h"

namespace kcluster {
namespace {

/// "" for any other key.
std::string settings_map_name(std::string_view key) {
  for (std::string name :
       {names::kubeadm_config, names::kubelet_config, "kube-proxy", "kcluster-apply",
        names::pod_network, kMachineRecords, kOwnBackupsRecord})
    if (key.ends_with("/configmaps/kube-system/" + name)) return name;
  return {};
}

/// The prefix of a custom resource has its group as well.
bool is_built_in(std::string_view prefix, std::string_view resource) {
  return !prefix.empty() && prefix.substr(prefix.find('/', 1)) == resource;
}

bool needs_whole_value(std::string_view key) {
  const auto prefix = resource_prefix(key);
  return is_built_in(prefix, "/minions/") || is_built_in(prefix, "/pods/") ||
         (is_built_in(prefix, "/configmaps/") && !settings_map_name(key).empty());
}

void add_stored_object(std::string_view key, std::string_view value, StoredData& data) {
  const auto prefix = resource_prefix(key);
  const std::string name(key.substr(prefix.size()));
  if (is_built_in(prefix, "/minions/")) data.nodes[name] = stored_node(value);
  if (is_built_in(prefix, "/validatingwebhookconfigurations/") ||
      is_built_in(prefix, "/mutatingwebhookconfigurations/"))
    data.webhooks.insert(name);
  if (is_built_in(prefix, "/validatingadmissionpolicybindings/") &&
      name == Path(kRehearsalBinding).filename())
    data.holds_workloads = true;
  if (is_built_in(prefix, "/configmaps/") && needs_whole_value(key))
    data.config_maps[settings_map_name(key)] = value;
  if (!is_built_in(prefix, "/pods/")) return;
  const auto uid = stored_uid(value);
  if (const auto address = parse_ip(stored_pod_address(value)); address && is_dns_label(uid))
    data.pod_addresses[uid] = address->text();
}

}  // namespace

std::string StoredData::setting(const std::string& config_map, const std::string& key) const {
  const auto found = config_maps.find(config_map);
  return found == config_maps.end() ? "" : stored_config_map_data(found->second, key).value_or("");
}

StoredData read_stored_data(const FileBytes& database) {
  StoredData data;
  const auto visit = [&](std::string_view key, std::string_view head) {
    const auto prefix = resource_prefix(key);
    if (prefix.empty()) return;
    auto form = form_of(head);
    std::erase_if(form, [](char c) { return c < ' ' || c > '~'; });  // it is shown and noted
    if ((!form.empty() || prefix.ends_with("/secrets/")) && data.forms.size() < most_resources)
      data.forms.insert(form);
    if (prefix.ends_with("/namespaces/") && key.substr(prefix.size()) == "kube-system")
      data.cluster = stored_uid(head);
    add_stored_object(key, head, data);
  };
  Damages damages;
  const auto file = open_bolt(database, database.size() - digest_bytes(database.size()), damages);
  if (file) data.objects = count_resources(*file, visit, needs_whole_value).by_prefix;
  return data;
}

}  // namespace kcluster
