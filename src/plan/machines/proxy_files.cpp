#include <fmt/format.h>

#include <algorithm>

#include "base/host_port.h"
#include "base/net.h"
#include "base/text.h"
#include "kubernetes/paths.h"
#include "plan/machines/file_sets.h"
#include "plan/no_proxy.h"

namespace kcluster {
namespace {

/// apt's configuration knows single hosts only; the set-up scripts also pass it no_proxy.
std::string apt_configuration(const ProxySettings& proxy) {
  std::string text = "// Written by kcluster apply.\n";
  for (const auto& [scheme, url] : {std::pair{"http", proxy.http}, {"https", proxy.https}}) {
    text += fmt::format("Acquire::{}::Proxy \"{}\";\n", scheme, proxy_url(proxy, url)->reveal());
    for (const auto& host : proxy.no_proxy)
      if (!host.starts_with('.') && host.find_first_of(":/") == std::string::npos)
        text += fmt::format("Acquire::{}::Proxy::{} \"DIRECT\";\n", scheme, host);
  }
  return text;
}

}  // namespace

std::vector<std::string> proxy_exceptions(const MachinesFile& file, const std::string& address,
                                          const std::vector<std::string>& networks) {
  if (!file.setup.proxy) return {};
  const auto& ranges = file.config.cluster.networking;
  std::vector<std::string> direct{"localhost", "127.0.0.1", "::1", ".svc", "." + ranges.dns_domain};
  for (const auto& range :
       split(ranges.service_subnet.text() + "," + ranges.pod_subnet.text(), ','))
    direct.emplace_back(trim(range));
  direct.push_back(split_host_port(file.endpoint()).host);
  const auto own = parse_ip(address);
  for (const auto& text : networks)
    if (const auto network = parse_cidr(text); network && own && network->contains(*own))
      direct.push_back(network->text());
  std::ranges::copy(file.setup.proxy->no_proxy, std::back_inserter(direct));
  std::erase(direct, "");
  return direct;
}

std::shared_ptr<const Secret> proxy_url(const ProxySettings& proxy, const std::string& url) {
  auto text = url;
  if (const auto& login = proxy.credentials)
    text.insert(text.find("//") + 2, percent_encoded(login->username) + ":" +
                                         percent_encoded(login->password->reveal()) + "@");
  return std::make_shared<const Secret>(std::move(text));
}

std::shared_ptr<const Secret> proxy_to(const std::string& url, const MachinesFile& file,
                                       const std::vector<std::string>& exceptions) {
  const auto& proxy = file.setup.proxy;
  const auto host = lower(url_host(url));
  const auto covers = [&](const std::string& entry) { return matches_no_proxy(entry, host); };
  if (!proxy || std::ranges::any_of(exceptions, covers)) return nullptr;
  return proxy_url(*proxy, url.starts_with("http://") ? proxy->http : proxy->https);
}

Secret proxy_environment(const ProxySettings& proxy, const std::vector<std::string>& exceptions) {
  std::string text;
  const auto set = [&](const std::string& name, const std::string& value) {
    text += fmt::format("{0}='{2}'\n{1}='{2}'\n", name, lower(name), value);
  };
  set("HTTP_PROXY", proxy_url(proxy, proxy.http)->reveal());
  set("HTTPS_PROXY", proxy_url(proxy, proxy.https)->reveal());
  set("NO_PROXY", join(exceptions, ","));
  return Secret(std::move(text));
}

FileSet proxy_set(const MachinesFile& file, const std::vector<std::string>& exceptions,
                  const std::string& cri_socket) {
  FileSet set{kProxySet, {}, cri_socket};
  const auto& proxy = file.setup.proxy;
  if (!proxy) return set;
  const unsigned mode = proxy->credentials ? 0600 : 0644;
  const auto add = [&](const std::string& path, Secret text, unsigned bits) {
    set.files.push_back({path, std::make_shared<const Secret>(std::move(text)), bits});
  };
  add(paths::proxy_environment, proxy_environment(*proxy, exceptions), mode);
  add(kAptProxy, Secret(apt_configuration(*proxy)), mode);
  if (const auto unit = runtime_unit(cri_socket); !unit.empty())
    add(fmt::format("{}/{}.d/90-kcluster-proxy.conf", paths::systemd_units, unit),
        Secret(fmt::format("[Service]\nEnvironmentFile=-{}\n", paths::proxy_environment)), 0644);
  return set;
}

}  // namespace kcluster
