#pragma once
#include <memory>

#include "cli/confirm.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "phases/reconfigure/workflow.h"

namespace kcluster {

/// The flags of every command that makes a NodeChange.
void add_change_options(CLI::App& command, ChangeOptions& options, Globals& globals);

/// Lets the command run that workflow with its options, and print the results.
template <class Options, class Workflow>
void runs_change(CLI::App& command, Session& session, std::shared_ptr<Options> options,
                 Workflow workflow) {
  runs_workflow(command, session, options, [&session, workflow](auto& chosen, Runner& runner) {
    workflow(chosen, plan_approval(chosen.yes, session.globals, runner), runner);
  });
}

void add_reconfigure_endpoint(CLI::App& command, Session& session);
void add_rotate_ca(CLI::App& certs, Session& session);

}  // namespace kcluster
