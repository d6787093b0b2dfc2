#include "kube/eviction.h"

#include <fmt/format.h>

#include "base/json_in.h"
#include "kube/refusal.h"

namespace kcluster {
namespace {

constexpr int gone = 404, too_many_requests = 429, server_error = 500;

/// What may pass, in the server's words: "The disruption budget web needs 2 healthy pods and has 1
/// currently". A namespace that is being deleted deletes its pods itself. "": neither.
std::string passing_cause(const Json& status) {
  for (const auto& cause : list_in(status, "/details/causes")) {
    const auto reason = string_in(cause, "/reason");
    if (reason == "DisruptionBudget" || reason == "NamespaceTerminating")
      return string_in(cause, "/message");
  }
  return {};
}

}  // namespace

std::optional<std::string> evict(const Json& pod, Client& api) {
  const auto& meta = pod.at("metadata");
  const Json eviction = {
      {"apiVersion", "policy/v1"},
      {"kind", "Eviction"},
      {"metadata", {{"name", meta.at("name")}, {"namespace", meta.at("namespace")}}}};
  const Json typed = {{"apiVersion", "v1"}, {"kind", "Pod"}, {"metadata", meta}};
  const auto response = api.post(api.path_of(typed) + "/eviction", eviction);
  if (response.ok() || response.status == gone) return std::nullopt;
  const auto status = parse_json(response.body);
  if (auto cause = passing_cause(status); !cause.empty()) return cause;
  const auto message = string_in(status, "/message");
  if (message.find("more than one PodDisruptionBudget") != message.npos)
    throw Refusal(response.status, "",
                  fmt::format("cannot evict {}/{}: more than one PodDisruptionBudget selects it",
                              string_in(meta, "/namespace"), string_in(meta, "/name")),
                  "delete or narrow all but one of them; to list them: kubectl get pdb -n " +
                      string_in(meta, "/namespace"));
  if (response.status != too_many_requests && response.status < server_error)
    refuse(response, "evict " + api.path_of(typed));
  return fmt::format("{} ({})", message.empty() ? "the API server gave no reason" : message,
                     response.status);
}

}  // namespace kcluster
