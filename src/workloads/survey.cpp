#include "workloads/survey.h"

#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "kube/rollout.h"
#include "kube/webhooks.h"
#include "kubernetes/image_name.h"
#include "workloads/replicas.h"

namespace kcluster {
namespace {

Json get_or_null(const std::string& path, const Client& api) {
  return api.get(path).value_or(Json());
}

std::vector<ServedWebhook> served_webhooks(const Client& api) {
  std::vector<ServedWebhook> found;
  for (const auto& hook : fail_closed_webhooks(api)) {
    const auto space = string_in(hook, "/clientConfig/service/namespace");
    if (space.empty()) continue;
    const auto path = "/api/v1/namespaces/" + percent_encoded(space);
    const auto service = get_or_null(
        path + "/services/" + percent_encoded(string_in(hook, "/clientConfig/service/name")), api);
    if (const auto& selector = value_in(service, "/spec/selector"); !selector.empty())
      found.push_back({hook, space, Json{{"matchLabels", selector}},
                       value_in(get_or_null(path, api), "/metadata/labels")});
  }
  return found;
}

/// The pod as its controller would create it again.
Json replacement_of(const Json& pod) {
  Json copy{{"apiVersion", "v1"}, {"kind", "Pod"}, {"spec", value_in(pod, "/spec")}};
  for (const auto* key : {"namespace", "labels", "annotations", "ownerReferences"})
    if (value_in(pod, "/metadata").contains(key)) copy["metadata"][key] = pod["metadata"][key];
  copy["metadata"]["generateName"] = "replacement-";
  for (const auto* key :
       {"nodeName", "priority", "preemptionPolicy", "overhead", "ephemeralContainers"})
    copy["spec"].erase(key);
  return copy;
}

/// A quota has room again once the old pod is gone. A copy that is merely invalid, as when a
/// webhook adds its sidecar a second time, says nothing about the real replacement.
std::optional<Finding> refused_replacement(const Json& pod, Client& api) {
  constexpr int kForbidden = 403;
  const auto id = PodSummary(pod).workload;
  const auto response = api.post(
      "/api/v1/namespaces/" + percent_encoded(id.space) + "/pods?dryRun=All", replacement_of(pod));
  const auto why = string_in(parse_json(response.body), "/message");
  const auto says = [&](const char* words) { return why.find(words) != std::string::npos; };
  if (response.ok() || says("exceeded quota") || says("is being terminated") ||
      says("cannot create resource") || says("does not support dry run") ||
      (response.status != kForbidden && !says("ValidatingAdmissionPolicy") &&
       blamed_webhook(why).empty()))
    return std::nullopt;
  return Finding{Finding::Weight::error, id.title(), "", "its new pods would be refused: " + why,
                 "change the workload, or exempt it from that policy"};
}

std::set<std::string> drained_nodes(const std::vector<PlannedDrain>& drains) {
  std::set<std::string> nodes;
  for (const auto& drain : drains) nodes.insert(drain.node);
  return nodes;
}

/// One that containerd has pulled has its registry's digest; that registry may have it for all
/// nodes.
ImageSupply::Images unpulled_images(const Json& pod) {
  ImageSupply::Images images;
  for (const auto* list : {"/spec/initContainers", "/spec/containers"})
    for (const auto& each : list_in(pod, list))
      images.insert(stored_image_name(string_in(each, "/image")));
  for (const auto* list : {"/status/initContainerStatuses", "/status/containerStatuses"})
    for (const auto& each : list_in(pod, list))
      std::erase_if(images, [&](const std::string& image) {
        return string_in(each, "/containerID").starts_with("containerd:") &&
               image == without_digest(image) &&
               string_in(each, "/imageID").starts_with(image_repository(image) + "@");
      });
  return images;
}

/// The pods are ready, and on drained nodes. Each may start again there, or move.
std::vector<Finding> missing_images(const std::vector<Json>& pods, const Placement& placement,
                                    const ImageSupply& supply) {
  const Rescheduling rescheduling(placement);
  std::map<std::string, ImageSupply::Images> wanted;
  for (const auto& item : pods) {
    const PodSummary pod(item);
    auto nodes =
        pod.is_evicted_by_drain() ? rescheduling.destinations(pod) : std::vector<std::string>();
    nodes.push_back(pod.node);
    for (const auto& node : nodes) wanted[node].merge(unpulled_images(item));
  }
  std::vector<Finding> findings;
  ImageSupply::Images all;
  for (const auto& [node, images] : wanted)
    if (auto lacking = supply.lacking(placement.nodes.at(node), images); !lacking.empty()) {
      findings.push_back(
          {Finding::Weight::error, "images", node,
           "pods may have to start there, but neither that node nor the bundle has " +
               join(std::vector(lacking.begin(), lacking.end()), ", "),
           ""});
      all.merge(lacking);
    }
  for (auto& each : findings) each.remedy = supply.remedy(all);
  return findings;
}

}  // namespace

Seconds grace_period(const Json& pod) {
  constexpr Seconds kLongest = std::chrono::years(1);  // the API accepts any number
  for (const auto* pointer :
       {"/metadata/deletionGracePeriodSeconds", "/spec/terminationGracePeriodSeconds"})
    if (const auto& seconds = value_in(pod, pointer); seconds.is_number_integer())
      return std::min(Seconds(seconds.get<Seconds::rep>()), kLongest);
  return {};
}

std::map<std::string, Json> volume_terms(const Client& api) {
  std::map<std::string, Json> terms;
  api.for_each("/api/v1/persistentvolumes", [&](const Json& volume) {
    if (const auto& own = list_in(volume, "/spec/nodeAffinity/required/nodeSelectorTerms");
        !own.empty())
      terms[string_in(volume, "/spec/claimRef/namespace") + "/" +
            string_in(volume, "/spec/claimRef/name")] = own;
  });
  return terms;
}

std::vector<Finding> survey_impact(const std::vector<PlannedDrain>& drains, Client& api,
                                   const ImageSupply* supply) {
  const auto drained = drained_nodes(drains);
  WorkloadSurvey survey;
  std::map<WorkloadId, Json> examples;
  std::vector<Json> pods_of_jobs, restarted;
  api.for_each("/api/v1/pods", [&](const Json& item) {
    PodSummary pod(item);
    if (pod.is_evicted_by_drain() && drained.contains(pod.node)) {
      auto& longest = survey.grace_periods[pod.node][pod.workload];
      longest = std::max(longest, grace_period(item));
      if (pod.workload.kind == "Job") pods_of_jobs.push_back(item);
      if (pod.ready) examples.try_emplace(pod.workload, item);
    }
    if (supply != nullptr && pod.ready && drained.contains(pod.node) && pod.workload.kind != "Pod")
      restarted.push_back(item);
    if (!pod.finished && !pod.terminating) survey.placement.pods.push_back(std::move(pod));
  });
  if (survey.grace_periods.empty() && restarted.empty()) return {};  // no pod has to leave
  survey.jobs = interrupted_jobs(pods_of_jobs, api);
  api.for_each("/api/v1/nodes", [&](Json node) {
    if (supply == nullptr) node["status"].erase("images");
    survey.placement.nodes[string_in(node, "/metadata/name")] = node;
  });
  survey.placement.volume_terms = volume_terms(api);
  survey.budgets = api.list("/apis/policy/v1/poddisruptionbudgets");
  survey.webhooks = served_webhooks(api);
  auto findings = forecast_impact(survey, drains);
  if (supply != nullptr)
    std::ranges::move(missing_images(restarted, survey.placement, *supply),
                      std::back_inserter(findings));
  for (const auto& [id, pod] : examples)
    if (const auto refused = id.keeps_replicas() ? refused_replacement(pod, api) : std::nullopt) {
      findings.push_back(*refused);
      findings.back().place = string_in(pod, "/spec/nodeName");
    }
  return findings;
}

std::vector<Finding> survey_empty_dirs(const std::vector<PlannedDrain>& drains, const Client& api) {
  std::vector<PodSummary> pods;
  for (const auto& drain : drains)
    for (const auto& pod : pods_on(drain.node, api)) pods.emplace_back(pod);
  return empty_dir_losses(pods, drains);
}

std::optional<Finding> refused_update(const WorkloadId& workload, Client& api) {
  const auto live = get_or_null(workload.path(), api);
  if (live.is_null()) return std::nullopt;
  const auto pods = pods_matching(value_in(live, "/spec/selector/matchLabels"), live, api);
  return pods.empty() ? std::nullopt : refused_replacement(pods.front(), api);
}

}  // namespace kcluster
