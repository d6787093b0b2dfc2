#pragma once
#include <string>

#include "config/machines.h"
#include "kube/client.h"
#include "machines/executor/fleet.h"
#include "plan/machines/survey.h"

/// The stored configuration of an old cluster may be stale. For `apply`, what is in use counts.
namespace kcluster {

/// Corrects the survey's version and endpoint, which must be the stored ones, and warns of each
/// difference. Decides which machines keep their own way to the API, and whether the stored
/// settings must be replaced. The survey must have its nodes and kube-proxy's server.
void survey_what_is_in_use(const MachinesFile& file, const ClusterConfiguration& stored,
                           const Client& api, Fleet& fleet, Survey& survey);

/// Warns of control planes that lack today's label, or refuses if this run has to find them by it.
/// The survey must have its settings.
void check_control_plane_labels(const MachinesFile& file, const Fleet& fleet, const Survey& survey);

/// HOST:PORT; "" for an endpoint that is empty or invalid.
std::string with_port(const std::string& endpoint, unsigned default_port);
std::string stale_endpoint_words(const std::string& stored, const std::string& in_use);

}  // namespace kcluster
