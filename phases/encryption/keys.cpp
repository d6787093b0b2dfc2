#include "phases/encryption/keys.h"

#include <algorithm>

#include "base/text.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "manifest/encryption.h"
#include "pki/digest.h"
#include "plan/pods/mounts.h"

namespace kcluster {
namespace {

constexpr const char* kApiServer = "kube-apiserver";

/// Of "k8s:enc:secretbox:v1:key-1:" the kind and the key's name.
EncryptionProvider named_by(const std::string& form) {
  const auto parts = split(form, ':');
  return parts.size() < 5 ? identity_provider() : EncryptionProvider{parts[2], parts[4], nullptr};
}

bool same_name(const EncryptionProvider& a, const EncryptionProvider& b) {
  return a.kind == b.kind && a.key_name == b.key_name;
}

/// Keeps a copy of the file unless all its keys are among those that stay.
void retire_unless_kept(const EncryptionProviders& kept, Files& files) {
  const Secret text(files.read(paths::encryption_config).value_or(""));
  const auto present = providers_in(text.reveal());
  const auto stays = [&](const auto& each) { return !each.key || contains_key(kept, each); };
  if (text.empty() || (!present.empty() && std::ranges::all_of(present, stays))) return;
  files.make_dir(paths::retired_keys, 0700);
  files.write(Path(paths::retired_keys) / (hex(sha256(text.reveal())).substr(0, 16) + ".yaml"),
              text.reveal(), {0600, Secrecy::secret});
}

}  // namespace

std::string encryption_file_of(const Json& pod) {
  const auto command = pod_command(pod, kApiServer).value_or(std::vector<std::string>{});
  const auto named = flag_value(command, flag_names::encryption_config).value_or("");
  const auto on_host = named.empty() ? "" : host_path(pod, kApiServer, named);
  return on_host.empty() ? named : on_host;
}

void write_encryption_file(const EncryptionProviders& providers, Files& files) {
  retire_unless_kept(providers, files);
  files.make_dir(paths::encryption, 0700);
  files.write(paths::encryption_config, encryption_text(providers).reveal(),
              {0600, Secrecy::secret});
}

void retire_encryption_file(Files& files) { retire_unless_kept({}, files); }

EncryptionProviders keys_on_node(const Files& files) {
  std::vector<Path> places{paths::encryption_config};
  for (const auto& name : files.list(paths::retired_keys).value_or(std::vector<std::string>{}))
    if (name.ends_with(".yaml")) places.push_back(Path(paths::retired_keys) / name);
  EncryptionProviders keys;
  for (const auto& path : places)
    for (auto& each : providers_in(Secret(files.read(path).value_or("")).reveal()))
      if (each.key) keys.push_back(std::move(each));
  return keys;
}

const EncryptionProvider* provider_for(const std::string& form,
                                       const EncryptionProviders& providers) {
  const auto wanted = named_by(form);
  const auto found =
      std::ranges::find_if(providers, [&](const auto& each) { return same_name(each, wanted); });
  return found == providers.end() ? nullptr : &*found;
}

bool contains_key(const EncryptionProviders& providers, const EncryptionProvider& key) {
  return std::ranges::any_of(providers, [&](const EncryptionProvider& each) {
    return same_name(each, key) &&
           (each.key && key.key ? each.key->reveal() == key.key->reveal() : each.key == key.key);
  });
}

std::string key_of_form(const std::string& form) {
  const auto named = named_by(form);
  return named.key_name.empty() ? named.kind + " provider" : named.kind + " key " + named.key_name;
}

EncryptionProviders with_keys(EncryptionProviders providers, const EncryptionProviders& keys) {
  auto added = keys;
  std::ranges::sort(added, std::greater(), &EncryptionProvider::key_name);
  added.push_back(identity_provider());
  for (const auto& key : added)
    if (!contains_key(providers, key)) providers.push_back(key);
  return providers;
}

}  // namespace kcluster
