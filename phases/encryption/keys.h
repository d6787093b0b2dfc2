#pragma once
#include <set>
#include <string>

#include "base/json.h"
#include "host/files.h"
#include "plan/encryption.h"

/// Where a control plane's encryption keys are. A key never leaves the node: when it goes out of
/// use it is retired to paths::retired_keys, because backups may still need it.
namespace kcluster {

/// The file on the host that the API server's pod names as its EncryptionConfiguration; "": none.
std::string encryption_file_of(const Json& pod);

/// Replaces paths::encryption_config, and retires the keys that it no longer has.
void write_encryption_file(const EncryptionProviders& providers, Files& files);
/// Retires all keys of that file; the caller is about to remove it.
void retire_encryption_file(Files& files);

/// The keys in that file, whether or not the API server reads it, then the retired ones.
EncryptionProviders keys_on_node(const Files& files);

/// The first provider that reads values of that form; nullptr: none does.
const EncryptionProvider* provider_for(const std::string& form,
                                       const EncryptionProviders& providers);
/// Whether one of the providers has that very key.
bool contains_key(const EncryptionProviders& providers, const EncryptionProvider& key);

/// "secretbox key key-20261121200000"; "identity provider" for the form of plain text.
std::string key_of_form(const std::string& form);

/// The providers with further keys to read with. If there were none, the newest key writes.
EncryptionProviders with_keys(EncryptionProviders providers, const EncryptionProviders& keys);

}  // namespace kcluster
