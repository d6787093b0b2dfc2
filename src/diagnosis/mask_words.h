#pragma once
#include <string>
#include <string_view>

namespace kcluster {

/// Whether what stands behind such a key, flag or variable is secret: "token", "client-key-data",
/// "DB_PASSWORD", "--certificate-key".
bool is_secret_name(std::string_view name);
/// Whether the settings below such a name are secret, too. Those of the kubelet's `authentication`
/// and `authorization` are not.
bool hides_settings_below(std::string_view name);
/// Whether it is a flag that takes its secret from the next argument: "--password".
bool is_secret_flag(std::string_view argument);
/// Not so for paths of files and switches, nor for a small number unless the name is that of a
/// credential itself.
bool is_secret_value(std::string_view name, std::string_view value);
/// Whether a word shows by itself that it is secret: a bootstrap token, a JSON web token, 32 bytes
/// in hex that are no digest, a private key in base64.
bool is_secret_word(std::string_view word, std::string_view before);

}  // namespace kcluster
