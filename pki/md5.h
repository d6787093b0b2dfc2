#pragma once
#include <optional>
#include <string>
#include <string_view>

namespace kcluster {

/// 16 raw bytes, for S3's Content-MD5 and never for trust. nullopt in FIPS mode, which has no MD5.
std::optional<std::string> md5(std::string_view bytes);

}  // namespace kcluster
