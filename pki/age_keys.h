#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "base/secret.h"

/// age's key files: a key on each line, and comments that begin with #.
namespace kcluster::age {

/// Whether a line begins as a recipient does, with "age1".
bool has_recipients(std::string_view text);

/// Raw X25519 public keys. Throws Error (exit usage), naming `where`, for any other line.
std::vector<std::string> parse_recipients(std::string_view text, const std::string& where);

/// Raw X25519 private keys. Other lines are skipped.
std::vector<Secret> parse_identities(const Secret& text);

}  // namespace kcluster::age
