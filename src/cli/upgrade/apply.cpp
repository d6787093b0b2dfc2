#include <CLI/App.hpp>

#include "base/error.h"
#include "base/text.h"
#include "cli/advance.h"
#include "cli/output.h"
#include "cli/tables.h"
#include "cli/upgrade/drain.h"
#include "kube/manifest_folder.h"
#include "kube/renamed_host.h"
#include "manifest/static_pod.h"
#include "phases/images/bundle.h"
#include "phases/kubelet.h"
#include "phases/preflight.h"
#include "phases/reconfigure/journal.h"
#include "plan/upgrade/removals.h"

namespace kcluster {
namespace {

struct Options : UpgradeOptions {
  UpgradeCommand which = UpgradeCommand::apply;
  bool yes = false;
  DrainWishes drain;
  std::string phase;  ///< "addon/coredns"; empty: all
};

/// Only the first control plane runs all checks, but every node has kubelet flags of its own.
void warn_of_kubelet_flags(const std::string& version, const Ports& ports) {
  const auto target = Version::parse(version);
  if (!target) return;
  for (const auto* path : {paths::kubelet_flags, paths::kubelet_defaults, paths::kubelet_sysconfig})
    for (const auto& found :
         refused_kubelet_flags(path, ports.files.read(path).value_or(""), *target))
      tell(ports.tell, {Event::Kind::warning, found.name,
                        found.what + "; before you upgrade the kubelet, " + found.remedy});
}

/// What `upgrade node` would do here.
NodeUpgrade node_upgrade(const UpgradeWishes& wanted, Node& node) {
  auto& files = node.observed().files;
  if (files.look(manifest_path("kube-apiserver"))) {
    const auto begun = chosen(wanted, node);
    warn_of_kubelet_flags(begun.spec.to, node.observed());
    const bool stands = begun.state == BegunUpgrade::State::finished;
    const bool due = !begun.row.empty() || begun.spec.from != begun.spec.to;
    return {begun.spec.to, true, !stands && due,
            [&wanted, &node] { upgrade_control_plane(wanted, false, node); }};
  }
  const auto worker = look_at_worker(wanted, node.observed());
  warn_of_kubelet_flags(worker.version, node.observed());
  const bool due = wanted.bundle || kubelet_config_is_due(worker.kubelet, files);
  return {worker.version, false, due,
          [worker, &wanted, &node] { upgrade_worker(worker, wanted, node); }};
}

void check_drain(const Options& options) {
  drain_limit(options.drain);
  if (options.drain.wanted && !options.phase.empty())
    throw Error("--drain cannot be used with a single phase", "remove --drain, or the phase",
                Exit::usage);
}

/// `phase NAME [CHILD] [VERSION]`: the version is told from a name by what it looks like.
void take_phase(std::vector<std::string> words, Options& options) {
  auto& version = options.flags.version;
  const bool versioned = options.which == UpgradeCommand::apply && words.size() > 1 && !version &&
                         Version::parse(words.back());
  if (versioned) {
    version = words.back();
    words.pop_back();
  }
  options.phase = join(words, "/");
}

void tell_lost_patches(const UpgradeWishes& wanted, const Ports& ports) {
  const auto left = read_upgrade(ports.files);
  if (left && left->state == BegunUpgrade::State::open) return;  // it goes on with its own
  const auto before = patches_before(ports.files);
  if (before.empty() || !wanted.apply.patches_directory.empty()) return;
  tell(ports.tell, {Event::Kind::warning, "patches",
                    "this node was created with the patches in " + before +
                        ", which this upgrade does not use: static pods keep their changes, the "
                        "kubelet's configuration does not; to apply them again: --patches " +
                        before});
}

bool has_copied_manifests(const Files& files) {
  const auto found = stray_manifests(files);
  return std::any_of(found.begin(), found.end(), [](const StrayManifest& each) {
    return each.kind == StrayManifest::Kind::copy;
  });
}

/// `upgrade apply` checks this with everything else, as its phase preflight. Only a copied manifest
/// or a renamed host is named at once: it may be why no API server responds.
void check_node(const Options& options, const UpgradeWishes& wanted, const Ports& ports) {
  const Selection selection{wanted.phase, wanted.apply.skip_phases};
  if (!selected(selection, "preflight")) return;
  const bool urgent =
      has_copied_manifests(ports.files) || renamed_host(ports.files, ports.system.facts().hostname);
  if (options.which != UpgradeCommand::node && !urgent) return;
  preflight({{}, wanted.apply.ignore_preflight_errors}, upgrade_node_checks(), look(ports),
            ports.tell);
}

void run_upgrade_apply(const Globals& globals, const Options& options) {
  check_drain(options);
  Node node(globals, Node::Effects::real);
  auto& here = node.observed();
  const auto config = read_upgrade_wishes(options, options.which, here);
  auto wanted = wishes_of(config, options.which, options.kubeconfig);
  wanted.phase = options.phase;
  wanted.bundle = options.bundle;
  wanted.reset_manual_changes = options.reset_manual_changes;
  check_wishes(wanted, here);
  tell_lost_patches(wanted, here);
  if (options.drain.wanted && wanted.bundle)  // nothing is evicted for a damaged one
    open_bundle_file(wanted.bundle, here.files, told_advance("bundle", here.tell, node.stop()));
  if (!wanted.apply.dry_run) node.hold();
  refuse_open_change(here.files);
  check_node(options, wanted, here);
  if (options.which == UpgradeCommand::apply)
    upgrade_control_plane(wanted, !options.yes && !wanted.apply.force_upgrade, node);
  else if (options.drain.wanted)
    upgrade_drained(options.drain, wanted, node_upgrade(wanted, node), node);
  else
    node_upgrade(wanted, node).run();
  print_outcome(node.ports().report, node.would_change(), globals.output);
}

void add_flags(CLI::App& command, Options& options) {
  add_upgrade_flags(command, options, options.which);
  if (options.which == UpgradeCommand::apply)
    command.add_flag("-y,--yes", options.yes, "do not prompt");
  else if (command.get_name() != "phase")
    add_drain_flags(command, options.drain);
}

void add(CLI::App& command, Session& session, UpgradeCommand which) {
  auto options = std::make_shared<Options>();
  options->which = which;
  const bool apply = which == UpgradeCommand::apply;
  add_table_command(
      command, session,
      {phase_list<UpgradePlan>(upgrade_table()), [options](CLI::App& c) { add_flags(c, *options); },
       [&session, options](const auto& words) {
         take_phase(words, *options);
         run_upgrade_apply(session.globals, *options);
       },
       apply ? "the phase, then its part, then the version" : "the phase, then its part",
       apply ? 3 : 2});
}

}  // namespace

void add_upgrade_apply(CLI::App& command, Session& session) {
  add(command, session, UpgradeCommand::apply);
}

void add_upgrade_node(CLI::App& command, Session& session) {
  add(command, session, UpgradeCommand::node);
}

}  // namespace kcluster
