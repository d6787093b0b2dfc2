#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "config/types.h"

namespace kcluster {

/// Go's time.ParseDuration, and days of 24 hours: "1h30m", "1.5h", "100ms", "-5s", "0", "7d";
/// nullopt when it is none or too long.
std::optional<Duration> parse_duration(std::string_view text);

/// The value of --timeout. Throws Error (exit usage), whose remedy names the example.
Duration positive_timeout(const std::string& text, const std::string& example);

/// Go's Duration.String: "8760h0m0s", "4m0s", "1.5s", "100ms", "0s".
std::string duration_text(Duration duration);

/// How long backups are kept: a positive duration; nullopt for anything else.
std::optional<std::chrono::seconds> parse_retention(std::string_view text);

}  // namespace kcluster
