#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "diagnosis/ailments.h"
#include "diagnosis/proofs.h"

namespace kcluster {
namespace {

// Packages of containerd from Docker come with CRI switched off.
bool lacks_cri(const std::string& why) {
  const auto words = lower(why);
  return words.find("unimplemented") != words.npos || words.find("unknown service") != words.npos;
}

}  // namespace

std::string runtime_unit_of(const Examination& seen) {
  return seen.runtime.socket.find("crio") != std::string::npos ? "crio" : "containerd";
}

MaybeProof prove_cri_disabled(const Examination& seen) {
  if (!lacks_cri(seen.runtime.silence)) return std::nullopt;
  return Proof{seen.runtime.socket,
               "it responds, but does not support CRI v1",
               {seen.runtime.silence},
               "`sed -i.bak '/^ *disabled_plugins.*cri/d' /etc/containerd/config.toml && systemctl "
               "restart containerd`"};
}

MaybeProof prove_runtime_down(const Examination& seen) {
  if (auto proof = prove_unstartable(seen, Service::Kind::runtime)) return proof;
  const bool has_crio =
      std::ranges::count(seen.services.units, "crio.service", &SeenUnit::name) > 0;
  if (seen.runtime.socket.empty())
    return Proof{
        "runtime",
        "there is no container runtime socket",
        {},
        fmt::format("install containerd or CRI-O, or start it: `systemctl enable --now {}`",
                    has_crio ? "crio" : "containerd")};
  if (seen.runtime.silence.empty()) return std::nullopt;
  const auto unit = runtime_unit_of(seen);
  return Proof{
      seen.runtime.socket,
      "nothing responds there",
      {seen.runtime.silence},
      fmt::format("`systemctl enable --now {0}`; if it does not stay up: `journalctl -u {0} "
                  "-n 50`",
                  unit)};
}

// CRI-O goes on reporting NetworkReady once it has had a configuration.
bool lacks_pod_network(const Examination& seen) {
  return seen.role != Examination::Role::none && seen.cni.configuration.empty() &&
         (!seen.runtime.network_ready || runtime_unit_of(seen) == "crio") &&
         seen.runtime.silence.empty();
}

// One is installed when the API server answers; before that it is not missing.
MaybeProof prove_cni_unconfigured(const Examination& seen) {
  if (!lacks_pod_network(seen) || (!seen.cni.used && seen.api.server.empty())) return std::nullopt;
  return Proof{"/etc/cni/net.d",
               "it contains no CNI configuration, so no pod gets a network",
               {seen.runtime.network_ready ? "CRI-O still reports that the network is ready"
                                           : "the runtime reports: " + seen.runtime.reason},
               "install a pod network (`kubectl apply -f MANIFEST`), or `kcluster pod-network "
               "install` where the cluster uses kcluster's bridge"};
}

// containerd passes over a file that is moved to where it looks, and waits for one to be written.
MaybeProof prove_cni_unloaded(const Examination& seen) {
  if (seen.role == Examination::Role::none || seen.runtime.network_ready ||
      seen.cni.configuration.empty() || !seen.cni.fault.empty() || !seen.runtime.silence.empty())
    return std::nullopt;
  return Proof{seen.cni.configuration,
               "it exists, but the runtime has not loaded it",
               {"the runtime reports: " + seen.runtime.reason},
               fmt::format("`systemctl restart {}`", runtime_unit_of(seen))};
}

MaybeProof prove_cni_unreadable(const Examination& seen) {
  if (seen.role == Examination::Role::none || seen.cni.fault.empty()) return std::nullopt;
  return Proof{seen.cni.configuration,
               "the runtime cannot use it",
               {seen.cni.fault},
               "correct it, or have the pod network recreate it: remove it and restart the "
               "network's pod on this node (`kcluster pod-network install` for kcluster's bridge)"};
}

MaybeProof prove_cni_plugin(const Examination& seen) {
  if (seen.role == Examination::Role::none || seen.cni.missing_plugins.empty()) return std::nullopt;
  const auto& directories = seen.runtime.plugin_directories;
  const auto what = fmt::format("it uses plugins that are not in {}: {}",
                                directories.empty() ? "/opt/cni/bin" : join(directories, ", "),
                                join(seen.cni.missing_plugins, ", "));
  if (!seen.cni.plugins_elsewhere.empty())
    return Proof{
        seen.cni.configuration,
        what,
        {"they are in " + seen.cni.plugins_elsewhere + ", where the runtime does not look"},
        fmt::format("set bin_dir (bin_dirs from containerd 2.1 on) to \"{}\" in "
                    "/etc/containerd/config.toml, then `systemctl restart containerd`",
                    seen.cni.plugins_elsewhere)};
  return Proof{
      seen.cni.configuration,
      what,
      {},
      "install the CNI plugins (package kubernetes-cni or containernetworking-plugins), or restart "
      "the network's pod on this node, which installs its own"};
}

MaybeProof prove_sandbox_image(const Examination& seen) {
  const auto& image = seen.runtime.lost_sandbox_image;
  if (image.empty()) return shown_in_lines("sandbox-image", seen);
  return Proof{image, "the runtime starts every pod with this image, and no longer has it", {}, ""};
}

}  // namespace kcluster
