#include "phases/apply/review.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "phases/apply/plan/lost_protections.h"
#include "phases/apply/report/apply_changes.h"
#include "pki/digest.h"

namespace kcluster {
namespace {

/// Who will notice a drain is left out, since pods come and go.
std::string fingerprint_of(const FileVersion& own, const std::vector<Result>& results,
                           const Survey& survey) {
  constexpr std::size_t kDigits = 16;
  Json parts{own.digest, file_changes_result(survey, Diffs::shown).value,
             addon_changes_result(survey.addon_plan, Diffs::shown).value};
  for (const auto& result : results)
    if (result.name == "plan" || result.name == "settings" || result.name == "nodeSettings")
      parts.push_back(result.value);
  return hex(sha256(parts.dump(-1, ' ', false, Json::error_handler_t::replace))).substr(0, kDigits);
}

std::string other_name_in(const Survey& survey) {
  for (const auto& each : survey.settings)
    if (string_in(each, "/key") == "clusterName")
      return fmt::format("it is for the cluster {}, and these machines are the cluster {}",
                         string_in(each, "/to"), string_in(each, "/from"));
  return {};
}

Json version_json(const FileVersion& version) {
  return {{"digest", version.digest},
          {"by", version.by},
          {"time", rfc3339(version.time)},
          {"commit", version.commit},
          {"committed", version.is_committed}};
}

}  // namespace

PlanReview::PlanReview(FileVersion own, const FleetPlan& plan, const std::vector<Result>& results,
                       Members& members)
    : own_(std::move(own)),
      has_changes_(!plan.actions().empty()),
      fingerprint_(fingerprint_of(own_, results, members.survey)) {
  const auto& survey = members.survey;
  if (!survey.exists) return;
  const auto applied = applied_versions(members.api());
  if (!applied.empty()) last_ = applied.back();
  // The rest of a run that was approved and then interrupted needs no second approval.
  const bool is_known = last_ && last_->digest == own_.digest;
  const auto other = other_name_in(survey);
  is_other_cluster_ = !other.empty() && !is_known;
  if (is_known) return;
  const auto lost = lost_protections(plan, members.file, survey);
  for (const auto& concern : {other, why_stale(own_, applied, members.here.system),
                              lost.empty() ? "" : "it switches off " + join(lost, ", ")})
    if (!concern.empty()) concerns_.push_back(concern);
}

void PlanReview::enforce(const ReviewChoices& choices, bool dry_run) const {
  if (!choices.fingerprint.empty() && choices.fingerprint != fingerprint_)
    throw Error(
        fmt::format("the plan is not the one that was reviewed: its fingerprint is {}, not {}",
                    fingerprint_, choices.fingerprint),
        "the file or the cluster has changed since; review it again with --dry-run",
        Exit::preflight);
  if (!has_concerns() || choices.is_on_purpose) return;
  if (!is_other_cluster_ && (dry_run || !choices.asks_nobody)) return;
  const auto last = last_ ? fmt::format("; the cluster has {}, which {} applied at {}",
                                        last_->title(), last_->by, rfc3339(last_->time))
                          : "";
  throw Error(fmt::format("{} was not applied: {}{}", own_.title(), join(concerns_, "; "), last),
              "use the current file, as after `git pull`; if you mean it, add --on-purpose",
              Exit::preflight);
}

Result PlanReview::file_result() const {
  Result result{"file",
                {{"this", version_json(own_)},
                 {"lastApplied", last_ ? version_json(*last_) : Json()},
                 {"concerns", concerns_}},
                ""};
  if (concerns_.empty() && (!last_ || !has_changes_)) return result;
  if (last_)
    result.words = fmt::format("last applied: {}, by {} at {}\n", last_->title(), last_->by,
                               rfc3339(last_->time));
  result.words += "this file:    " + own_.title() + "\n";
  for (const auto& each : concerns_) result.words += "warning: " + each + "\n";
  if (has_concerns()) result.words += "with --yes, this plan also needs --on-purpose\n";
  return result;
}

Result PlanReview::fingerprint_result(bool dry_run) const {
  return {"fingerprint", fingerprint_,
          dry_run && has_changes_
              ? fmt::format("to apply this plan and no other, add: --plan {}\n", fingerprint_)
              : ""};
}

}  // namespace kcluster
