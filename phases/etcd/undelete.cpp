#include "phases/etcd/undelete.h"

#include <algorithm>
#include <array>

#include "base/attempt.h"
#include "base/json_in.h"
#include "host/await.h"
#include "kube/rollout.h"
#include "phases/etcd/backup_objects.h"
#include "phases/etcd/undelete_plan.h"
#include "report/columns.h"
#include "workloads/volume_log.h"

namespace kcluster {
namespace {

using Action = UndeleteStep::Action;
constexpr Millis kKindServed = Seconds(30);

bool changes(const UndeleteStep& step) {
  return step.action != Action::keep && step.action != Action::skip;
}

Result plan_result(const std::vector<UndeleteStep>& steps) {
  constexpr std::array kWords{"create", "replace", "release", "adopt", "keep", "skip"};
  Json list = Json::array();
  Rows rows{{"ACTION", "OBJECT", "NOTE"}};
  for (const auto& step : steps) {
    const auto* action = kWords.at(static_cast<std::size_t>(step.action));
    list.push_back(
        {{"action", action}, {"object", object_title(step.object)}, {"note", step.note}});
    rows.push_back({action, object_title(step.object), step.note});
  }
  auto words = steps.empty() ? "" : columns(rows);
  if (std::ranges::count(steps, Action::keep, &UndeleteStep::action) > 0)
    words += "--replace also changes the objects that exist\n";
  if (std::ranges::none_of(steps, changes)) words += "nothing is missing\n";
  return {"plan", list, words};
}

/// Its definition may be on its way back too.
void require_served(const std::vector<UndeleteStep>& steps, const Client& api) {
  for (const auto& step : steps) {
    const auto defines_it = [&](const UndeleteStep& each) {
      return value_in(each.object, "/spec/names/kind") == step.object.at("kind");
    };
    if (changes(step) && !api.knows(step.object.at("apiVersion"), step.object.at("kind")) &&
        std::ranges::none_of(steps, defines_it))
      throw Error(object_title(step.object) + " is of " + string_in(step.object, "/apiVersion") +
                      ", which the cluster no longer serves",
                  "name the other objects; `kcluster etcd objects -o yaml` prints this one",
                  Exit::preflight);
  }
}

void carry_out(const UndeleteStep& step, Client& api, const Clock& clock) {
  const auto& object = step.object;
  clock.await("its kind", kKindServed, [&]() -> std::optional<std::string> {
    if (api.knows(object.at("apiVersion"), object.at("kind"))) return std::nullopt;
    return "the API server does not serve it yet";
  });
  const auto put_back = [&](Json& live) {
    auto metadata = live["metadata"];
    for (const auto* key : {"labels", "annotations"})
      metadata[key] = object["metadata"].value(key, Json());
    live = object;
    live["metadata"] = metadata;
  };
  const auto path = api.path_of(object);
  // A controller makes the default ServiceAccount as soon as the namespace is there.
  if ((step.action == Action::create && !api.create_or_keep(object) &&
       object.at("kind") == "ServiceAccount") ||
      step.action == Action::replace)
    api.change(path, put_back);
  if (step.action == Action::release)
    api.change(path, [&](Json& live) {
      if (string_in(live, "/spec/persistentVolumeReclaimPolicy") != "Retain")
        throw Error("its removal has begun since the plan was made");
      live["spec"]["claimRef"] = object["spec"]["claimRef"];
    });
}

/// A reference to an owner that is gone would have the object deleted again.
void give_owners(const UndeleteStep& step, Client& api) {
  auto owners = Json::array();
  for (auto reference : step.owners) {
    const Json wanted{{"apiVersion", reference.at("apiVersion")},
                      {"kind", reference.at("kind")},
                      {"metadata",
                       {{"name", reference.at("name")},
                        {"namespace", string_in(step.object, "/metadata/namespace")}}}};
    const auto owner = live_object(wanted, api);
    if (!owner) continue;
    reference["uid"] = string_in(*owner, "/metadata/uid");
    owners.push_back(reference);
  }
  api.change(api.path_of(step.object), [&](Json& live) {
    auto& metadata = live["metadata"];
    if (!value_in(metadata, "/annotations").contains(kAwaitsOwners)) return;
    metadata["annotations"].erase(kAwaitsOwners);
    if (!metadata.contains("ownerReferences")) metadata["ownerReferences"] = owners;
  });
}

/// A Job may run for hours.
std::vector<Finding> await_workloads(const UndeleteInput& input, Millis limit, const Client& api,
                                     const Clock& clock) {
  std::vector<Finding> unready;
  try_await(clock, "the workloads", limit, [&]() -> std::optional<std::string> {
    unready.clear();
    for (const auto& each : input.objects) {
      const auto& saved = each.saved;
      if (!has_rollout(saved) || saved.at("kind") == "Job" || is_made_by_controller(saved) ||
          (saved.at("kind") == "Pod" && string_in(saved, "/status/phase") != "Running") ||
          saved["metadata"].contains("deletionTimestamp"))
        continue;
      const auto why = attempt([&] { return unfinished_rollout(declared_part(saved), api); });
      if (!why || *why)
        unready.push_back(
            {Finding::Weight::error, object_title(saved), "", why ? **why : why.why, ""});
    }
    return unready.empty() ? std::nullopt : std::optional(unready.front().what);
  });
  return unready;
}

}  // namespace

void undelete(std::vector<Json> objects, const UndeleteChoices& choices, Client& api,
              const Clock& clock,
              const std::function<bool(const Result& plan, bool changes)>& approve) {
  UndeleteInput input{{}, api.list("/api/v1/services"), choices.replaces};
  for (const auto& each : read_volume_log(api).removals) input.removed_volumes.insert(each.first);
  for (auto& object : objects) {
    auto live = live_object(object, api);
    input.objects.push_back({std::move(object), std::move(live)});
  }
  const auto steps = plan_undelete(input);
  require_served(steps, api);
  if (!approve(plan_result(steps), std::ranges::any_of(steps, changes))) return;

  Error error("not all objects are back", "correct the cause, and run the same command again");
  const auto try_step = [&](const UndeleteStep& step, const std::function<void()>& work) {
    if (const auto done = attempt(work); !done)
      error.findings.push_back(
          {Finding::Weight::error, object_title(step.object), "", done.why, ""});
  };
  for (const auto& step : steps)
    if (changes(step)) try_step(step, [&] { carry_out(step, api, clock); });
  if (!error.findings.empty()) throw error;
  for (const auto& step : steps)
    if (changes(step) && !step.owners.empty()) try_step(step, [&] { give_owners(step, api); });
  if (!error.findings.empty()) throw error;
  Error unready("the objects are back, but not all workloads are ready",
                "see their pods with kubectl; the same command waits for them again");
  unready.findings = await_workloads(input, choices.timeout, api, clock);
  if (!unready.findings.empty()) throw unready;
}

}  // namespace kcluster
