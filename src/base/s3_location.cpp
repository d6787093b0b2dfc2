#include "base/s3_location.h"

#include <algorithm>
#include <span>

#include "base/error.h"
#include "base/shell.h"
#include "base/text.h"

namespace kcluster {

S3Location S3Location::parse(const std::string& url) {
  constexpr std::string_view kScheme = "s3://";
  auto parts = split(is_s3_url(url) ? url.substr(kScheme.size()) : "", '/');
  const auto bucket = parts.front();
  std::erase(parts, "");
  const auto is_dots = [](const std::string& part) { return part == "." || part == ".."; };
  const auto is_control = [](unsigned char c) { return c < ' '; };
  if (bucket.find('@') != bucket.npos || bucket.find(':') != bucket.npos)
    throw Error("an s3:// URL takes neither credentials nor a host with a port",
                "use s3://BUCKET/PREFIX with --s3-endpoint, and AWS's variables or files for the "
                "credentials",
                Exit::usage);
  if (bucket.empty() ||
      lower(bucket).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-_") != bucket.npos ||
      std::ranges::any_of(parts, is_dots) || std::ranges::any_of(url, is_control))
    throw Error("invalid location " + shell_quoted(url), "use s3://BUCKET/PREFIX", Exit::usage);
  return {bucket, join(std::span(parts).subspan(1), "/")};
}

}  // namespace kcluster
