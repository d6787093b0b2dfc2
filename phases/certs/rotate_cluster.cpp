#include "phases/certs/rotate_cluster.h"

#include <fmt/format.h>
#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "kube/cluster_info.h"
#include "kube/objects.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/names.h"
#include "kubernetes/paths.h"
#include "node/cluster_changes.h"
#include "node/cluster_objects.h"
#include "observe/stored_configuration.h"
#include "phases/certs/token_secrets.h"
#include "pki/digest.h"
#include "pki/seal.h"

namespace kcluster {
namespace {

constexpr const char* kName = kRotationMap;
constexpr const char* kMark = "/metadata/annotations/kcluster~1ca-rotation";
constexpr const char* kKeys = "/api/v1/namespaces/kube-system/secrets/kcluster-ca-rotation";

constexpr const char* kSavedRotation = "/var/lib/kcluster/rotation.json";

Secret sealing_key(const Secret& key) { return Secret(hmac_sha256(key, kName)); }

/// Names a key in the Secret, by the public halves of the key that opens it and of itself.
std::string entry_of(const std::string& pems) { return hex(sha256(pems)).substr(0, 16); }

Rotation rotation_in(const Json& map) {
  return parse_rotation(parse_json(string_in(map, "/data/rotation")),
                        std::string("ConfigMap kube-system/") + kName);
}

/// API servers only ever add CAs to this ConfigMap, so aggregated API servers would go on trusting
/// the old ones.
void drop_from_aggregation(const Rotation& rotation, Client& api) {
  api.change(system_config_map("extension-apiserver-authentication"), [&](Json& map) {
    for (const auto& [part, key] : {std::pair{"cluster", flag_names::client_ca_file},
                                    std::pair{"front-proxy", "requestheader-client-ca-file"}})
      if (rotation.parts.contains(part) && map["data"].contains(key))
        map["data"][key] = trust_bundle(rotation, part, map["data"][key]);
  });
}

void publish_cluster_ca(const Rotation& rotation, Client& api, const Clock& clock) {
  if (api.get(cluster_info_path)) {
    const auto info = read_cluster_info(api);
    const auto kubeconfig =
        cluster_info_kubeconfig(info.server, trust_bundle(rotation, "cluster", info.authorities));
    api.change(cluster_info_path, [&](Json& map) { map["data"]["kubeconfig"] = kubeconfig; });
  }
  await_ca_bundles(rotation.parts.at("cluster").to, api, clock);
}

Json keys_secret() {
  return {{"apiVersion", "v1"},
          {"kind", "Secret"},
          {"metadata", {{"name", kName}, {"namespace", names::kube_system}}}};
}

Json rotation_map(const Rotation& rotation) {
  return config_map(names::kube_system, kName, {{"rotation", rotation_document(rotation).dump(2)}});
}

/// How far a control plane's files are in a rotation.
enum class NodeProgress { not_begun, trusts_both, dropped_old, unrelated };

NodeProgress progress_of(const Rotation& rotation, const std::string& folder, const Files& files) {
  const auto& [name, pair] = *rotation.parts.begin();  // all parts change together
  const auto trusted = files.read(folder + "/" + rotatable(name).trust_file).value_or("");
  const Secret key(files.read(folder + "/" + rotatable(name).key_file).value_or(""));
  if (trusted.find(pair.from) != trusted.npos && trusted.find(pair.to) != trusted.npos)
    return NodeProgress::trusts_both;
  if (key.empty() || is_key_of(key, pair.from)) return NodeProgress::not_begun;
  return is_key_of(key, pair.to) ? NodeProgress::dropped_old : NodeProgress::unrelated;
}

}  // namespace

void await_ca_bundles(const std::string& ca_pem, const Client& api, const Clock& clock) {
  clock.await("the CA bundle in every namespace", std::chrono::minutes(5),
              [&]() -> std::optional<std::string> {
                for (const auto& map :
                     api.list("/api/v1/configmaps?fieldSelector=metadata.name%3Dkube-root-ca.crt"))
                  if (string_in(map, "/data/ca.crt").find(ca_pem) == std::string::npos)
                    return "the controller manager has not updated " +
                           string_in(map, "/metadata/namespace");
                return std::nullopt;
              });
}

void save_rotation(const Client& api, Files& files) {
  const auto rotation = read_rotation(api);
  const auto keys = api.get(kKeys);
  if (!rotation || !keys || rotation->stage == RotationStage::drop)
    return files.remove(kSavedRotation);
  const Json saved{{"rotation", rotation_document(*rotation)}, {"keys", value_in(*keys, "/data")}};
  files.make_dir(paths::state, 0700);
  files.write(kSavedRotation, saved.dump(2) + "\n", {0600, Secrecy::secret});
}

bool republish_rotation(const Files& files, Client& api, const Tell& sink) {
  const auto saved = parse_json(files.read(kSavedRotation).value_or(""));
  if (!saved.is_object()) return false;
  auto own = parse_rotation(value_in(saved, "/rotation"), kSavedRotation);
  const auto stored = read_rotation(api);
  if (stored && (stored->id == own.id || stored->compromised)) return false;
  const auto folder = stored_configuration(api).certificates_dir;
  if (progress_of(own, folder, files) != NodeProgress::trusts_both) return false;
  auto secret = keys_secret();
  secret["data"] = value_in(saved, "/keys");
  api.create_or_update(secret);
  share_with_nodes(kName, api);
  unshare_certificates(api);
  own.settled.clear();
  api.create_or_update(rotation_map(own));
  tell(sink,
       {Event::Kind::notice, "CA rotation", "the restored data lacked it; it is under way again"});
  return true;
}

void match_rotation_to_node(const Files& files, Client& api, const Tell& sink) {
  const auto notify = [&](const std::string& text) {
    tell(sink, {Event::Kind::notice, "CA rotation", text});
  };
  if (republish_rotation(files, api, sink)) return;
  const auto stored = read_rotation(api);
  if (!stored || stored->compromised) return;
  const auto progress = progress_of(*stored, stored_configuration(api).certificates_dir, files);
  if (progress == NodeProgress::unrelated) {
    end_rotation(api);
    notify("the one in the restored data has long been finished, and was removed");
  } else if (progress == NodeProgress::dropped_old && stored->stage != RotationStage::drop) {
    auto last = *stored;
    last.stage = RotationStage::drop;
    last.settled.clear();
    update_rotation(*stored, last, api);
    notify("this node has dropped the old CAs already; to end it: kcluster certs rotate-ca");
  }
}

std::optional<Rotation> read_rotation(const Client& api) {
  const auto path = system_config_map(kName);
  // a kubelet may only ask during a rotation
  const auto map = api.look(path) == Presence::present ? api.get(path) : std::nullopt;
  return map ? std::optional(rotation_in(*map)) : std::nullopt;
}

void begin_rotation(const NewRotation& made, const RotationKeys& old, Client& api) {
  auto secret = keys_secret();
  for (const auto& [name, key] : old) {
    const auto& pair = made.rotation.parts.at(name);
    secret["data"][entry_of(pair.from + pair.to)] =
        base64(seal(made.keys.at(name), sealing_key(key)));
    secret["data"][entry_of(pair.to + pair.from)] =
        base64(seal(key, sealing_key(made.keys.at(name))));
  }
  // added to, never replaced: two control planes may begin at once, and only one wins below
  if (!old.empty() && !api.create_or_keep(secret))
    api.change(kKeys, [&](Json& live) { live["data"].update(secret["data"]); });
  share_with_nodes(kName, api);
  unshare_certificates(api);
  const auto map = rotation_map(made.rotation);
  if (made.rotation.compromised)
    api.create_or_update(map);
  else if (!api.create_or_keep(map))
    throw rotation_under_way();
}

void update_rotation(const Rotation& before, const Rotation& after, Client& api) {
  api.change(system_config_map(kName), [&](Json& map) {
    if (const auto now = rotation_in(map).mark(); now != before.mark() && now != after.mark())
      throw Error("the rotation was advanced from another node meanwhile",
                  "see `kcluster certs rotate-ca --status`");
    map["data"]["rotation"] = rotation_document(after).dump(2);
  });
}

RotationKeys stage_keys(const Rotation& rotation, RotationKeys present, const Client& api) {
  const auto secret = api.get(kKeys).value_or(Json());
  for (auto& entry : present) {
    const auto& pair = rotation.parts.at(entry.first);
    const bool has_new = is_key_of(entry.second, pair.to);
    if (has_new && rotation.stage == RotationStage::drop) continue;
    // Also where the other key does not sign yet: that it opens proves who made the rotation.
    const auto sealed = unbase64(string_in(
        secret, "/data/" + entry_of(has_new ? pair.to + pair.from : pair.from + pair.to)));
    const auto other =
        attempt([&] { return unseal(sealed.value_or(""), sealing_key(entry.second)); });
    if (!other || !is_key_of(*other, has_new ? pair.from : pair.to))
      throw Error(fmt::format("this node's {} does not open Secret kube-system/{}",
                              rotatable(entry.first).key_file, kName),
                  rotation.compromised ? "use --from with the file from the first control plane"
                                       : "check that all control planes have the same key");
    if (!is_key_of(entry.second, rotation.signer(entry.first))) entry.second = other->clone();
  }
  return present;
}

bool has_stage(const Rotation& rotation, const Json& node) {
  return !rotation.involves(role_of(node)) || string_in(node, kMark) == rotation.mark();
}

std::vector<Json> pending_nodes(const Rotation& rotation, const Client& api) {
  auto nodes = cluster_nodes(api);
  std::erase_if(nodes, [&](const Json& node) { return has_stage(rotation, node); });
  return nodes;
}

void mark_stage(const Rotation& rotation, const std::string& node, Client& api) {
  api.change("/api/v1/nodes/" + node,
             [&](Json& live) { live[Json::json_pointer(kMark)] = rotation.mark(); });
}

void settle_stage(Rotation& rotation, Client& api, const Clock& clock, const Tell& sink) {
  const auto pending = pending_nodes(rotation, api);
  if (!rotation.settled.empty() ||
      std::ranges::count(pending, NodeRole::control_plane, role_of) > 0)
    return;
  if (rotation.stage == RotationStage::drop) drop_from_aggregation(rotation, api);
  if (rotation.parts.contains("cluster")) publish_cluster_ca(rotation, api, clock);
  if (rotation.parts.contains("sa") &&
      (rotation.compromised || rotation.stage == RotationStage::sign))
    reissue_all_tokens(api, sink);
  // pods are dated in whole seconds
  const auto next_second = std::chrono::ceil<Seconds>(clock.now());
  clock.await("the next second", std::chrono::minutes(1), [&] {
    return clock.now() < next_second ? std::optional<std::string>("") : std::nullopt;
  });
  rotation.settled = rfc3339(next_second);
  update_rotation(rotation, rotation, api);
}

void end_rotation(Client& api) {
  api.remove(kKeys);
  for (const auto* kind : {"rolebindings", "roles"})
    api.remove(fmt::format("/apis/rbac.authorization.k8s.io/v1/namespaces/kube-system/{}/{}", kind,
                           kName));
  api.remove(system_config_map(kName));
}

}  // namespace kcluster
