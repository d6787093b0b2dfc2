#pragma once
#include <optional>

#include "pki/certificate.h"
#include "pki/key.h"

namespace kcluster {

/// The new key that replaces an existing one: of the `chosen` algorithm, or else of the old key's
/// algorithm and size. RSA gets at least 2048 bits, and a type that Key does not support becomes
/// ECDSA P-256. May be called from many threads.
Key successor_key(const Key& old, std::optional<Algorithm> chosen = {});
/// The same for the key of that certificate.
Key successor_key(const Certificate& old, std::optional<Algorithm> chosen = {});

}  // namespace kcluster
