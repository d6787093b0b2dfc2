#include "kube/refusal.h"

#include "base/json_in.h"
#include "kube/server_side.h"
#include "kube/webhooks.h"

namespace kcluster {
namespace {

struct Status {
  std::string reason, message, about;
};

/// What the body says; a body that is no Status (a proxy's page) gives its beginning as the
/// message.
Status read_status(const Response& response) {
  const auto body = parse_json(response.body);
  if (string_in(body, "/kind") != "Status") return {"", response.body.substr(0, 200), ""};
  return {string_in(body, "/reason"), string_in(body, "/message"),
          string_in(body, "/details/kind")};
}

const char* remedy(int status) {
  switch (status) {
    case 401:
      return "check that the kubeconfig's credentials belong to this cluster and have not expired";
    case 403:
      return "use a kubeconfig with sufficient permissions (/etc/kubernetes/super-admin.conf has "
             "all)";
    case 404:
      return "check that the object, its namespace and its kind exist in this cluster";
    case 409:
      return "something else changes the same object; run the same command again";
    case 413:
      return "make the object smaller";
    case 422:
      return "correct the object";
    default:
      return "see kube-apiserver's log";
  }
}

std::string words_of(const Response& response, const Status& said, const std::string& doing) {
  return "cannot " + doing + ": " +
         (said.message.empty() ? "the API server gave no reason" : said.message) + " (" +
         std::to_string(response.status) + (said.reason.empty() ? "" : " " + said.reason) + ")";
}

bool passing(int status, const Status& said) {
  return status == 429 || status >= 500 || (status == 404 && said.about == "namespaces");
}

}  // namespace

void refuse(const Response& response, const std::string& doing) {
  const auto said = read_status(response);
  const auto what = words_of(response, said, doing);
  if (is_schema_error(said.message))
    throw Refusal(response.status, said.reason, what, "correct the object");
  if (passing(response.status, said))
    throw Silence(
        what,
        "the API server cannot handle the request now: run the same command again, or see its log");
  throw Refusal(response.status, said.reason, what, remedy(response.status));
}

// Its pods may be about to come back, so a failed call may pass; a denied request does not.
void refuse(const Response& response, const std::string& doing, const BlockingWebhook& webhook) {
  const auto said = read_status(response);
  const auto what = words_of(response, said, doing) + webhook.origin();
  if (passing(response.status, said)) throw Silence(what, webhook.remedy());
  throw Refusal(response.status, said.reason, what, webhook.remedy());
}

}  // namespace kcluster
