#include "kube/renamed_host.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "base/text.h"
#include "kube/kubeconfig.h"
#include "kube/kubelet_flag.h"
#include "kubernetes/paths.h"
#include "pki/certificate.h"

namespace kcluster {
namespace {

constexpr std::string_view kUser = "system:node:";

std::optional<std::string> node_in(const std::string& pem, const std::string& where) {
  const auto name = attempt([&] { return Certificate::parse(pem, where).front().subject(); });
  if (!name || !name->common_name.starts_with(kUser)) return std::nullopt;
  return name->common_name.substr(kUser.size());
}

}  // namespace

std::optional<std::string> registered_name(const Files& files) {
  const auto config = attempt([&] { return read_kubeconfig(paths::kubelet_conf, files); });
  if (config)
    if (auto name = node_in(config->certificate, paths::kubelet_conf)) return name;
  return rotated_name(files);
}

std::optional<std::string> rotated_name(const Files& files) {
  const auto path = std::string(paths::kubelet_pki) + "/kubelet-client-current.pem";
  const auto pem = attempt([&] { return files.read(path).value_or(""); });
  return pem ? node_in(*pem, path) : std::nullopt;
}

std::string RenamedHost::what() const {
  return fmt::format("this node is registered as {}, but {} {}", registered,
                     overridden ? "the kubelet's --hostname-override is" : "the host name is now",
                     now);
}

std::string RenamedHost::remedy() const {
  if (overridden)
    return fmt::format(
        "set --hostname-override={} in the kubelet's flags (/etc/default/kubelet, {}), then "
        "`systemctl restart kubelet`",
        registered, paths::kubelet_flags);
  return fmt::format(
      "`hostnamectl set-hostname {0} && systemctl restart kubelet`; or, to keep the new host name, "
      "`kcluster reconfigure address`, which gives the kubelet --hostname-override={0}",
      registered);
}

std::optional<RenamedHost> renamed_host(const Files& files, const std::string& hostname) {
  const auto registered = registered_name(files);
  const auto given = kubelet_flag(files, "--hostname-override").value;
  const auto now = given.empty() ? lower(trim(hostname)) : lower(given);
  // a specifier or variable of systemd's is not resolved here
  if (!registered || now.empty() || now == *registered || now.find_first_of("$%") != now.npos)
    return std::nullopt;
  return RenamedHost{*registered, now, !given.empty()};
}

void refuse_overridden_name(const Files& files) {
  if (const auto other = renamed_host(files, ""))
    throw Error("the kubelet cannot register: " + other->what(), other->remedy());
}

}  // namespace kcluster
