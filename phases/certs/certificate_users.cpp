#include "phases/certs/certificate_users.h"

#include <algorithm>

#include "manifest/static_pod.h"
#include "status/health_probes.h"

namespace kcluster {
namespace {

// Who is needed comes first: each one starts beside servers that have their new certificates.
constexpr const char* kStartOrder[] = {"etcd", "kube-apiserver", "kube-controller-manager",
                                       "kube-scheduler"};

bool names_file(const std::vector<std::string>& command, const std::string& path) {
  return std::any_of(command.begin(), command.end(), [&](const std::string& word) {
    return word == path || word.ends_with("=" + path);
  });
}

}  // namespace

std::vector<CertificateUser> certificate_users(const RenewalPlan& plan,
                                               std::span<const std::string> names,
                                               const Files& files) {
  std::vector<CertificateUser> users;
  for (const std::string component : kStartOrder) {
    if (!files.look(manifest_path(component))) continue;
    const auto command = component_command(component, files);
    CertificateUser user{component, {}};
    for (const auto& name : names)
      for (const auto* path : {&plan.row(name).certificate, &plan.row(name).key})
        if (!path->empty() && names_file(command, *path)) user.files.push_back(*path);
    if (!user.files.empty()) users.push_back(std::move(user));
  }
  return users;
}

}  // namespace kcluster
