#pragma once
#include <optional>
#include <string>

#include "cli/node.h"
#include "cli/session.h"
#include "kube/client.h"
#include "phases/reconfigure/journal.h"
#include "plan/reconfigure/change.h"

/// What the commands that make a NodeChange share.
namespace kcluster {

struct ChangeOptions {
  bool yes = false, dry_run = false;
  std::string timeout = "4m";
};
void add_change_options(CLI::App& command, ChangeOptions& options, Globals& globals);
/// Of --timeout. Throws Error (exit usage).
Duration change_limit(const ChangeOptions& options);

/// Holds the node and finishes this command's interrupted change; returns it, if there was one.
/// Throws Error (exit usage) while another command's change, or an upgrade, is unfinished.
std::optional<NodeChange> resume_change(const ChangeOptions& options, Node& node);

/// An empty change of this node. Needs no API server.
NodeChange new_change(const ChangeOptions& options, std::size_t control_planes, Node& node);
std::size_t count_control_planes(const Client& api);

/// Prints the report so far, and asks. False in a dry run.
bool confirm_change(const std::string& question, const ChangeOptions& options,
                    const Globals& globals, Node& node);

/// As one transaction, in turn with the other control planes.
void apply_change(const ChangeJournal& journal, Node& node);

void add_reconfigure_plan(CLI::App& command, Session& session);
void add_reconfigure_apply(CLI::App& command, Session& session);
void add_reconfigure_node(CLI::App& command, Session& session);
void add_reconfigure_adopt(CLI::App& command, Session& session);
void add_reconfigure_status(CLI::App& command, Session& session);
void add_reconfigure_rollback(CLI::App& command, Session& session);
void add_reconfigure_address(CLI::App& command, Session& session);
void add_reconfigure_endpoint(CLI::App& command, Session& session);
void add_rotate_ca(CLI::App& certs, Session& session);

}  // namespace kcluster
