#include "phases/join/joined_files.h"

#include <algorithm>

#include "base/error.h"
#include "node/certs/generate.h"
#include "node/certs/kubeconfig.h"

namespace kcluster {
namespace {

constexpr std::string_view kKubeconfigs[] = {"admin", "controller-manager", "scheduler"};

void require(const Files& files, const std::string& path) {
  if (files.look(path)) return;
  throw Error(path + " is missing; all control planes must have it",
              "download it with --certificate-key, or copy it from a control plane");
}

}  // namespace

void order_joined_keys(const CertificatesPlan& certificates, const KubeconfigsPlan& kubeconfigs,
                       std::span<const std::string_view> due, const Files& files) {
  std::vector<std::string_view> leaves;
  for (const auto& row : certificates.rows)
    if (!row.authority.empty()) leaves.push_back(row.name);
  if (std::ranges::count(due, "certs") > 0) order_keys(certificates, leaves, files);
  if (std::ranges::count(due, "kubeconfig") > 0) order_keys(kubeconfigs, kKubeconfigs, files);
}

void joined_certificates(const CertificatesPlan& plan, Files& files, Time now) {
  for (const auto& row : plan.rows)
    if (row.authority.empty()) require(files, row.certificate);
  require(files, plan.service_account_key);
  for (const auto& row : plan.rows) certificate(plan, row.name, files, now);
  service_account(plan, files);
}

void joined_kubeconfigs(const KubeconfigsPlan& plan, Files& files, Time now) {
  for (const auto name : kKubeconfigs) kubeconfig(plan, name, files, now);
}

}  // namespace kcluster
