#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/secret.h"

namespace kcluster {

inline constexpr std::size_t gcm_nonce_bytes = 12, gcm_tag_bytes = 16;

/// AES-GCM (NIST SP 800-38D): the sealed bytes, then the tag. The key has 16, 24 or 32 raw bytes;
/// under one key no nonce may ever come twice.
std::string gcm_seal(std::string_view plain, const Secret& key, std::string_view nonce);
/// nullopt when the bytes were sealed with another key or nonce, or have been changed.
std::optional<std::string> gcm_open(std::string_view sealed, const Secret& key,
                                    std::string_view nonce);

/// The same with ChaCha20-Poly1305 (RFC 8439), whose key has 32 bytes.
std::string chacha_seal(std::string_view plain, const Secret& key, std::string_view nonce);
std::optional<std::string> chacha_open(std::string_view sealed, const Secret& key,
                                       std::string_view nonce);

/// Tags for the numbered blocks of a file, under a random key of its own: ChaCha20-Poly1305 with the
/// block as associated data. It is several times faster than SHA-256, but the tags must stay in this
/// process, since one block's number is its nonce whatever its content.
class BlockTagger {
 public:
  BlockTagger();

  /// For each `block_size` bytes, and for the rest. The first block has the number `first`.
  std::vector<std::uint64_t> tags(std::string_view bytes, std::size_t block_size,
                                  std::uint64_t first) const;

 private:
  Secret key_;
};

}  // namespace kcluster
