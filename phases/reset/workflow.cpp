#include "phases/reset/workflow.h"

#include "base/warnings.h"
#include "node/read_configuration.h"
#include "node/user_phases/steps.h"
#include "observe/reset.h"

namespace kcluster {
namespace {

ResetConfiguration read_wishes(const ResetFlags& flags, const Ports& ports) {
  LoadedReset loaded;
  if (flags.config)
    loaded = load_reset(read_configuration(*flags.config, ports.files), *flags.config);
  tell_warnings(ports.tell, loaded.warnings);
  return merge_flags(std::move(loaded.config), flags);
}

}  // namespace

void reset_this_node(const ResetOptions& options, const std::string& phase, const Confirm& confirm,
                     Runner& runner) {
  const auto wanted = read_wishes(options.flags, runner.observed());
  const Selection selection{phase, wanted.skip_phases};
  check_names(selection, row_names<ResetPlan>(reset_table()));
  if (wanted.dry_run) runner.begin_dry_run();
  runner.lock_node();
  Ports& ports = runner.ports();
  const auto seen = observe_reset(ports.files, ports.system, ports.etcd);
  const auto plan = plan_reset(wanted, seen, options.choices);
  const auto steps = UserPhases({"reset"}, selection, runner).steps(reset_table(), plan, ports);
  // As in kubeadm, whose preflight asks: any other single phase does not.
  if (!wanted.force && !runner.dry_run() && selected(selection, "preflight"))
    confirm(plan.losses + "Are you sure you want to proceed?");
  runner.run(steps);
}

}  // namespace kcluster
