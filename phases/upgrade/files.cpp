#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "kube/kubeconfig.h"
#include "kubernetes/paths.h"
#include "phases/backup/archive.h"
#include "phases/certs/renew_certs.h"
#include "phases/upgrade/notes.h"
#include "phases/upgrade/table.h"

namespace kcluster {
namespace {

constexpr std::size_t kKept = 3;

/// The backup from before the first step of an upgrade through several minor versions; "": there is
/// none, or that upgrade had ended before this one began.
std::string first_backup(const UpgradePlan& plan, Files& files) {
  const auto path = Path(paths::upgrade) / "first-backup.json";
  const auto note = parse_json(files.read(path).value_or(""));
  const auto from = Version::parse(plan.spec.from).value_or(Version());
  if (const auto end = Version::parse(string_in(note, "/finalVersion")); end && from.minor < end->minor)
    return string_in(note, "/backup");
  if (!plan.final_version) return files.remove(path), "";
  const Json first{{"backup", plan.backup.file}, {"finalVersion", plan.final_version->text()}};
  files.make_dir(paths::state, 0700);
  files.make_dir(paths::upgrade, 0700);
  files.write(path, first.dump(2) + "\n", {0600});
  return plan.backup.file;
}

}  // namespace

void localise_kubelet(const UpgradePlan& plan, Files& files) {
  const auto text = files.read(paths::kubelet_conf);
  if (!text || !plan.kubelet_is_local || plan.control_plane_url == plan.api.local_url) return;
  if (read_kubeconfig(paths::kubelet_conf, files).server != plan.control_plane_url) return;
  files.write(paths::kubelet_conf, with_server(*text, paths::kubelet_conf, plan.api.local_url),
              {0600, Secrecy::secret});
}

void prune_backups(const UpgradePlan& plan, Files& files, const Tell& sink) {
  auto names = files.list(paths::upgrade).value_or(std::vector<std::string>{});
  std::erase_if(names, [](const auto& name) {
    return !parse_backup_name(name, {"before-", ".tar"});
  });
  const auto begun = read_upgrade(files);
  const auto first = first_backup(plan, files);
  std::sort(names.rbegin(), names.rend());  // they are named by when the upgrade began
  for (std::size_t i = kKept; i < names.size(); ++i) {
    const Path path = Path(paths::upgrade) / names[i];
    if (path == plan.backup.file || path == first || (begun && path == begun->backup)) continue;
    // a full disk tomorrow is no reason to take an upgrade back
    if (const auto gone = attempt([&] { files.remove(path); }); !gone)
      tell(sink, {Event::Kind::warning, path.string(), "stays: " + gone.why});
  }
}

void renew_for_upgrade(const UpgradePlan& plan, Files& files, const Clock& clock,
                       const Tell& sink) {
  const auto names = plan.renewal.control_plane_names();
  for (const auto& made : renew_certificates(plan.renewal, names, files, clock.now())) {
    if (made.outcome == Renewal::Outcome::external)
      tell(sink, {Event::Kind::warning, made.name, "not renewed: the CA key is not on this node"});
    if (made.keeps_expiry)
      tell(sink, {Event::Kind::notice, made.name,
                  "keeps its expiry date, which is later than the configured lifetime allows"});
    if (!made.fault.empty())
      tell(sink, {Event::Kind::warning, made.name, made.fault + "; " + made.remedy});
  }
}

}  // namespace kcluster
