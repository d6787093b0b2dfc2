#include <CLI/App.hpp>

#include "cli/etcd/seal_source.h"
#include "cli/etcd/snapshot.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "phases/restore/plan_members.h"

namespace kcluster {

void add_restore_plan(CLI::App& restore, Session& session) {
  auto options = std::make_shared<RestorePlanOptions>();
  auto* command = restore.add_subcommand(
      "plan", "multi-member restore: create the plan and show the commands for each node");
  command->fallthrough(false);
  command->add_option("file", options->backup.file, "backup archive or snapshot")->required();
  add_backup_choice(*command, options->backup);
  command->add_option("--destroyed", options->destroyed, "members that are lost for good")
      ->delimiter(',');
  command->add_option("--only", options->only,
                      "restore only this member; the others join it again");
  command
      ->add_option("--bump-revision", options->bump,
                   "added to etcd's revision so that watch caches notice the restore")
      ->check(CLI::NonNegativeNumber);
  command->add_option("--to", options->output, "file to write; default: restore.json");
  add_output(*command, session.globals);
  runs_workflow(*command, session, options, plan_member_restore);
}

}  // namespace kcluster
