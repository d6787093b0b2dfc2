#include "kube/manifest_folder.h"
#include "kube/renamed_host.h"
#include "preflight/checks.h"

// What people left or changed on a node, and the kubelet or the cluster takes as it is.
namespace kcluster {
namespace {

constexpr const char* kFolder = "StrayManifests";

using Command = std::string (StrayManifest::*)() const;

Findings strays(const ReadPorts& look, Command command) {
  Findings out;
  for (const auto& each : stray_manifests(look.files)) {
    const auto weight =
        each.kind == StrayManifest::Kind::copy ? Finding::Weight::error : Finding::Weight::warning;
    out.push_back(finding(weight, kFolder, each.what(), "`" + (each.*command)() + "`"));
  }
  return out;
}

}  // namespace

// What is to be made here would run beside it.
Findings check_manifest_folder(const CheckPlan&, const ReadPorts& look) {
  return strays(look, &StrayManifest::move_away);
}

Findings check_manifest_copies(const CheckPlan&, const ReadPorts& look) {
  return strays(look, &StrayManifest::remedy);
}

Findings check_host_name_kept(const CheckPlan&, const ReadPorts& look) {
  const auto renamed = renamed_host(look.files, look.system.facts().hostname);
  if (!renamed) return {};
  return {error("HostRenamed", renamed->what(), renamed->remedy())};
}

}  // namespace kcluster
