#include "kube/webhooks.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/shell.h"
#include "base/text.h"
#include "kubernetes/names.h"

namespace kcluster {
namespace {

struct Configurations {
  const char *kind, *path;
};
constexpr Configurations kConfigurations[] = {
    {"ValidatingWebhookConfiguration",
     "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"},
    {"MutatingWebhookConfiguration",
     "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations"},
};
/// What the API server says before a webhook's name, in quotes.
constexpr std::string_view kFailedCall = "failed calling webhook \"";
constexpr std::string_view kBlames[] = {kFailedCall, "admission webhook \""};
constexpr std::string_view kNoDryRun = "does not support dry run";
/// What init, join, an upgrade and the kubelet write.
constexpr std::string_view kGroups[] = {
    "*", "", "apps", "rbac.authorization.k8s.io", "certificates.k8s.io", "coordination.k8s.io"};
constexpr std::string_view kResources[] = {"*",
                                           "*/*",
                                           "configmaps",
                                           "secrets",
                                           "serviceaccounts",
                                           "services",
                                           "nodes",
                                           "pods",
                                           "daemonsets",
                                           "deployments",
                                           "clusterroles",
                                           "roles",
                                           "clusterrolebindings",
                                           "rolebindings",
                                           "leases",
                                           "certificatesigningrequests"};
constexpr const char* kSpaceName = "kubernetes.io/metadata.name";

template <class Known>
bool names_any(const Json& list, const Known& known) {
  return std::any_of(list.begin(), list.end(), [&](const Json& each) {
    return each.is_string() && std::find(std::begin(known), std::end(known),
                                         each.get<std::string>()) != std::end(known);
  });
}

/// By the namespace's name alone: other labels of kube-system are few.
bool leaves_kube_system_out(const Json& hook) {
  for (const auto& row : list_in(hook, "/namespaceSelector/matchExpressions")) {
    if (string_in(row, "/key") != kSpaceName) continue;
    const std::string_view own[] = {names::kube_system};
    const bool listed = names_any(list_in(row, "/values"), own);
    const auto is = string_in(row, "/operator");
    if ((is == "NotIn" && listed) || (is == "In" && !listed)) return true;
  }
  const auto& labels = value_in(hook, "/namespaceSelector/matchLabels");
  return labels.is_object() && labels.contains(kSpaceName) &&
         labels[kSpaceName] != names::kube_system;
}

bool concerns_cluster(const Json& hook) {
  const auto& rules = list_in(hook, "/rules");
  return !leaves_kube_system_out(hook) &&
         std::any_of(rules.begin(), rules.end(), [](const Json& r) {
           return names_any(list_in(r, "/apiGroups"), kGroups) &&
                  names_any(list_in(r, "/resources"), kResources);
         });
}

bool blocks_cluster(const Json& hook) {
  return string_in(hook, "/failurePolicy") != "Ignore" && concerns_cluster(hook);
}

std::string service_of(const Json& hook) {
  const auto name = string_in(hook, "/clientConfig/service/name");
  if (name.empty()) return string_in(hook, "/clientConfig/url");
  return string_in(hook, "/clientConfig/service/namespace") + "/" + name;
}

bool has_endpoints(const Client& api, const std::string& service) {
  const auto slash = service.find('/');
  const auto slices = api.get("/apis/discovery.k8s.io/v1/namespaces/" + service.substr(0, slash) +
                              "/endpointslices?labelSelector=kubernetes.io%2Fservice-name%3D" +
                              service.substr(slash + 1))
                          .value_or(Json::object());
  for (const auto& slice : list_in(slices, "/items"))
    for (const auto& endpoint : list_in(slice, "/endpoints")) {
      const auto& ready = value_in(endpoint, "/conditions/ready");
      if (!ready.is_boolean() || ready.get<bool>()) return true;
    }
  return false;
}

/// Through the API server's proxy. Any reply of the server itself will do, even a refused
/// handshake.
std::string connection_error(const Json& service, const Client& api, const Http& quick) {
  const auto space = string_in(service, "/namespace"), name = string_in(service, "/name");
  const auto object = api.get(fmt::format("/api/v1/namespaces/{}/services/{}", space, name));
  if (!object) return "its Service does not exist";
  if (string_in(*object, "/spec/type") == "ExternalName") return "";
  if (!has_endpoints(api, space + "/" + name)) return "its Service has no endpoints";
  std::string port;  // the proxy knows a port by its name
  for (const auto& each : list_in(*object, "/spec/ports"))
    if (value_in(each, "/port") == value_in(service, "/port")) port = string_in(each, "/name");
  const auto answer = attempt([&] {
    return quick.get(
        fmt::format("/api/v1/namespaces/{}/services/https:{}:{}/proxy/", space, name, port));
  });
  if (!answer) return "its pods do not respond";
  const auto message = string_in(parse_json(answer->body), "/message");
  return message.find("dial tcp") != message.npos ? message : "";
}

template <class Look>
void each_webhook(const Client& api, const Look& look) {
  for (const auto& [kind, path] : kConfigurations) {
    const auto list = api.get(path).value_or(Json::object());
    for (const auto& configuration : list_in(list, "/items"))
      for (const auto& hook : list_in(configuration, "/webhooks"))
        look(kind, string_in(configuration, "/metadata/name"), hook);
  }
}

Json trial_config_map() {
  return {{"apiVersion", "v1"},
          {"kind", "ConfigMap"},
          {"metadata", {{"name", "kcluster-dry-run"}, {"namespace", names::kube_system}}}};
}

/// It meets the restricted Pod Security Standard, which is checked before the webhooks.
Json trial_pod() {
  const Json context{{"allowPrivilegeEscalation", false},
                     {"capabilities", {{"drop", {"ALL"}}}},
                     {"runAsNonRoot", true},
                     {"seccompProfile", {{"type", "RuntimeDefault"}}}};
  const Json container{{"name", "trial"}, {"image", "trial"}, {"securityContext", context}};
  return {{"apiVersion", "v1"},
          {"kind", "Pod"},
          {"metadata", {{"name", "kcluster-dry-run"}, {"namespace", "default"}}},
          {"spec", {{"containers", Json::array({container})}}}};
}

/// The webhook that the API server blames when it is asked about that new object, unless that is
/// among the `known` ones.
std::optional<BlockingWebhook> blamed_in_dry_run(const Json& object, Client& api,
                                                 const std::vector<BlockingWebhook>& known) {
  const auto path =
      fmt::format("/api/v1/namespaces/{}/{}s?dryRun=All", string_in(object, "/metadata/namespace"),
                  lower(string_in(object, "/kind")));
  const auto answer = attempt([&] { return api.post(path, object); });
  if (!answer || answer->ok()) return std::nullopt;
  const auto blamed = find_blamed_webhook(api, *answer);
  const auto same = [&](const auto& each) {
    return each.kind == blamed->kind && each.name == blamed->name;
  };
  return blamed && std::ranges::none_of(known, same) ? blamed : std::nullopt;
}

}  // namespace

std::string BlockingWebhook::what() const {
  if (kind.empty()) return fmt::format("the admission webhook {} fails requests: {}", name, why);
  return fmt::format("an admission webhook of {} {}{} fails requests: {}", kind, name,
                     service.empty() ? "" : ", served by " + service + ",", why);
}

std::string BlockingWebhook::origin() const {
  if (kind.empty()) return "";
  return fmt::format("; the webhook is configured by {} {}{}", kind, name,
                     service.empty() ? "" : " and served by " + service);
}

std::string BlockingWebhook::remedy() const {
  if (kind.empty())
    return fmt::format(
        "`kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations -o yaml | grep "
        "-B40 {}` shows its configuration; restore its Service, or delete the configuration",
        name);
  return fmt::format("restore the pods of {}; until then, save and delete the configuration: `{}`",
                     service.empty() ? "its Service" : service, removal());
}

std::string BlockingWebhook::removal() const {
  return fmt::format("kubectl get {0} {1} -o yaml > {2} && kubectl delete {0} {1}", lower(kind),
                     shell_word(name), shell_word(name + ".yaml"));
}

std::string blamed_webhook(const std::string& message) {
  for (const auto blame : kBlames) {
    const auto at = message.find(blame);
    if (at == message.npos || message.find(kNoDryRun) != message.npos) continue;
    const auto begin = at + blame.size();
    return message.substr(begin, message.find('"', begin) - begin);
  }
  return "";
}

std::optional<BlockingWebhook> find_blamed_webhook(const Client& api, const Response& answer) {
  const auto message = string_in(parse_json(answer.body), "/message");
  const auto blamed = blamed_webhook(message);
  if (blamed.empty()) return std::nullopt;
  BlockingWebhook found{"", blamed, "", message, true};
  attempt([&] {
    each_webhook(api, [&](const char* kind, const std::string& name, const Json& hook) {
      if (string_in(hook, "/name") == blamed) found = {kind, name, service_of(hook), message, true};
    });
  });
  return found;
}

std::vector<Json> fail_closed_webhooks(const Client& api) {
  std::vector<Json> found;
  for (const auto& configurations : kConfigurations)
    for (const auto& configuration : api.list(configurations.path))
      for (const auto& hook : list_in(configuration, "/webhooks"))
        if (string_in(hook, "/failurePolicy") != "Ignore") found.push_back(hook);
  return found;
}

std::vector<BlockingWebhook> dead_webhooks(const Client& api) {
  std::vector<BlockingWebhook> dead;
  each_webhook(api, [&](const char* kind, const std::string& name, const Json& hook) {
    const bool served = !string_in(hook, "/clientConfig/service/name").empty();
    if (!served || string_in(hook, "/failurePolicy") == "Ignore") return;
    const auto service = service_of(hook);
    const auto known = std::find_if(dead.begin(), dead.end(), [&](const BlockingWebhook& each) {
      return each.kind == kind && each.name == name && each.service == service;
    });
    if (known != dead.end())
      known->concerns_cluster = known->concerns_cluster || concerns_cluster(hook);
    else if (!has_endpoints(api, service))
      dead.push_back({kind, name, service, "its Service has no endpoints", concerns_cluster(hook)});
  });
  return dead;
}

std::vector<BlockingWebhook> blocking_webhooks(Client& api) {
  auto all = dead_webhooks(api);
  if (const auto blamed = blamed_in_dry_run(trial_config_map(), api, all)) all.push_back(*blamed);
  return all;
}

std::vector<BlockingWebhook> unreachable_webhooks(const Client& api, const Http& quick) {
  std::vector<BlockingWebhook> found;
  std::set<std::string> tried;
  each_webhook(api, [&](const char* kind, const std::string& name, const Json& hook) {
    const auto& service = value_in(hook, "/clientConfig/service");
    const bool blocks = blocks_cluster(hook);
    if (!service.is_object() ||
        !tried.insert(fmt::format("{} {} {} {}", kind, name, service_of(hook), blocks)).second)
      return;
    if (const auto why = connection_error(service, api, quick); !why.empty())
      found.push_back({kind, name, service_of(hook), why, blocks});
  });
  return found;
}

std::vector<BlockingWebhook> failing_webhooks(Client& api, const Http& quick) {
  auto all = unreachable_webhooks(api, quick);
  for (const auto& object : {trial_config_map(), trial_pod()}) {
    const auto blamed = blamed_in_dry_run(object, api, all);
    if (blamed && blamed->why.find(kFailedCall) != std::string::npos) all.push_back(*blamed);
  }
  return all;
}

std::vector<BlockingWebhook> webhooks_at_urls(const Client& api) {
  std::vector<BlockingWebhook> found;
  each_webhook(api, [&](const char* kind, const std::string& name, const Json& hook) {
    if (const auto url = string_in(hook, "/clientConfig/url"); !url.empty())
      found.push_back({kind, name, url, "", blocks_cluster(hook)});
  });
  return found;
}

void await_written(const Client& api, const Clock& clock, const std::string& what, Millis limit,
                   const Missing& missing) {
  try {
    clock.await(what, limit, missing);
  } catch (const Interrupted&) {
    throw;
  } catch (Error& failure) {
    const auto dead = attempt([&] { return dead_webhooks(api); });
    if (!dead) throw;
    const auto hook = std::find_if(dead->begin(), dead->end(),
                                   [](const auto& each) { return each.concerns_cluster; });
    if (hook == dead->end()) throw;
    Error named(fmt::format("{}; {}", failure.what(), hook->what()), hook->remedy(), failure.exit);
    named.findings = failure.findings;
    named.during = failure.during;
    throw named;
  }
}

}  // namespace kcluster
