#pragma once
#include <span>
#include <string>
#include <vector>

#include "base/event.h"
#include "config/join.h"
#include "config/settings.h"
#include "plan/preflight.h"

/// What `reconfigure` may change in a cluster's settings (config/settings.h).
namespace kcluster {

/// With all defaults filled in, so that equal settings are equal documents.
Json settings_of(const Config& config);
/// What the planners of init take, for that member of the cluster.
Config node_config(const Json& settings, const JoinConfiguration& member);

/// What the user asks for, applied in this order.
struct SettingsRequest {
  std::string file, file_name;  ///< each document of the file replaces the stored one
  std::vector<std::string> set, unset;
  std::vector<std::string> extra_sans;  ///< added to apiServer.certSANs
};

/// A file that omits the version, the endpoint or encryption at rest keeps them: other commands
/// manage those. Throws Error (exit usage) for invalid settings.
Json requested_settings(const Json& stored, const SettingsRequest& request,
                        const JoinConfiguration& member, const Tell& tell);

struct SettingChange {
  std::string key;
  Json from, to;  ///< null: not set
};
std::vector<SettingChange> setting_changes(const Json& before, const Json& after);

/// Gives `target` the value that `source` has for that key of flat_settings(), or lacks.
void copy_setting(const std::string& key, const Json& source, Json& target);

/// What the nodes are taken to have when a Machines file asks for `wanted`. That is what runs, but
/// for the changes made by hand that the file does not mention: nothing is to undo those.
Json settings_in_effect(const Json& stored, const Json& running, const Json& wanted);

/// Whether that flag of a component locates or identifies something that must not move.
bool is_fixed_flag(const std::string& component, const std::string& flag);

/// Throws Error (exit usage) with every change that a running cluster does not allow, its reason,
/// and what to do instead. `addresses`: of the cluster's nodes.
void refuse_fixed_settings(const Json& before, const Json& after,
                           std::span<const std::string> addresses);

/// Whether a node of that role has to act on the difference.
bool affects_node(const Json& before, const Json& after, NodeRole role);
bool affects_node(const SettingChange& change, NodeRole role);

}  // namespace kcluster
