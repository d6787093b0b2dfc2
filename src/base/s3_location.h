#pragma once
#include <string>
#include <string_view>

namespace kcluster {

/// s3://BUCKET/KEY
struct S3Location {
  std::string bucket;
  std::string key;  ///< of an object, or a prefix; without a slash at either end

  /// Throws Error (exit usage) for an invalid one.
  static S3Location parse(const std::string& url);

  std::string url() const { return "s3://" + bucket + (key.empty() ? "" : "/") + key; }
  /// The key of `name` below this prefix.
  std::string key_of(const std::string& name) const {
    return key + (key.empty() ? "" : "/") + name;
  }
};

inline bool is_s3_url(std::string_view text) { return text.starts_with("s3://"); }

/// How a store is reached. What is empty comes from AWS's variables and files (s3/access.h).
struct S3Options {
  std::string endpoint, region, ca_file, credentials_file, profile;
  unsigned timeout = 30;  ///< seconds for which the store may stay silent
};

}  // namespace kcluster
