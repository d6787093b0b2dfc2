#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/shell.h"
#include "base/text.h"
#include "diagnosis/proofs.h"
#include "kubernetes/remedy_commands.h"

namespace kcluster {
namespace {

std::string make_again(const std::string& component) {
  const std::string kube = "kube-";
  if (!component.starts_with(kube)) return "kcluster init phase etcd local";
  return fmt::format("kcluster init phase control-plane {}", component.substr(kube.size()));
}

/// The earlier version has the user's own edits, which the configuration may lack.
/// nullopt: `config revert` has an earlier version of it.
std::optional<std::string> restore_command(const Examination::Manifest& manifest,
                                           const Examination& seen) {
  if (!manifest.elsewhere.empty())
    return fmt::format("mv {} {}", shell_word(manifest.elsewhere), manifest.path);
  if (std::ranges::count(seen.changed, manifest.path, &ChangedFile::path) > 0) return std::nullopt;
  return make_again(manifest.component);
}

/// One finding for all files that the kubelet runs, or for all that it cannot run.
MaybeProof strays(const Examination& seen, bool run, const std::string& what) {
  Proof proof;
  for (const auto& each : seen.strays) {
    if (each.runs != run) continue;
    proof.subject = proof.subject.empty() ? each.path : proof.subject;
    proof.shown_by.push_back(each.what);
    proof.remedy += (proof.remedy.empty() ? "`" : ", `") + each.remedy + "`";
  }
  if (proof.shown_by.empty()) return std::nullopt;
  proof.what = what;
  return proof;
}

}  // namespace

MaybeProof prove_manifest_copy(const Examination& seen) {
  return strays(seen, true, "the kubelet runs this copy of a manifest as well");
}

MaybeProof prove_manifest_stray(const Examination& seen) {
  return strays(seen, false, "the kubelet keeps reading it and cannot run it");
}

MaybeProof prove_manifest_missing(const Examination& seen) {
  if (seen.role != Examination::Role::control_plane) return std::nullopt;
  Proof proof;
  std::vector<std::string> components, paths, commands, reverted;
  for (const auto& each : seen.manifests) {
    if (each.there) continue;
    components.push_back(each.component);
    paths.push_back(each.path);
    if (!each.elsewhere.empty()) proof.shown_by.push_back("there is " + each.elsewhere);
    // A revert waits for the whole node, so there is one for all, and it comes last.
    if (const auto command = restore_command(each, seen))
      commands.push_back(*command);
    else
      reverted.push_back(each.path);
  }
  if (paths.empty()) return std::nullopt;
  if (!reverted.empty())
    commands.push_back(fmt::format("{} {}", remedy_commands::revert, join(reverted, " ")));
  proof.subject = join(components, ", ");
  proof.what = "there is no " + join(paths, ", ");
  proof.remedy = "`" + join(commands, " && ") + "`";
  return proof;
}

MaybeProof prove_failing_probe(const Examination& seen) {
  for (const auto& each : seen.manifests)
    if (!each.probe_fault.empty())
      return Proof{each.component,
                   "it runs, but the kubelet takes it for unhealthy, and may keep restarting it",
                   {each.probe_fault},
                   "make the probe and the flags in " + each.path + " agree"};
  return std::nullopt;
}

MaybeProof prove_manifest_unreadable(const Examination& seen) {
  for (const auto& each : seen.manifests)
    if (!each.fault.empty())
      return Proof{
          each.component,
          each.path + " is not a manifest for it",
          {each.fault},
          fmt::format("correct the file, or recreate it: `mv --backup=numbered {} /root/ && {}`",
                      each.path, make_again(each.component))};
  return std::nullopt;
}

MaybeProof prove_manifest_not_applied(const Examination& seen) {
  const auto found = std::ranges::find_if(seen.manifests, &Examination::Manifest::is_unapplied);
  if (found == seen.manifests.end()) return std::nullopt;
  Proof proof{found->component,
              found->path + " has changed, but the kubelet has not started a new pod",
              {"a kubelet that has started without an API server replaces no static pod until it "
               "has reached one"},
              "`systemctl restart kubelet`"};
  if (found->component == "etcd") proof.also_explains = {"etcd-down", "etcd-unreachable"};
  return proof;
}

MaybeProof prove_manifest_files(const Examination& seen) {
  Proof proof;
  std::set<std::string> moves;
  bool are_all_found = true;
  for (const auto& each : seen.manifests)
    for (const auto& file : each.missing_files) {
      if (proof.subject.find(each.component) == std::string::npos)
        proof.subject += (proof.subject.empty() ? "" : ", ") + each.component;
      proof.shown_by.push_back(each.path + " names " + file);
      const auto renamed = each.renamed_files.find(file);
      are_all_found &= renamed != each.renamed_files.end();
      if (are_all_found)
        moves.insert("cp -a " + shell_word(renamed->second) + " " + shell_word(file));
    }
  if (proof.shown_by.empty()) return std::nullopt;
  proof.what = "files named in its flags do not exist";
  // The kubelet's restart ends the back-off of what has crashed.
  proof.remedy =
      are_all_found
          ? fmt::format("`{} && systemctl restart kubelet`", fmt::join(moves, " && "))
          : "correct the path in the manifest, or restore the file from a backup; this creates "
            "missing certificates and kubeconfigs: `kcluster init phase certs all && kcluster init "
            "phase kubeconfig all && systemctl restart kubelet`";
  return proof;
}

}  // namespace kcluster
