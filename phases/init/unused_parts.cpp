#include "phases/init/unused_parts.h"

#include <fmt/format.h>

#include "config/print.h"
#include "kubernetes/versions.h"

namespace kcluster {
namespace {

enum class Uses { neither, version };  // a runtime is used by those that are not listed

struct Row {
  std::string_view phase;
  Uses uses;
};
constexpr Row kWithoutRuntime[] = {
    {"certs", Uses::neither},
    {"kubeconfig", Uses::neither},
    {"hardening", Uses::neither},
    {"etcd", Uses::version},
    {"encryption", Uses::neither},
    {"control-plane", Uses::version},
    {"controller-accounts", Uses::neither},
    {"upload-config", Uses::version},
    {"upload-certs", Uses::neither},
    {"mark-control-plane", Uses::neither},
    {"bootstrap-token", Uses::neither},
    {"kubelet-finalize", Uses::neither},
    {"addon", Uses::version},
};

bool is_known(const std::optional<std::string>& text) {
  const auto version = text ? Version::parse(*text) : std::nullopt;
  return version && find_minor(*version);
}

const Row* row_of(const std::string& phase) {
  const auto group = phase.substr(0, phase.find('/'));
  for (const auto& row : kWithoutRuntime)
    if (row.phase == group) return &row;
  return nullptr;
}

}  // namespace

void fill_unused(Config& wanted, const std::string& phase, const Seen& seen) {
  const auto* row = row_of(phase);
  if (!row) return;
  auto& socket = wanted.init.node.cri_socket;
  if (socket.empty() && seen.cri_sockets.size() != 1) socket = init_defaults().init.node.cri_socket;
  auto& version = wanted.cluster.kubernetes_version;
  if (version.empty() && !is_known(seen.kubelet_version) && row->uses == Uses::neither)
    version = fmt::format("v1.{}.0", newest_known_version().minor);
}

}  // namespace kcluster
