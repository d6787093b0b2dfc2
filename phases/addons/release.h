#pragma once
#include <optional>
#include <string>
#include <vector>

#include "base/json.h"
#include "kube/client.h"

/// Helm's releases. They are read from Helm's own Secrets, so that a plan without changes needs
/// neither helm nor the chart's repository.
namespace kcluster {

inline constexpr const char* kHelmManager = "helm";

struct Release {
  std::string status = {}, description = {};  ///< of its newest revision
  std::string chart = {}, version = {};
  bool server_side = false;  ///< Helm 4 has applied it, server-side
  Json values = Json::object();
  Json source = {};  ///< the chart's templates and default values
  /// Objects are in the release's namespace unless they name one.
  std::vector<Json> objects = {}, hooks = {};

  /// `helm template` made it, so the real upgrade may render other objects.
  bool is_estimate() const { return chart.empty(); }
  bool is_pending() const { return status.starts_with("pending") || status == "uninstalling"; }
};

/// From the JSON that Helm stores and prints.
Release parse_release(const Json& document);
/// From the output of `helm template`.
Release parse_rendered_templates(const std::string& text, const std::string& name,
                                 const std::string& space);

/// The revision that Helm's next upgrade starts from; nullopt: the release is not installed.
std::optional<Release> read_release(const std::string& name, const std::string& space,
                                    const Client& api);

/// Lists the Secrets of its revisions. `selector` narrows them down: ",status=failed".
std::string revisions_path(const std::string& name, const std::string& space,
                           const std::string& selector = {});
void remove_revisions(const std::string& name, const std::string& space,
                      const std::string& selector, Client& api);

/// With the label and the annotations by which Helm knows its objects.
Json owned_by_release(Json object, const std::string& name, const std::string& space);

/// Whether Helm runs that hook at one of those events: "install" stands for pre- and post-install.
bool runs_at(const Json& hook, const std::string& event);

/// The keys of the values that are set in `before` and no longer in `after`: "persistence.size".
std::vector<std::string> lost_values(const Json& before, const Json& after);

}  // namespace kcluster
