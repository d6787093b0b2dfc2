#include "kube/find_kubeconfig.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/text.h"
#include "kube/kubeconfig.h"
#include "kubernetes/paths.h"
#include "pki/certificate.h"

namespace kcluster {

Path find_kubeconfig(const std::string& given,
                     const std::function<std::optional<std::string>(const std::string&)>& variable,
                     const Files& files) {
  if (!given.empty()) return given;
  std::vector<std::string> places;
  if (const auto listed = variable("KUBECONFIG"); listed && !listed->empty())
    for (auto& place : split(*listed, ':'))
      if (!place.empty()) places.push_back(std::move(place));
  if (places.empty())
    if (const auto home = variable("HOME"); home && !home->empty())
      places.push_back(*home + "/.kube/config");
  places.emplace_back(paths::admin_conf);
  for (const auto& place : places)
    if (files.look(place)) return place;
  return places.front();
}

bool is_stale_admin_copy(const Path& path, const Files& files, Time now) {
  const auto stale = attempt([&] {
    if (files.resolved(path) == files.resolved(paths::admin_conf)) return false;
    const auto copy = read_kubeconfig(path, files), admin = read_kubeconfig(paths::admin_conf, files);
    if (copy.server != admin.server) return false;
    if (copy.certificate == admin.certificate)
      return admin.authorities.find(copy.authorities) == std::string::npos &&
             copy.authorities.find(admin.authorities) == std::string::npos;
    const auto chain = Certificate::parse(copy.certificate, path.string());
    const auto current = Certificate::parse(admin.certificate, paths::admin_conf).front();
    const auto has_signed = [&](const Certificate& ca) { return !signature_fault(chain, ca); };
    return chain.front().subject().common_name == current.subject().common_name &&
           !period_fault(current, now) &&
           (period_fault(chain.front(), now) ||
            std::ranges::none_of(Certificate::parse(admin.authorities, paths::admin_conf), has_signed));
  });
  return stale && *stale;
}

}  // namespace kcluster
