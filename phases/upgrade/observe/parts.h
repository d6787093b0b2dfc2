#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "kube/client.h"
#include "plan/versions/seen.h"

/// The single looks behind observe_upgrade(). They throw as Client does.
namespace kcluster {

/// Out of an API server's metrics, the samples of apiserver_requested_deprecated_apis that are not
/// zero. Lines of any other shape are passed over.
std::vector<SeenDeprecatedUse> deprecated_in_metrics(std::string_view metrics);

/// APIs that the minor after the server's no longer serves, and through which objects that exist
/// were written: asked for by their group's preferred version, so that nothing deprecated is
/// requested.
std::vector<SeenDeprecatedUse> written_through_removed(const Client& api, unsigned server_minor);

/// For the types of volume that kubelets after that minor no longer mount. It lists nothing if there
/// are no such types.
SeenVolumeUsers users_of_removed_volumes(const Client& api, unsigned kubelet_minor);

/// All definitions of custom kinds with the versions they store.
std::vector<SeenDefinition> custom_definitions(const Client& api);

/// Budgets that let no pod go now, with the pods that they hold.
std::vector<SeenBudget> blocking_budgets(const Client& api);


}  // namespace kcluster
