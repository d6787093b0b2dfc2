#include "preflight/proxy_rules.h"

#include "base/net.h"
#include "base/text.h"
#include "plan/no_proxy.h"

// The rules of Go's golang.org/x/net/http/httpproxy and of apimachinery's
// NewProxierWithNoProxyCIDR.
namespace kcluster {
namespace {

std::string variable(const Environment& environment, const char* upper) {
  const auto value = environment(upper);
  if (value && !value->empty()) return *value;
  return environment(lower(upper)).value_or("");
}

// What stands before the @ is a secret.
std::string open_part(const std::string& proxy) {
  const auto at = proxy.rfind('@');
  if (at == proxy.npos) return proxy;
  const auto scheme = proxy.find("://");
  const auto begin = scheme == proxy.npos || scheme > at ? 0 : scheme + 3;
  return proxy.substr(0, begin) + proxy.substr(at + 1);
}

}  // namespace

std::optional<std::string> proxy_for(const std::string& host, const Environment& environment) {
  const auto proxy = variable(environment, "HTTPS_PROXY");
  const auto wanted = lower(host);
  const auto ip = parse_ip(wanted);
  if (proxy.empty() || wanted == "localhost" || (ip && ip->loopback())) return std::nullopt;
  for (const auto& entry : split(lower(variable(environment, "NO_PROXY")), ','))
    if (matches_no_proxy(std::string(trim(entry)), wanted)) return std::nullopt;
  return open_part(proxy);
}

}  // namespace kcluster
