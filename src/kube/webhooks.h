#pragma once
#include <optional>
#include <string>
#include <vector>

#include "kube/client.h"

namespace kcluster {

/// An admission webhook because of which requests fail, whoever makes them.
struct BlockingWebhook {
  std::string kind;     ///< "ValidatingWebhookConfiguration"; "": its configuration was not seen
  std::string name;     ///< of the configuration; where that was not seen, of the webhook itself
  std::string service;  ///< "namespace/name", or its URL; "": not seen
  std::string why;      ///< "its Service has no endpoints", or the API server's own words
  /// Whether it is asked about what a control plane writes in kube-system, as far as its rules say.
  bool concerns_cluster = true;

  std::string what() const;    ///< one sentence without a full stop
  std::string origin() const;  ///< "; the webhook is …", after a message that blames it; may be ""
  std::string remedy() const;   ///< commands to paste stand in backquotes
  std::string removal() const;  ///< the command that saves and deletes its configuration
};

/// The name of the webhook that the API server's message blames ("failed calling webhook …",
/// "admission webhook … denied the request"); "": none.
std::string blamed_webhook(const std::string& message);

/// Where the webhook that the API server's refusal blames comes from; nullopt: it blames none. What
/// cannot be read with these rights stays empty.
std::optional<BlockingWebhook> find_blamed_webhook(const Client& api, const Response& answer);

/// The entries with failurePolicy Fail of all validating and mutating configurations.
std::vector<Json> fail_closed_webhooks(const Client& api);

/// Those with failurePolicy Fail whose service has no endpoints. Throws as Client does.
std::vector<BlockingWebhook> dead_webhooks(const Client& api);

/// The same, and one that is served and fails all the same: the API server is asked what it would
/// say to a new ConfigMap in kube-system, which is not made (dryRun).
std::vector<BlockingWebhook> blocking_webhooks(Client& api);

/// Those behind a Service to which the API server cannot connect, whatever their rules. `quick` is
/// the API server with a short timeout. `concerns_cluster` is also false if its failures are
/// ignored.
std::vector<BlockingWebhook> unreachable_webhooks(const Client& api, const Http& quick);

/// The same, and one that the API server fails to call in a dry run, of a ConfigMap in kube-system
/// or of a pod in the namespace default. One that denies it has responded.
std::vector<BlockingWebhook> failing_webhooks(Client& api, const Http& quick);

/// Those that are not behind a Service, which the API server's proxy cannot try; `why` is empty.
std::vector<BlockingWebhook> webhooks_at_urls(const Client& api);

/// Clock::await for what others write to the cluster. When that was in vain, the Error names a
/// webhook that kept them from it.
void await_written(const Client& api, const Clock& clock, const std::string& what, Millis limit,
                   const Missing& missing);

}  // namespace kcluster
