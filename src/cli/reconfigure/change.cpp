#include "cli/reconfigure/change.h"

#include <fmt/format.h>
#include <CLI/App.hpp>
#include <algorithm>

#include "cli/confirm.h"
#include "cli/control_plane_turn.h"
#include "cli/output.h"
#include "cli/tables.h"
#include "config/duration.h"
#include "kube/manifest_folder.h"
#include "kube/renamed_host.h"
#include "observe/membership.h"
#include "phases/cluster_turn.h"
#include "phases/etcd/archive.h"
#include "phases/reconfigure/cluster.h"
#include "phases/reconfigure/table.h"
#include "phases/reconfigure/transaction.h"
#include "phases/upgrade/notes.h"
#include "plan/preflight.h"

namespace kcluster {
namespace {

constexpr Command kCommands[] = {
    {"plan", "show what new settings would change and restart", add_reconfigure_plan},
    {"apply", "change the cluster's settings, on this control plane first; rolled back if it fails",
     add_reconfigure_apply},
    {"node", "apply the cluster's changed settings to this node", add_reconfigure_node},
    {"rollback", "roll back the last change of this node, finished or not",
     add_reconfigure_rollback},
    {"status", "show this node's last change, and the nodes that are behind",
     add_reconfigure_status},
    {"adopt", "store manual changes of this control plane in the cluster's configuration",
     add_reconfigure_adopt},
    {"address", "bring this node back after its IP address or host name changed",
     add_reconfigure_address},
    {"endpoint", "set the control-plane endpoint", add_reconfigure_endpoint},
};

// Seconds to finish requests in. An API server that is alone has nowhere to send its clients.
constexpr unsigned kGraceAlone = 2, kGraceTogether = 20;
// Its own API server may be what is broken, so a repair does not wait long for a turn.
constexpr Seconds kBriefly{2};

void refuse_open_upgrade(const Files& files) {
  const auto upgrade = read_upgrade(files);
  if (upgrade && (upgrade->state == BegunUpgrade::State::open ||
                  upgrade->state == BegunUpgrade::State::going_back))
    throw Error("an upgrade of this node is unfinished",
                "finish it first; see `kcluster upgrade status`", Exit::usage);
}

}  // namespace

Duration change_limit(const ChangeOptions& options) {
  const auto limit = parse_duration(options.timeout);
  if (limit && *limit >= Seconds(1)) return *limit;
  throw Error("invalid duration \"" + options.timeout + "\" in --timeout", "use one such as 4m",
              Exit::usage);
}

void add_change_options(CLI::App& command, ChangeOptions& options, Globals& globals) {
  command.add_flag("-y,--yes", options.yes, "do not prompt");
  command.add_flag("--dry-run", options.dry_run, "show what would be done; change nothing");
  command.add_option("--timeout", options.timeout,
                     "how long components may take to become healthy (default 4m)");
  command.footer(phase_list<NodeChange>(change_table()));
  add_output(command, globals);
}

std::optional<NodeChange> resume_change(const ChangeOptions& options, Node& node) {
  auto& ports = node.ports();
  const auto limit = change_limit(options);
  if (!options.dry_run) node.hold();
  refuse_open_upgrade(ports.files);
  auto journal = read_change(ports.files);
  if (!journal || journal->finished) return std::nullopt;
  if (options.dry_run || journal->change.command != node.command()) refuse_open_change(ports.files);
  tell(ports.tell, {Event::Kind::notice, journal->change.node,
                    journal->change.undoing ? "finishing the interrupted rollback"
                                            : "continuing the interrupted change"});
  journal->change.limit = limit;
  apply_change(*journal, node);
  return journal->change.undoing ? std::nullopt : std::optional(journal->change);
}

NodeChange new_change(const ChangeOptions& options, std::size_t control_planes, Node& node) {
  const auto& ports = node.ports();
  for (const auto& stray : stray_manifests(ports.files))
    if (stray.kind == StrayManifest::Kind::copy)
      throw Error(stray.what(), stray.remedy(), Exit::preflight);
  const auto member = observe_membership(ports.files);
  NodeChange change{node.command(), time_stamp(ports.clock.now()), member.node.name,
                    member.control_plane.has_value(), change_limit(options)};
  change.restarts = {{},
                     kChangeFolder / "aside",
                     member.node.cri_socket,
                     ports.system.facts().program,
                     control_planes > 1 ? kGraceTogether : kGraceAlone};
  return change;
}

std::size_t count_control_planes(const Client& api) {
  return static_cast<std::size_t>(
      std::ranges::count(cluster_nodes(api), NodeRole::control_plane, role_of));
}

bool confirm_change(const std::string& question, const ChangeOptions& options,
                    const Globals& globals, Node& node) {
  auto& report = node.ports().report;
  if (options.dry_run) return false;
  if (globals.output == "text") {
    print_results(report, globals.output);
    for (auto& result : report.results) result.words.clear();
    fmt::print("\n");
    std::fflush(stdout);
  } else if (!options.yes) {
    throw Error("-o " + globals.output + " leaves no room for a prompt", "add --yes or --dry-run",
                Exit::usage);
  }
  if (!options.yes) confirm(question, "--yes", node.stop());
  return true;
}

void apply_change(const ChangeJournal& journal, Node& node) {
  const auto& change = journal.change;
  const auto& ports = node.ports();
  // a kubelet that restarts under another name would start every static pod a second time
  const auto renamed = renamed_host(ports.files, ports.system.facts().hostname);
  if (renamed && journal.phase.empty() && !change.writes(paths::kubelet_flags))
    throw Error(renamed->what(), renamed->remedy(), Exit::preflight);

  ChangeHooks hooks{[&] { return node.stop(); }, [&] { node.rearm(); }};
  std::unique_ptr<ClusterTurn> turn;
  if (!change.restarts.pods.empty() && !change.forward_only) {
    turn = change.undoing || !journal.phase.empty() ? control_plane_turn(node, kBriefly)
                                                    : control_plane_turn(node);
    hooks.take_turn = [&] { turn->take(); };
    hooks.release_turn = [&] { turn->release(); };
  }
  run_change(journal, node.ports(), hooks);
}

void add_reconfigure(CLI::App& command, Session& session) {
  command.require_subcommand(1);
  for (const auto& row : kCommands)
    row.add(*command.add_subcommand(row.name, row.summary), session);
}

}  // namespace kcluster
