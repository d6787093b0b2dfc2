#include <fmt/format.h>

#include <algorithm>

#include "base/shell.h"
#include "diagnosis/proofs.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

constexpr std::size_t kShown = 4;
constexpr Seconds kStartup{30};

std::string config_again(const Examination& seen) {
  return "restore the cluster's: `kubectl -n kube-system get cm kubelet-config -o "
         "jsonpath='{.data.kubelet}' > " + shell_word(seen.kubelet.config_file) +
         " && systemctl restart kubelet` (on a control plane also: `kcluster init phase "
         "kubelet-start --config FILE`)";
}

bool in_no_cluster(const Examination& seen) { return seen.role == Examination::Role::none; }

/// A healthy kubelet logs errors about single pods and containers, and never exits for one.
bool is_routine(const std::string& line) {
  constexpr const char* kMarks[] = {" pod=\"", " containerID=", "path does not exist, ignoring"};
  return std::ranges::any_of(
      kMarks, [&](const char* mark) { return line.find(mark) != std::string::npos; });
}

std::vector<std::string> last_words(const Examination& seen) {
  auto lines = telling(recent(seen.told.kubelet));
  std::erase_if(lines, is_routine);
  if (lines.size() > kShown) lines.erase(lines.begin(), lines.end() - kShown);
  return lines;
}

}  // namespace

MaybeProof prove_at_rest(const Examination& seen) {
  if (seen.at_rest.empty()) return std::nullopt;
  return Proof{
      "kubelet",
      "an interrupted command left the kubelet stopped",
      {seen.at_rest + " lists what has to be restored"},
      "if no kcluster command is running: `kcluster recover`, then run that command again"};
}

MaybeProof prove_token_expired(const Examination& seen) {
  const auto& kubelet = seen.kubelet;
  if (in_no_cluster(seen) || kubelet.has_kubeconfig || kubelet.bootstrap_refused.empty())
    return std::nullopt;
  return Proof{paths::bootstrap_kubelet_conf,
               "its bootstrap token is no longer valid, so the kubelet gets no certificate",
               {kubelet.bootstrap_refused},
               "run `kcluster join-command` on a control plane, then on this node `kcluster reset "
               "--force` and the printed command"};
}

MaybeProof prove_kubelet_unreadable(const Examination& seen) {
  if (in_no_cluster(seen) || seen.kubelet.config_fault.empty()) return std::nullopt;
  return Proof{seen.kubelet.config_file,
               "it is not a valid configuration",
               {seen.kubelet.config_fault},
               config_again(seen)};
}

MaybeProof prove_kubelet_unconfigured(const Examination& seen) {
  if (in_no_cluster(seen) || seen.kubelet.has_config) return std::nullopt;
  return Proof{seen.kubelet.config_file, "there is no such file", {}, config_again(seen)};
}

MaybeProof prove_kubeconfig_missing(const Examination& seen) {
  if (in_no_cluster(seen) || seen.kubelet.has_kubeconfig) return std::nullopt;
  return Proof{
      paths::kubelet_conf,
      seen.kubelet.has_bootstrap ? "the kubelet has no certificate yet" : "there is no such file",
      {},
      seen.role == Examination::Role::control_plane
          ? "`kcluster init phase kubeconfig kubelet && systemctl restart kubelet`"
          : "run `kcluster join-command` on a control plane, then on this node `kcluster reset "
            "--force` and the printed command"};
}

MaybeProof prove_kubelet_masked(const Examination& seen) {
  if (in_no_cluster(seen) || !seen.kubelet.unit_file.starts_with("masked")) return std::nullopt;
  return Proof{"kubelet",
               "its unit is masked, so it cannot be started",
               {},
               "`systemctl unmask kubelet && systemctl enable --now kubelet`"};
}

MaybeProof prove_kubelet_disabled(const Examination& seen) {
  if (in_no_cluster(seen) || seen.kubelet.unit_file != "disabled") return std::nullopt;
  return Proof{"kubelet", "its unit is not enabled", {}, "`systemctl enable kubelet`"};
}

MaybeProof prove_kubelet_down(const Examination& seen) {
  if (in_no_cluster(seen) || seen.kubelet_well()) return std::nullopt;
  if (auto proof = prove_unstartable(seen, Service::Kind::kubelet)) return proof;
  const auto& kubelet = seen.kubelet;
  if (kubelet.active && kubelet.since && seen.now - *kubelet.since < kStartup)
    return Proof{"kubelet",
                 fmt::format("starting for {} s",
                             std::chrono::floor<Seconds>(seen.now - *kubelet.since).count()),
                 {kubelet.unwell},
                 "wait half a minute and run `kcluster doctor` again; if it does not stay up: "
                 "`journalctl -u kubelet -n 50`"};
  return Proof{
      "kubelet",
      kubelet.active ? "its unit is running, but it is unhealthy" : "its unit is not active",
      kubelet.active ? std::vector<std::string>{kubelet.unwell} : last_words(seen),
      "`systemctl restart kubelet`; if it does not stay up: `journalctl -u kubelet -n 50`"};
}

MaybeProof prove_host_renamed(const Examination& seen) {
  if (seen.renamed.what.empty()) return std::nullopt;
  return Proof{seen.renamed.registered, seen.renamed.what, {}, seen.renamed.remedy};
}

}  // namespace kcluster
