#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "etcd/health.h"
#include "kubernetes/image_name.h"
#include "kubernetes/paths.h"
#include "node/reach.h"
#include "phases/backup/archive.h"
#include "phases/upgrade/notes.h"
#include "phases/upgrade/table.h"
#include "plan/pods/mounts.h"

namespace kcluster {
namespace {

constexpr const char* kServers =
    "/api/v1/namespaces/kube-system/pods?labelSelector=component%3Dkube-apiserver";

void note_backup(const std::string& file, Files& files) {
  auto begun = read_upgrade(files);
  if (!begun) return;
  begun->backup = file;
  write_upgrade(*begun, files);
}

/// One line each, in one result for both addons.
void report_kept(const std::string& name, const std::vector<std::string>& kept, Report& report) {
  constexpr const char* kResult = "kept";
  if (kept.empty()) return;
  auto& all = report.results;
  auto result = std::find_if(all.begin(), all.end(),
                             [&](const Result& each) { return each.name == kResult; });
  if (result == all.end()) result = all.insert(all.end(), {kResult, Json::array(), ""});
  for (const auto& setting : kept) {
    result->value.push_back({{"addon", name}, {"setting", setting}});
    result->words += name + " keeps " + setting + "\n";
  }
}

}  // namespace

void back_up_before_upgrade(const UpgradePlan& plan, Files& files, const OpenEtcd& open,
                            const Clock& clock, const Tell& sink) {
  const auto& backup = plan.backup;
  if (!files.look(backup.file)) {
    const auto access = etcd_access_of(plan.etcd_client, files);
    if (!access)
      throw Error("the client certificate for etcd is missing",
                  "create it: kcluster init phase certs");
    const auto etcd = open(*access);
    const auto member = backup_member(look_at_health(*etcd));
    ArchivePlan archive;
    archive.file = backup.file;
    archive.files.assign(backup.files.begin(), backup.files.end());
    archive.about = backup.about;
    archive.about["etcdVersion"] = member.status->version;
    archive.configuration = backup.configuration;
    save_archive({member.endpoint, *etcd}, archive, files, clock, {}, sink);
  }
  note_backup(backup.file, files);
}

std::vector<std::string> behind(const UpgradePlan& plan, const Client& api) {
  std::vector<std::string> names;
  for (const auto& pod : api.list(kServers)) {
    const auto node = string_in(pod, "/spec/nodeName");
    const auto version = image_tag(pod_image(pod, "kube-apiserver"));
    if (node != plan.node && version != plan.spec.to) names.push_back(node);
  }
  std::sort(names.begin(), names.end());
  return names;
}

void upgrade_addon(Addon which, const UpgradePlan& plan, Client& api, const Tell& sink,
                   Report& report) {
  const std::string name = addon_name(which);
  if (const auto left = behind(plan, api); !left.empty())
    return tell(sink, {Event::Kind::notice, name,
                       "not upgraded until these control planes are: " + join(left, ", ")});
  const auto upgraded = upgrade_addon_objects(which, plan, api, sink);
  if (upgraded.image.empty())
    tell(sink, {Event::Kind::notice, name, "it is not installed, so the upgrade leaves it out"});
  report_kept(name, upgraded.kept, report);
}

}  // namespace kcluster
