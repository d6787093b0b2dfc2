#pragma once
#include <string>
#include <vector>

#include "base/event.h"
#include "kube/client.h"
#include "phases/reconfigure/plan/change.h"
#include "plan/preflight.h"

/// The cluster's part of a NodeChange.
namespace kcluster {

/// An annotation of a pod template: a new value replaces the pods.
inline constexpr const char* kRestartPointer =
    "/spec/template/metadata/annotations/kcluster~1reconfigured";

/// Adds an edit to the change, unless the object is missing or has that value. Whether it did.
bool plan_edit(const std::string& path, const std::string& pointer, const Json& value,
               const Client& api, NodeChange& change);
/// Adds the edits that store change.settings_after.
void plan_stored_settings(const Client& api, NodeChange& change);
/// Adds those that make kube-proxy, CoreDNS and the bridge network follow.
void plan_addon_edits(const Config& before, const Config& after, const Client& api,
                      NodeChange& change);

/// A field that somebody changed meanwhile is never overwritten: that is an Error, or while undoing
/// a warning.
void edit_objects(const NodeChange& change, Client& api, const Tell& tell);
/// Throws Error (exit usage) if a later change has replaced what this one stored. An API that does
/// not respond passes: a rollback may be what brings it back.
void refuse_if_overtaken(const NodeChange& change, const Client& api);
/// Waits for the first new pod of each changed addon. Throws Error if it crashes or has no image.
void await_addons(const NodeChange& change, const Client& api, const Clock& clock,
                  const Tell& tell);

}  // namespace kcluster
