#include <fmt/format.h>

#include <algorithm>

#include "base/shell.h"
#include "diagnosis/proofs.h"
#include "kubernetes/paths.h"
#include "kubernetes/remedy_commands.h"

namespace kcluster {
namespace {

constexpr std::size_t kShown = 4;
constexpr Seconds kStartup{30};

/// `doctor` names this command itself whenever it has a version to go back to.
std::string no_earlier_config(const Examination& seen) {
  return fmt::format("once this node reaches the API server, `{} {}` writes the cluster's version",
                     remedy_commands::revert, shell_word(seen.kubelet.config_file));
}

/// "--name" in the kubelet's complaint; "": it names none that would be safe in a pattern.
std::string rejected_flag(const std::string& line) {
  constexpr std::string_view kBefore = "unknown flag: ";
  const auto at = line.find(kBefore);
  if (at == line.npos) return "";
  const auto begin = at + kBefore.size();
  return line.substr(
      begin, line.find_first_not_of("-_abcdefghijklmnopqrstuvwxyz0123456789", begin) - begin);
}

constexpr const char* kRestartKubelet = "systemctl daemon-reload && systemctl restart kubelet";

bool in_no_cluster(const Examination& seen) { return seen.role == Examination::Role::none; }

/// A healthy kubelet logs errors about single pods and containers, and never exits for one.
bool is_routine(const std::string& line) {
  constexpr const char* kMarks[] = {" pod=\"", " containerID=", "path does not exist, ignoring"};
  return std::ranges::any_of(
      kMarks, [&](const char* mark) { return line.find(mark) != std::string::npos; });
}

std::vector<std::string> last_words(const Examination& seen) {
  if (seen.kubelet.was_stopped) return {"it was stopped, and has not failed"};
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
               "--yes` and the printed command"};
}

MaybeProof prove_kubelet_unreadable(const Examination& seen) {
  if (in_no_cluster(seen) || seen.kubelet.config_fault.empty()) return std::nullopt;
  return Proof{
      seen.kubelet.config_file,
      "it is not a valid configuration",
      {seen.kubelet.config_fault},
      "correct that line, then `systemctl restart kubelet`; or " + no_earlier_config(seen)};
}

MaybeProof prove_kubelet_unconfigured(const Examination& seen) {
  if (in_no_cluster(seen) || seen.kubelet.has_config) return std::nullopt;
  const auto& kubelet = seen.kubelet;
  if (!kubelet.has_usual_config || kubelet.config_named_by.empty() ||
      kubelet.config_file.find_first_of("#*[\\") != std::string::npos)
    return Proof{kubelet.config_file, "there is no such file", {}, no_earlier_config(seen)};
  return Proof{
      kubelet.config_named_by,
      fmt::format("its --config names {}, which does not exist, while {} does", kubelet.config_file,
                  paths::kubelet_config),
      {},
      fmt::format("`sed -i.bak {} {} && {}`",
                  shell_quoted("s#" + kubelet.config_file + "#" + paths::kubelet_config + "#"),
                  shell_word(kubelet.config_named_by), kRestartKubelet)};
}

MaybeProof prove_kubelet_flag(const Examination& seen) {
  auto proof = shown_in_lines("kubelet-flag", seen);
  const auto flag = proof ? rejected_flag(proof->shown_by.front()) : "";
  if (flag.size() <= 2) return proof;
  for (const auto& [path, text] : seen.kubelet.flag_files) {
    if (text.find(flag + "=") == text.npos) continue;  // else its value may be the next word
    proof->shown_by.push_back(path + " has " + flag);
    proof->remedy = fmt::format(
        "correct its name there, or remove it: `sed -i.bak 's/{}=[^ \"]*//' {} && {}`", flag,
        shell_word(path), kRestartKubelet);
  }
  return proof;
}

MaybeProof prove_kubelet_outdated(const Examination& seen) {
  const auto &running = seen.api.node.kubelet_version, &installed = seen.kubelet.installed_version;
  if (!seen.kubelet_well() || running.empty() || installed.empty() || running == installed)
    return std::nullopt;
  return Proof{"kubelet",
               fmt::format("{} is running, but {} is installed and starts at the next reboot",
                           running, installed),
               {},
               "if you are upgrading: `kcluster upgrade node --drain`; otherwise install " +
                   running + " again"};
}

std::string new_worker_kubeconfig(const Examination& seen) {
  return fmt::format(
      "on a control plane, print a new kubeconfig with `kcluster kubeconfig user --client-name {} "
      "--org system:nodes`, save it as {} on this node, then `systemctl restart kubelet`",
      shell_word("system:node:" + seen.node), paths::kubelet_conf);
}

MaybeProof prove_kubeconfig_missing(const Examination& seen) {
  if (in_no_cluster(seen) || seen.kubelet.has_kubeconfig) return std::nullopt;
  return Proof{
      paths::kubelet_conf,
      seen.kubelet.has_bootstrap ? "the kubelet has no certificate yet" : "there is no such file",
      {},
      seen.role == Examination::Role::control_plane
          ? "`kcluster init phase kubeconfig kubelet && systemctl restart kubelet`"
          : new_worker_kubeconfig(seen)};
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

bool is_kubelet_starting(const Examination& seen) {
  return seen.kubelet.active && seen.kubelet.since && seen.now - *seen.kubelet.since < kStartup;
}

MaybeProof prove_kubelet_down(const Examination& seen) {
  if (in_no_cluster(seen) || seen.kubelet_well()) return std::nullopt;
  if (auto proof = prove_unstartable(seen, Service::Kind::kubelet)) return proof;
  const auto& kubelet = seen.kubelet;
  if (is_kubelet_starting(seen))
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
