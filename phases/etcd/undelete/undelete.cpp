#include "phases/etcd/undelete/undelete.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "node/reach.h"
#include "phases/etcd/objects/live_objects.h"
#include "phases/etcd/undelete/claims.h"
#include "phases/etcd/undelete/put_back.h"
#include "phases/etcd/undelete/run.h"
#include "report/columns.h"
#include "workloads/volume_log.h"
#include "workloads/volume_policy.h"

namespace kcluster {
namespace {

using Action = UndeleteStep::Action;

void read_storage(const std::set<std::string>& spaces, const Client& api, UndeleteInput& input) {
  api.for_each(kVolumesPath,
               [&](const Json& each) { input.volumes[string_in(each, "/metadata/name")] = each; });
  for (const auto& each : read_volume_log(api).removals) input.removed_volumes.insert(each.first);
  const auto path = spaces.size() == 1 ? "/api/v1/namespaces/" + *spaces.begin() + "/pods"
                                       : std::string("/api/v1/pods");
  api.for_each(path, [&](const Json& pod) {
    if (std::ranges::any_of(list_in(pod, "/spec/volumes"), [](const Json& each) {
          return each.contains("persistentVolumeClaim");
        }))
      input.pods.push_back(pod);
  });
}

/// Replaces all that the input says about the cluster.
void read_cluster(UndeleteInput& input, const Client& api) {
  input = {std::move(input.objects)};
  std::vector<const SavedObject*> saved;
  std::set<std::string> spaces_with_claims;
  bool has_service = false;
  for (auto& each : input.objects) {
    each.live.reset();
    saved.push_back(&each.saved);
    has_service = has_service || each.saved.kind() == "Service";
    if (each.saved.kind() == "PersistentVolumeClaim") spaces_with_claims.insert(each.saved.space());
  }
  const auto unserved = for_each_live(saved, api, [&](std::size_t index, Json live) {
    input.objects[index].live = std::move(live);
  });
  for (auto& each : input.objects) each.is_served = !unserved.contains(each.saved.type());
  if (has_service) input.services = api.list("/api/v1/services");
  if (!spaces_with_claims.empty()) read_storage(spaces_with_claims, api, input);
  mark_going(input);
}

Result plan_result(const std::vector<UndeleteStep>& steps) {
  constexpr std::array kWords{"retain",  "create", "replace", "recreate",
                              "release", "adopt",  "keep",    "skip"};
  Json list = Json::array();
  Rows rows{{"ACTION", "OBJECT", "NOTE"}};
  std::vector<std::string> remedies;
  for (const auto& step : steps) {
    const auto* action = kWords.at(static_cast<std::size_t>(step.action));
    list.push_back({{"action", action}, {"object", step.title()}, {"note", step.note}});
    rows.push_back({action, step.title(), step.note});
    if (!step.remedy.empty() && std::ranges::count(remedies, step.remedy) == 0)
      remedies.push_back(step.remedy);
  }
  auto words = steps.empty() ? "" : columns(rows);
  for (const auto& remedy : remedies) words += remedy + "\n";
  const auto is_missing = [](const UndeleteStep& step) {
    return step.changes() || step.is_loss || (step.action == Action::skip && !step.remedy.empty());
  };
  if (std::ranges::none_of(steps, is_missing)) words += "nothing is missing\n";
  return {"plan", list, words};
}

/// For a step that the plan still has after the run.
Finding finding_of(const UndeleteStep& step, const UndeleteRecord& record) {
  const auto& of = *step.of;
  Finding found{step.changes() || step.is_loss ? Finding::Weight::error : Finding::Weight::warning,
                step.title(), "", step.note, step.remedy};
  const auto failed = record.failed.find(step.path());
  if (of.is_going && is_being_deleted(*of.live) && step.action == Action::create) {
    const StillDeleting deleting(*of.live, of.saved);
    found.what = deleting.what();
    found.remedy = deleting.remedy;
  } else if (failed != record.failed.end()) {
    found = {Finding::Weight::error, step.title(), "", failed->second.what, failed->second.remedy};
  } else if (step.action == Action::adopt) {
    found.what = "it is back, but its owner is not";
  } else if (step.changes()) {
    found.what = of.was_written ? "it was written, but something has undone that"
                                : "it has changed or gone since the plan was made";
  }
  return found;
}

std::vector<Finding> compare_with_backup(UndeleteInput& input, UndeleteChoices choices,
                                         const UndeleteRecord& record, const Client& api) {
  read_cluster(input, api);
  for (auto& each : input.objects) each.was_written = record.written.contains(each.saved.path());
  choices.replaces = false;
  std::vector<Finding> findings;
  for (const auto& step : plan_undelete(input, choices))
    findings.push_back(finding_of(step, record));
  for (const auto& each : input.objects)
    if (const auto unready = record.unready.find(each.saved.path());
        unready != record.unready.end())
      findings.push_back({Finding::Weight::error, each.saved.title(), "", unready->second.what,
                          unready->second.remedy});
  return findings;
}

std::vector<Result> success_results(const std::vector<Finding>& remarks, std::size_t count) {
  Json list = Json::array();
  Rows rows{{"NOT AS IN THE BACKUP", "WHY"}};
  for (const auto& each : remarks) {
    list.push_back({{"object", each.name}, {"note", each.what}});
    rows.push_back({each.name, each.what});
  }
  const auto verdict = fmt::format(
      "{} {} objects are as in the backup, or left to their controllers; the workloads "
      "are as ready as they were\n",
      remarks.empty() ? "all" : "the other", count - remarks.size());
  return {{"differences", list, remarks.empty() ? "" : columns(rows)}, {"ready", true, verdict}};
}

bool mentions(const std::vector<std::string>& words, const std::string& name) {
  return std::ranges::any_of(
      words, [&](const std::string& word) { return word == name || word.ends_with("/" + name); });
}

}  // namespace

void retain_endangered_volumes(const ObjectSelection& selection, Client& api, const Tell& sink) {
  std::set<std::string> going_spaces;
  api.for_each("/api/v1/namespaces", [&](const Json& each) {
    if (is_being_deleted(each)) going_spaces.insert(string_in(each, "/metadata/name"));
  });
  const auto& words = selection.words;
  const auto path =
      selection.space.empty()
          ? std::string("/api/v1/persistentvolumeclaims")
          : "/api/v1/namespaces/" + percent_encoded(selection.space) + "/persistentvolumeclaims";
  for (const auto& claim : api.list(path)) {
    const auto space = string_in(claim, "/metadata/namespace");
    const auto name = string_in(claim, "/metadata/name");
    const auto volume = string_in(claim, "/spec/volumeName");
    const bool is_meant = (words.empty() || mentions(words, name) || mentions(words, space)) &&
                          !mentions(selection.excluded, name) &&
                          !mentions(selection.excluded, space);
    const bool is_of_pod = string_in(claim, "/metadata/ownerReferences/0/kind") == "Pod";
    if (!is_meant || is_of_pod || volume.empty()) continue;
    if (!is_being_deleted(claim) && !going_spaces.contains(space)) continue;
    const auto retained = attempt([&] {
      return api.change(std::string(kVolumesPath) + "/" + volume, [](Json& live) {
        if (is_erased_with_claim(live)) live["spec"]["persistentVolumeReclaimPolicy"] = kRetain;
      });
    });
    if (retained && *retained)
      tell(sink,
           {Event::Kind::notice, "PersistentVolume " + volume,
            fmt::format("set to Retain, because its claim {}/{} is being deleted", space, name)});
  }
}

std::vector<Result> undelete(std::vector<SavedObject> objects, const UndeleteChoices& choices,
                             const std::shared_ptr<Http>& http, const Clock& clock,
                             const ApproveUndelete& approve) {
  const Client api(http, {&clock, api_patience});
  UndeleteInput input;
  for (auto& each : objects) input.objects.push_back({std::move(each)});
  read_cluster(input, api);
  const auto steps = plan_undelete(input, choices);
  if (!approve(plan_result(steps), std::ranges::any_of(steps, &UndeleteStep::changes))) return {};
  const auto record = run_undelete_steps(steps, input, choices, api, http, clock);
  auto findings = compare_with_backup(input, choices, record, api);
  if (std::ranges::count(findings, Finding::Weight::error, &Finding::weight) == 0)
    return success_results(findings, input.objects.size());
  Error error("not all objects are as in the backup",
              "correct the causes, or leave objects out with --exclude, and run the command again");
  error.findings = std::move(findings);
  throw error;
}

}  // namespace kcluster
