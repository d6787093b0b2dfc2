#pragma once
#include <span>
#include <string>
#include <vector>

#include "phases/certs/certificate_users.h"
#include "phases/certs/renew_certs.h"
#include "workflow/phase.h"

namespace kcluster {

struct RenewPlan {
  RenewalPlan certificates;
  std::vector<std::string> names;  ///< of those to renew
  RestartPlan restarts;
};

/// All that `certs renew` does, in order.
std::span<const Phase<RenewPlan>> renew_table();

/// Renews the plan's certificates and reports them.
void renew_planned(const RenewPlan& plan, Ports& ports);
/// Adds the outcomes to the result "certificates".
void report_renewals(const std::vector<Renewal>& all, const RenewalPlan& plan, Report& report);

}  // namespace kcluster
