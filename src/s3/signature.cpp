#include "s3/signature.h"

#include <fmt/format.h>

#include <map>

#include "base/text.h"
#include "host/rfc3339.h"
#include "pki/digest.h"

namespace kcluster {
namespace {

using Sorted = std::map<std::string, std::string>;

/// Without the scheme's own port, which a proxy before the store would drop.
std::string host_header(std::string_view url) {
  const std::string_view usual_port = url.starts_with("https") ? ":443" : ":80";
  if (url.ends_with(usual_port)) url.remove_suffix(usual_port.size());
  return lower(url.substr(url.find("://") + 3));
}

std::string canonical_query(std::string_view query) {
  Sorted parameters;
  for (const auto& each : split(query, '&')) parameters[each.substr(0, each.find('='))] = each;
  std::vector<std::string> sorted;
  for (const auto& each : parameters) sorted.push_back(each.second);
  return join(sorted, "&");
}

std::string header_names(const Sorted& headers) {
  std::vector<std::string> names;
  for (const auto& each : headers) names.push_back(each.first);
  return join(names, ";");
}

std::string canonical_request(const Request& request, const Sorted& headers) {
  const auto target = split(request.path + "?", '?');
  auto text = fmt::format("{}\n{}\n{}\n", request.method, target[0], canonical_query(target[1]));
  for (const auto& [name, value] : headers) text += fmt::format("{}:{}\n", name, value);
  return text + "\n" + header_names(headers) + "\n" + headers.at("x-amz-content-sha256");
}

}  // namespace

void sign_s3_request(Request& request, const Endpoint& endpoint, Time now) {
  const auto& identity = *endpoint.aws;
  auto stamp = rfc3339(now);
  std::erase_if(stamp, [](char c) { return c == '-' || c == ':'; });
  request.headers.insert(request.headers.end(),
                         {"Host: " + host_header(endpoint.url), "X-Amz-Date: " + stamp,
                          "X-Amz-Content-Sha256: " + hex(sha256(request.body))});

  // The HTTP client sends these two by itself.
  Sorted headers{{"content-type", request.content_type}};
  if (!identity.session_token.empty())
    headers["x-amz-security-token"] = identity.session_token.reveal();
  for (const std::string_view line : request.headers)
    headers[lower(line.substr(0, line.find(':')))] = trim(line.substr(line.find(':') + 1));

  const auto scope = fmt::format("{}/{}/s3/aws4_request", stamp.substr(0, 8), identity.region);
  Secret key("AWS4" + identity.secret_key.reveal());
  for (const auto& part : split(scope, '/')) key = Secret(hmac_sha256(key, part));
  const auto signed_text = fmt::format("AWS4-HMAC-SHA256\n{}\n{}\n{}", stamp, scope,
                                       hex(sha256(canonical_request(request, headers))));
  request.headers.push_back(fmt::format(
      "Authorization: AWS4-HMAC-SHA256 Credential={}/{}, SignedHeaders={}, Signature={}",
      identity.key_id, scope, header_names(headers), hex(hmac_sha256(key, signed_text))));
}

}  // namespace kcluster
