#pragma once
#include <optional>
#include <string>
#include <vector>

#include "phases/certs/choice.h"
#include "phases/certs/renew.h"

namespace kcluster {

struct RenewRequest {
  CertsChoice choice;
  std::vector<std::string> names;  ///< or "all"
  std::optional<unsigned> within_days;
  bool no_restart = false;
  Selection phases;
  bool shorten = false;
};

/// Renews this node's certificates, and restarts the components that use them.
void renew_node(const RenewRequest& request, Runner& runner);

/// Who reads the named certificates that this node can renew. Restarts are not enabled yet.
RestartPlan plan_restarts(const RenewalPlan& plan, const std::vector<std::string>& names,
                          Runner& runner);
/// Reports which of the components were restarted, and which still have to be.
void report_restarts(const RestartPlan& plan, std::vector<std::string> components,
                     const Selection& selection, Report& report);

}  // namespace kcluster
