#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "base/secret.h"

namespace kcluster {

/// X25519 (RFC 7748), with keys as `openssl genpkey -algorithm X25519` and `openssl pkey -pubout`
/// write them.

struct SharedSecret {
  Secret secret;
  std::string sender, recipient;  ///< their public keys, 32 raw bytes each
};

/// With a new key of the sender's, whose private half is not kept. Throws Error (exit usage),
/// naming `where`, unless the text is an X25519 public key.
SharedSecret agree_with(std::string_view recipient_pem, const std::string& where);

/// The same secret, as the recipient finds it; nullopt unless the text is an X25519 private key.
std::optional<SharedSecret> agree_as(const Secret& recipient_pem, std::string_view sender);

/// Both for keys of 32 raw bytes.
SharedSecret agree_with_raw(std::string_view recipient);
SharedSecret agree_as_raw(const Secret& recipient, std::string_view sender);

}  // namespace kcluster
