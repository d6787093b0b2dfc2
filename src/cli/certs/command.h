#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/local_runner.h"
#include "config/types.h"
#include "phases/certs/renew_node.h"
#include "workflow/steps.h"

namespace kcluster {

void add_certs_choice(CLI::App& command, CertsChoice& choice);

/// What `kcluster certs renew` was told.
struct RenewOptions : RenewRequest {
  bool install_timer = false, remove_timer = false;
  std::string schedule = "daily";
};
void add_certs_renew(CLI::App& certs, Session& session);
void add_certs_recover(CLI::App& certs, Session& session);
void add_approve_serving(CLI::App& certs, Session& session);
void add_generate_csr(CLI::App& certs, Session& session);

/// The restarts that a dry run left out, one on each line.
std::string would_restart(const Report& report, const Selection& selection);

}  // namespace kcluster
