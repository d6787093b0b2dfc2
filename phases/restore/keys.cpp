#include "phases/restore/keys.h"

#include <fmt/format.h>

#include "base/error.h"
#include "base/yaml.h"
#include "config/join.h"
#include "kube/static_pod_manifests.h"
#include "kubernetes/paths.h"
#include "manifest/encryption.h"
#include "manifest/static_pod.h"
#include "node/stored_configuration.h"
#include "phases/encryption/keys.h"

namespace kcluster {
namespace {

/// What an API server decrypts with.
struct Server {
  Path manifest;
  Json pod;
  std::string file;  ///< "": it has no EncryptionConfiguration
  EncryptionProviders providers;
};

Server server_of(const Files& files) {
  Server server;
  server.manifest = Path(paths::aside) / "kube-apiserver.yaml";
  if (!files.look(server.manifest)) server.manifest = manifest_path("kube-apiserver");
  server.pod = read_static_pod(files, server.manifest);
  server.file = encryption_file_of(server.pod);
  server.providers = server.file.empty()
                         ? EncryptionProviders{identity_provider()}
                         : providers_in(Secret(files.read(server.file).value_or("")).reveal());
  return server;
}

[[noreturn]] void refuse_lost_key(const std::string& form) {
  throw Error(
      fmt::format(
          "the backup has data encrypted with the {}, which is neither in the backup nor on "
          "this node",
          key_of_form(form)),
      fmt::format(
          "find an EncryptionConfiguration with that key, on another control plane or in an "
          "archive of that time, and copy it to {}/found.yaml",
          paths::retired_keys));
}

[[noreturn]] void refuse_own_file(const std::string& form, const Server& server) {
  throw Error(fmt::format("the API server could not read the backup's data: {} lacks the {} that "
                          "they were stored with",
                          server.file.empty() ? "it" : server.file, key_of_form(form)),
              "add that provider to the API server's EncryptionConfiguration on every control "
              "plane, then run the same command again; an archive has the file of its time below "
              "files/");
}

/// The archive's keys come first: people reuse a name such as key1 for a new key.
EncryptionProviders missing_keys(const std::set<std::string>& forms, const Files* archived,
                                 const Files& files) {
  const auto server = server_of(files);
  if (server.pod.is_null()) return {};  // a node that runs only etcd
  const bool ours = server.file.empty() || server.file == paths::encryption_config;
  auto known = archived ? server_of(*archived).providers : EncryptionProviders{};
  for (const auto& more : {server.providers, keys_on_node(files), {identity_provider()}})
    known.insert(known.end(), more.begin(), more.end());
  EncryptionProviders missing;
  for (const auto& form : forms) {
    const auto* key = provider_for(form, known);
    if (key && contains_key(server.providers, *key)) continue;
    if (!ours || (key && !key->key && !form.empty())) refuse_own_file(form, server);
    if (!key) refuse_lost_key(form);
    missing.push_back(*key);
  }
  return missing;
}

/// Throws Error for a file that kcluster could not write back whole.
EncryptionProviders present_providers(const Server& server, const Files& files) {
  const auto text = server.file.empty() ? std::nullopt : files.read(server.file);
  return text ? read_encryption(*text, server.file) : EncryptionProviders{};
}

}  // namespace

void require_keys(const std::set<std::string>& forms, const Files* archived, const Files& files) {
  if (!missing_keys(forms, archived, files).empty()) present_providers(server_of(files), files);
}

void add_keys(const std::set<std::string>& forms, const Files* archived, Files& files,
              const Tell& sink) {
  const auto missing = missing_keys(forms, archived, files);
  if (missing.empty()) return;
  const auto server = server_of(files);
  write_encryption_file(with_keys(present_providers(server, files), missing), files);
  if (server.file.empty())
    files.write(server.manifest, write_yaml(encrypting_pod(server.pod)), {0600});
  for (const auto& key : missing)
    tell(sink, {Event::Kind::notice, "encryption",
                fmt::format("added the {}, which the data needs, to {}",
                            key_of_form(stored_form(key)), paths::encryption_config)});
}

void store_encryption_flags(const Files& files, Client& api) {
  const auto file = server_of(files).file;
  if (!file.empty() && file != paths::encryption_config) return;
  change_configuration(api, [&](Json& root) {
    const bool stored =
        secrets_are_encrypted(load_stored_cluster(write_yaml(root), "kubeadm-config"));
    if (stored && file.empty()) root = plain_configuration(std::move(root));
    if (!stored && !file.empty()) root = encrypting_configuration(std::move(root));
  });
}

}  // namespace kcluster
