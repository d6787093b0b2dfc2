#include "workloads/jobs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "base/json_in.h"
#include "base/text.h"

namespace kcluster {
namespace {

constexpr long long kDefaultBackoffLimit = 6;
/// A stopped container exits with one of these, after SIGTERM or after SIGKILL.
constexpr int kTerminated = 143, kKilled = 137;

std::optional<long long> number_in(const Json& object, const char* pointer) {
  const auto& value = value_in(object, pointer);
  return value.is_number_integer() ? std::optional(value.get<long long>()) : std::nullopt;
}

bool has_ended(const Json& job) {
  return std::ranges::any_of(list_in(job, "/status/conditions"), [](const Json& condition) {
    const auto type = string_in(condition, "/type");
    return string_in(condition, "/status") == "True" &&
           (type == "Complete" || type == "Failed" || type == "SuccessCriteriaMet" ||
            type == "FailureTarget");
  });
}

bool matches_eviction(const Json& rule, int exit_code) {
  if (const auto& codes = value_in(rule, "/onExitCodes"); !codes.is_null())
    return (std::ranges::count(list_in(codes, "/values"), Json(exit_code)) > 0) ==
           (string_in(codes, "/operator") == "In");
  return std::ranges::any_of(list_in(rule, "/onPodConditions"), [](const Json& condition) {
    const auto status = string_in(condition, "/status");
    return string_in(condition, "/type") == "DisruptionTarget" &&
           (status.empty() || status == "True");
  });
}

/// The first rule of its podFailurePolicy that matches decides.
std::string action_on_eviction(const Json& job, int exit_code) {
  for (const auto& rule : list_in(job, "/spec/podFailurePolicy/rules"))
    if (matches_eviction(rule, exit_code)) return string_in(rule, "/action");
  return "Count";
}

std::string job_annotation(const Json& pod, const std::string& name) {
  return string_in(pod, "/metadata/annotations/batch.kubernetes.io~1" + name);
}

/// Why the Job fails if its pods end with that exit code; "": it does not.
std::string cause_of_failure(const InterruptedJob& interrupted, int exit_code) {
  const auto& [job, pods] = interrupted;
  const auto action = action_on_eviction(job, exit_code);
  if (action == "Ignore") return {};
  if (action != "Count") return "its podFailurePolicy says " + action;
  const auto per_index = number_in(job, "/spec/backoffLimitPerIndex");
  for (const auto& pod : pods)
    if (per_index && std::strtoll(job_annotation(pod, "job-index-failure-count").c_str(), nullptr,
                                  10) >= *per_index)
      return fmt::format("index {} has no retry left (backoffLimitPerIndex is {})",
                         job_annotation(pod, "job-completion-index"), *per_index);
  const auto own_limit = number_in(job, "/spec/backoffLimit");
  if (per_index && !own_limit) return {};
  const auto limit = own_limit.value_or(kDefaultBackoffLimit);
  const auto failed = number_in(job, "/status/failed").value_or(0) +
                      std::ssize(list_in(job, "/status/uncountedTerminatedPods/failed"));
  if (failed + std::ssize(pods) <= limit) return {};
  return fmt::format("{}, its backoffLimit is {}{}",
                     pods.size() == 1 ? "the eviction counts as a failure"
                                      : fmt::format("{} evictions count as failures", pods.size()),
                     limit, failed == 0 ? "" : fmt::format(", and it already has {}", failed));
}

std::string next_run(const Json& job) {
  for (const auto& owner : list_in(job, "/metadata/ownerReferences"))
    if (string_in(owner, "/kind") == "CronJob")
      return "; CronJob " + string_in(owner, "/name") + " does not repeat this run";
  return {};
}

}  // namespace

std::map<WorkloadId, InterruptedJob> interrupted_jobs(const std::vector<Json>& pods,
                                                      const Client& api) {
  std::map<WorkloadId, InterruptedJob> jobs;
  for (const auto& pod : pods)
    if (const PodSummary summary(pod); summary.workload.kind == "Job" && !summary.terminating)
      jobs[summary.workload].pods.push_back(pod);
  for (auto& [id, interrupted] : jobs)
    interrupted.job = api.get_if_allowed(fmt::format("/apis/batch/v1/namespaces/{}/jobs/{}",
                                                     percent_encoded(id.space, "-"),
                                                     percent_encoded(id.name, "-.")))
                          .value_or(Json());
  return jobs;
}

std::optional<Finding> failure_by_eviction(const InterruptedJob& interrupted) {
  if (interrupted.job.is_null() || has_ended(interrupted.job)) return std::nullopt;
  const auto if_terminated = cause_of_failure(interrupted, kTerminated);
  const auto if_killed = cause_of_failure(interrupted, kKilled);
  if (if_terminated.empty() && if_killed.empty()) return std::nullopt;
  const auto condition =
      if_terminated.empty() || if_killed.empty()
          ? fmt::format(" and exits with code {}", if_killed.empty() ? kTerminated : kKilled)
          : "";
  const auto id = PodSummary(interrupted.pods.front()).workload;
  return Finding{
      Finding::Weight::error, id.title(), "",
      fmt::format("it fails for good if its pod is evicted{}: {}{}", condition,
                  if_terminated.empty() ? if_killed : if_terminated, next_run(interrupted.job)),
      fmt::format("let it finish first: `kubectl -n {} wait --for=condition=complete job/{} "
                  "--timeout=24h`",
                  id.space, id.name)};
}

}  // namespace kcluster
