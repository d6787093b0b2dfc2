#pragma once
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/secret.h"

/// The header of an age file (age-encryption.org/v1), for X25519 recipients. Here it includes the
/// payload's nonce. The chunks after it are those of archive/sealed_file.h, with ChaCha20-Poly1305.
namespace kcluster::age {

inline constexpr std::string_view magic = "age-encryption.org/v1\n";
inline constexpr std::size_t longest_header = 64 << 10;

Secret new_file_key();

/// Throws Error if the recipients do not fit into `longest_header`.
std::string make_header(const Secret& file_key, std::span<const std::string> recipients);

/// Of a file's first bytes. Throws Error if it does not end there.
std::string_view header_in(std::string_view head);

/// nullopt: it is for none of these identities.
std::optional<Secret> find_file_key(std::string_view header, std::span<const Secret> identities);

/// Throws Error if the header was changed.
Secret payload_key(std::string_view header, const Secret& file_key);

}  // namespace kcluster::age
