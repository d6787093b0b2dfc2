#include "status/findings/served_certificates.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/host_port.h"
#include "base/json_in.h"
#include "base/parallel.h"
#include "base/shell.h"
#include "base/text.h"
#include "http/tls_errors.h"
#include "kube/webhooks.h"
#include "pki/certificate.h"
#include "status/findings/node_certificates.h"

namespace kcluster {
namespace {

using Severity = HealthFinding::Severity;

/// A server that the API server calls, as one object configures it.
struct CalledServer {
  std::string kind, name;  ///< of that object
  Json service;            ///< its reference; null: it has a URL
  std::string url, ca_bundle;
  bool is_required = true;     ///< requests fail without it
  bool renews_itself = false;  ///< a controller maintains the caBundle

  bool is_webhook() const { return kind != "APIService"; }
  std::string place() const {
    if (service.is_null()) return std::string(url_endpoint(url));
    return string_in(service, "/namespace") + "/" + string_in(service, "/name");
  }
};

/// cert-manager's certificates last for days, and are no reason for a warning.
bool has_bundle_of_controller(const Json& object) {
  constexpr std::string_view kDeployers[] = {"kubectl",   "helm", "kcluster", "argocd",
                                             "kustomize", "curl", "terraform"};
  return std::ranges::any_of(list_in(object, "/metadata/managedFields"), [&](const Json& entry) {
    const auto manager = lower(string_in(entry, "/manager"));
    return value_in(entry, "/fieldsV1").dump().find("f:caBundle") != std::string::npos &&
           std::ranges::none_of(kDeployers, [&](auto each) { return manager.starts_with(each); });
  });
}

void add_once(CalledServer server, std::vector<CalledServer>& servers) {
  const auto same = std::ranges::find_if(servers, [&](const CalledServer& each) {
    return each.kind == server.kind && each.name == server.name && each.place() == server.place() &&
           each.ca_bundle == server.ca_bundle;
  });
  if (same == servers.end())
    servers.push_back(std::move(server));
  else
    same->is_required |= server.is_required;
}

std::vector<CalledServer> called_servers(const Client& api) {
  std::vector<CalledServer> servers;
  for (const std::string kind : {"ValidatingWebhookConfiguration", "MutatingWebhookConfiguration"})
    for (const auto& object :
         api.list("/apis/admissionregistration.k8s.io/v1/" + lower(kind) + "s"))
      for (const auto& hook : list_in(object, "/webhooks"))
        add_once(
            {kind, string_in(object, "/metadata/name"), value_in(hook, "/clientConfig/service"),
             string_in(hook, "/clientConfig/url"), string_in(hook, "/clientConfig/caBundle"),
             string_in(hook, "/failurePolicy") != "Ignore", has_bundle_of_controller(object)},
            servers);
  for (const auto& object : api.list("/apis/apiregistration.k8s.io/v1/apiservices"))
    if (const auto bundle = string_in(object, "/spec/caBundle"); !bundle.empty())
      servers.push_back({"APIService", string_in(object, "/metadata/name"),
                         value_in(object, "/spec/service"), "", bundle, true,
                         has_bundle_of_controller(object)});
  return servers;
}

/// Its URL is empty if the Service has no address.
Endpoint endpoint_of(const CalledServer& server, const Client& api) {
  Endpoint peer;
  peer.authorities = unbase64(server.ca_bundle).value_or("");
  peer.timeout = Seconds(3);
  peer.only_handshake = true;
  if (server.service.is_null()) {
    if (!server.url.empty()) peer.url = "https://" + server.place();
    return peer;
  }
  const auto space = string_in(server.service, "/namespace");
  const auto name = string_in(server.service, "/name");
  const auto service = api.get(fmt::format("/api/v1/namespaces/{}/services/{}", space, name));
  const auto address = string_in(service.value_or(Json()), "/spec/clusterIP");
  const auto& port = value_in(server.service, "/port");
  if (!address.empty() && address != "None")
    peer.url = "https://" + HostPort{address, port.is_number() ? port.dump() : "443"}.text();
  peer.server_name = name + "." + space + ".svc";
  return peer;
}

struct Handshake {
  std::string refusal;             ///< why the API server would refuse the certificate
  std::vector<Certificate> chain;  ///< empty: it was refused, or there was no connection
};

Handshake shake_hands(const Endpoint& peer, const Dial& dial) {
  try {
    auto chain = Certificate::parse(dial(peer)->get("/").body, peer.url);
    // libcurl still accepts a common name, and Go does not.
    if (chain.front().sans().empty()) return {"it has no SAN", {}};
    return {"", std::move(chain)};
  } catch (const UntrustedCertificate& error) {
    const std::string text = error.what();
    return {text.substr(text.rfind(": ") + 2), {}};
  }
}

HealthFinding finding_of(const CalledServer& server, const std::string& what) {
  const auto renewal =
      fmt::format("give {} a new certificate, and put its CA into the caBundle", server.place());
  return {server.is_required ? Severity::problem : Severity::warning,
          "webhook-certificate",
          fmt::format("{}/{} {}", server.kind, server.name, server.place()),
          "",
          fmt::format("the certificate of {}, which serves {} {}, {}", server.place(), server.kind,
                      server.name, what),
          {.advice = renewal}};
}

HealthFinding refusal_of(const CalledServer& server, const std::string& why) {
  auto finding = finding_of(
      server, fmt::format("is refused ({}), so {}", why,
                          server.is_required ? "requests fail" : "the webhook is skipped"));
  if (!server.is_required || !server.is_webhook()) return finding;
  finding.remedy.advice += "; until then, save and delete the configuration";
  finding.remedy.command = BlockingWebhook{server.kind, server.name}.removal();
  return finding;
}

std::optional<HealthFinding> try_server(const CalledServer& server, const Client& api,
                                        const Dial& dial, Time now) {
  const auto peer = endpoint_of(server, api);
  if (peer.url.empty()) return std::nullopt;
  auto [refusal, chain] = shake_hands(peer, dial);
  if (!refusal.empty()) return refusal_of(server, refusal);
  if (!peer.authorities.empty())  // during a rotation, it also has the previous CA
    chain.push_back(std::ranges::max(Certificate::parse(peer.authorities, "caBundle"), {},
                                     &Certificate::not_after));
  const auto first = std::ranges::min(chain, {}, &Certificate::not_after);
  if (first.not_after() > std::chrono::floor<Seconds>(now) + kCertificateNotice)
    return std::nullopt;
  const Time due(first.not_after());
  if (server.renews_itself && !is_renewal_overdue(Time(first.not_before()), due, now))
    return std::nullopt;
  auto finding = finding_of(server, "expires " + due_text(due, now));
  finding.severity = std::min(finding.severity, severity_by(due, now));
  finding.due = due;
  return finding;
}

}  // namespace

HealthFindings served_certificate_findings(const Client& api, const Dial& dial, Time now) {
  constexpr std::size_t kAtOnce = 16;
  const auto servers = called_servers(api);
  std::vector<std::optional<HealthFinding>> results(servers.size());
  in_parallel(servers.size(), kAtOnce, [&](std::size_t at) {
    attempt([&] { results[at] = try_server(servers[at], api, dial, now); });
  });
  HealthFindings found;
  for (auto& each : results)
    if (each) found.push_back(*std::move(each));
  return found;
}

}  // namespace kcluster
