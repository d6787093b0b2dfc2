#include "phases/addons/run.h"

#include <algorithm>
#include <map>
#include <set>

#include "base/error.h"
#include "base/json_in.h"
#include "host/timeout_remedy.h"
#include "kube/managed_fields.h"
#include "kube/rollout.h"
#include "kube/server_side.h"
#include "phases/addons/compare.h"
#include "phases/addons/helm.h"
#include "phases/addons/plan_step.h"
#include "phases/addons/prune.h"
#include "phases/addons/records.h"
#include "phases/network/address_check.h"
#include "phases/network/pod_network.h"
#include "plan/cluster.h"

namespace kcluster {
namespace {

using Effect = ObjectChange::Kind;

/// The record is saved before each change, so that an interrupted run forgets no object.
class AddonRun {
 public:
  AddonRun(const ListedAddon& addon, const MachinesFile& file, const AddonPlan& plan,
           Remote& leader, Ports& here)
      : addon_(addon),
        spec_(addon.spec),
        file_(file),
        limit_(std::chrono::duration_cast<Millis>(spec_.timeout)),
        here_(here),
        cluster_(leader, here.clock, limit_),
        api_(cluster_.api()),
        planning_(cluster_, plan),
        earlier_(planning_.record_of(spec_.name)),
        record_(earlier_ ? *earlier_ : AddonRecord()) {
    if (!earlier_)
      for (const auto& entry : planning_.records)
        record_.sequence = std::max(record_.sequence, entry.second.sequence + 1);
    record_.once = spec_.once;
    record_.pod_network = spec_.pod_network;
    record_.timeout = spec_.timeout;
    if (!is_left_alone(spec_, earlier_)) record_.keep_deleted_volumes = spec_.keep_deleted_volumes;
  }

  std::vector<std::string> run(const AddonChange& shown, const std::string& node) {
    if (is_left_alone(spec_, earlier_)) return save(), warnings_;
    // A helm that was killed leaves its revision pending, which blocks every later one.
    if (was_interrupted(spec_, earlier_) && !spec_.chart.empty())
      remove_revisions(spec_.name, spec_.namespace_, ",status in (pending-install,pending-upgrade)",
                       api_);
    AddonContent content;
    auto step = prepare(shown, content);
    // Helm's dry run passes once it owns its objects, and only that tells what it will delete.
    if (content.runs_helm && content.installed && content.rendered.is_estimate())
      step = prepare(shown, content);
    content.runs_helm ? run_helm(step, content) : apply_changed_objects(step);
    await_rollouts(content.objects);
    if (spec_.pod_network) await_network(node);
    record_.digest = addon_digest(addon_);
    record_.version = spec_.version;
    save();
    return warnings_;
  }

 private:
  void save() { save_addon_record(spec_.name, record_, api_); }

  /// Plans the step against the cluster as it is now, and does all that comes before the apply.
  AddonChange prepare(const AddonChange& shown, AddonContent& content) {
    content = read_content(addon_, earlier_, &cluster_, file_, here_);
    if (content.render_failure) throw Error(*content.render_failure);
    planning_.upcoming = {.objects = shown.follows_workloads, .workloads = shown.follows_workloads};
    auto step = plan_addon_step(addon_, content, planning_);
    planning_.require_no_faults();
    keep_to_the_plan(shown, step, cluster_);
    const bool adopts = content.installed && !has_release_in(spec_.namespace_, record_);
    move_release(spec_, record_);
    record_.adopted |= adopts;
    note_objects(content.objects, Existing::are_foreign);
    prepare_objects(step);
    return step;
  }

  /// What is made of objects that are in the cluster and in no record.
  enum class Existing { are_foreign, are_own };

  void note_objects(const std::vector<WantedObject>& objects, Existing existing) {
    std::map<std::string, AddonObject> dropped;
    for (const auto& each : record_.objects) dropped[cluster_.key_of(each.identity)] = each;
    std::vector<AddonObject> noted;
    std::vector<std::size_t> unrecorded;
    std::vector<Json> to_read;
    for (const auto& wanted : objects) {
      const auto key = cluster_.key_of(wanted.object);
      auto& entry = noted.emplace_back(wanted.entry);
      for (const auto& other : planning_.recorded(key)) entry.kept |= other.second.kept;
      if (const auto own = dropped.extract(key)) entry.kept |= own.mapped().kept;
      if (existing == Existing::are_own || !planning_.recorded(key).empty()) continue;
      unrecorded.push_back(noted.size() - 1);
      to_read.push_back(entry.identity);
    }
    for (const auto& entry : dropped) to_read.push_back(entry.second.identity);
    const auto found = cluster_.read_all(to_read);
    auto live = found.begin();
    for (const auto place : unrecorded) noted[place].kept |= !(live++)->is_null();
    for (auto& entry : dropped) {
      entry.second.dropped = true;
      if (!(live++)->is_null()) noted.push_back(entry.second);
    }
    record_.objects = noted;
    record_.digest.clear();
    save();
  }

  /// What neither server-side apply nor Helm does by itself.
  void prepare_objects(const AddonChange& step) {
    std::vector<Json> replaced;
    for (const auto& each : step.objects) {
      const auto edit = [&](const Client::Change& change) {
        api_.change(cluster_.locate(each.object).value(), change);
      };
      if (each.kind == Effect::replace) replaced.push_back(each.object);
      if (each.inherits_from_kubectl)
        edit([](Json& live) { inherit_from_kubectl(live, kFieldManager); });
      if (each.kind == Effect::keep)
        edit([](Json& live) {
          live["metadata"]["annotations"]["helm.sh/resource-policy"] = "keep";
        });
      if (step.runs_helm && !each.before.is_null() && !each.deletes())
        edit([this](Json& live) { live = owned_by_release(live, spec_.name, spec_.namespace_); });
    }
    delete_objects(replaced, limit_, cluster_, here_.clock);
  }

  /// Drift in a release is corrected here too. Helm would render the chart again, with new random
  /// values, and run its hooks.
  void apply_changed_objects(const AddonChange& step) {
    std::vector<Json> objects;
    for (const auto& each : step.objects)
      if (each.kind != Effect::remove && !each.implied) objects.push_back(each.object);
    if (!spec_.namespace_.empty() && !api_.get("/api/v1/namespaces/" + spec_.namespace_))
      api_.create_or_keep({{"apiVersion", "v1"},
                           {"kind", "Namespace"},
                           {"metadata", {{"name", spec_.namespace_}}}});
    apply_objects({{spec_.name, "", objects}}, spec_.chart.empty() ? kFieldManager : kHelmManager,
                  spec_.timeout, api_, here_.clock, {});
  }

  void run_helm(const AddonChange& step, AddonContent& content) {
    Helm helm(addon_, file_, here_);
    helm.log_in(cluster_.leader());
    helm.install(content.installed, release_description(addon_));
    const auto release = read_release(spec_.name, spec_.namespace_, api_);
    content.objects = objects_of_release(release.value_or(content.rendered), spec_, &cluster_);
    note_objects(content.objects, Existing::are_own);
    if (!content.rendered.server_side) correct_custom_resources(step, content);
  }

  /// For a custom resource, Helm 3 sends only what has changed in the chart.
  void correct_custom_resources(const AddonChange& step, const AddonContent& content) {
    std::set<std::string> planned;
    for (const auto& each : step.objects)
      if (!each.after.is_null() && !each.before.is_null() && is_custom_resource(each.object))
        planned.insert(cluster_.key_of(each.object));
    std::vector<Json> objects;
    for (const auto& each : content.objects)
      if (planned.contains(cluster_.key_of(each.object))) objects.push_back(each.object);
    const FieldRules rules{kHelmManager, [](const Json&) { return Conflicts::leave; }};
    for (const auto& each : compare_with_cluster(objects, rules, cluster_))
      if (!each.result.is_null() && each.differs()) api_.apply(each.wanted, kHelmManager);
  }

  void await_rollouts(const std::vector<WantedObject>& wanted) {
    std::vector<Json> objects;
    for (const auto& each : wanted)
      if (has_rollout(each.object)) objects.push_back(each.object);
    const auto missing = [&]() -> std::optional<std::string> {
      for (; !objects.empty(); objects.pop_back()) {
        auto reason = unfinished_rollout(objects.back(), api_);
        if (reason && !is_within_max_unavailable(objects.back(), api_)) return reason;
        if (reason) reason = unfinished_rollout(objects.back(), api_);  // it may have gone on since
        if (reason) warnings_.push_back("counted as ready by its maxUnavailable: " + *reason);
      }
      return std::nullopt;
    };
    try {
      here_.clock.await("the add-on " + spec_.name + " to be ready", limit_, missing);
    } catch (Error& error) {
      if (lacks_specific_remedy(error))
        error.remedy =
            "nothing was uninstalled; check it with kubectl describe, then correct the "
            "add-on or raise its timeout, and run apply again";
      throw;
    }
  }

  void await_network(const std::string& node) {
    auto config = file_.config;
    config.init.node.name = node;
    auto plan =
        plan_pod_network(config, {{PodNetworkChoice::Kind::manifest, {}}, addon_.manifests}, "");
    plan.limit = spec_.timeout;
    await_pod_address(plan, api_, here_.clock);
  }

  const ListedAddon& addon_;
  const AddonSpec& spec_;
  const MachinesFile& file_;
  Millis limit_;
  Ports& here_;
  AddonCluster cluster_;
  Client& api_;
  Planning planning_;
  const AddonRecord* earlier_;  ///< the record as it was; null: the add-on is new
  AddonRecord record_;
  std::vector<std::string> warnings_;
};

}  // namespace

std::vector<std::string> apply_addon(const AddonChange& shown, const MachinesFile& file,
                                     const Survey& survey, Remote& leader, Ports& here) {
  const auto& addon = *std::ranges::find_if(
      *survey.addons, [&](const ListedAddon& each) { return each.spec.name == shown.name; });
  return AddonRun(addon, file, survey.addon_plan, leader, here).run(shown, survey.leader);
}

}  // namespace kcluster
