#include "phases/reconfigure/transaction.h"

#include <algorithm>

#include "base/error.h"
#include "node/etcd/identity.h"
#include "node/rest.h"
#include "node/user_phases/steps.h"
#include "phases/reconfigure/draft.h"
#include "phases/reconfigure/drain.h"
#include "phases/reconfigure/table.h"

namespace kcluster {
namespace {

// This node's API server may be what is broken, so a repair does not wait long for the cluster
// lock.
constexpr Seconds kRepairApiTimeout{2};

/// Returns whether the node is as it was before.
bool roll_back(const ChangeJournal& journal, Runner& runner) {
  auto& ports = runner.ports();
  const auto notify = [&](const char* text) {
    tell(ports.tell, {Event::Kind::notice, journal.change.node, text});
  };
  if (journal.change.undoing) return false;
  if (journal.phase.empty()) {
    if (journal.change.drain) abandon_drain(journal.change, ports);
    runner.run(user_undo_steps(journal.change.id, {}, runner));
    return false;
  }
  if (journal.change.forward_only) {
    notify("not rolled back; run the same command again to continue");
    return false;
  }
  notify("rolling back");
  const auto reverse = rollback_of(journal, ports.files);
  write_change(reverse, ports.files);
  run_change(reverse, runner);
  if (reverse.change.drain) abandon_drain(reverse.change, ports);
  notify("rolled back: it runs as before");
  return true;
}

std::vector<Step> steps_left(const ChangeJournal& journal, Runner& runner) {
  const auto& change = journal.change;
  auto steps = due_steps(change_table(), change, runner.ports(), {});
  if (!change.undoing && change.command.starts_with("kcluster reconfigure ")) {
    const PhaseFacts facts{change.command.substr(change.command.find(' ') + 1), change.node};
    steps = UserPhases(facts, {}, runner, change.id).among(steps, row_names(change_table()));
  }
  if (!journal.phase.empty())
    steps.erase(steps.begin(), std::ranges::find(steps, journal.phase, &Step::name));
  if (change.undoing)
    std::ranges::move(user_undo_steps(change.id, {}, runner), std::back_inserter(steps));
  return steps;
}

/// A chmod since the change is not part of what its rollback undoes.
void keep_later_mode(FileEdit& undo, const Files& files) {
  const auto now = file_state(files, undo.path);
  if (now == undo.before && now.mode != undo.before.mode) undo.after.mode = now.mode;
}

}  // namespace

ChangeJournal rollback_of(const ChangeJournal& journal, const Files& files) {
  if (journal.change.undoing) return journal;
  for (const auto& file : journal.change.files)
    if (journal.finished && file_state(files, file.path) != file.after)
      throw Error(file.path + " was changed after `" + journal.change.command +
                      "`; a rollback would lose that",
                  "set the previous values instead: kcluster reconfigure apply", Exit::usage);
  ChangeJournal back{reversed(journal.change), journal.finished ? "" : "swap"};
  for (auto& file : back.change.files) keep_later_mode(file, files);
  const bool was_uncordoned = journal.phase == "uncordon" || journal.phase == "cluster";
  if (!journal.finished && was_uncordoned && journal.change.drain) back.phase = "drain";
  if (journal.phase != "cluster") back.change.objects.clear();
  return back;
}

void run_change(ChangeJournal journal, Runner& runner) {
  auto& ports = runner.ports();
  recover(ports.files, ports.system);
  const auto steps = steps_left(journal, runner);
  const auto record = [&](const std::string& phase) {
    journal.phase = phase;
    write_change(journal, ports.files);
  };
  const auto finish = [&] {
    ports.files.remove(etcd_notes::change);
    journal.finished = true;
    write_change(journal, ports.files);
  };
  RunOptions options{.show_skipped = false};
  if (journal.change.undoing || !journal.phase.empty()) options.api_timeout = kRepairApiTimeout;
  runner.run_transaction(steps, {.record = record,
                                 .commit = finish,
                                 .roll_back = [&] { return roll_back(journal, runner); },
                                 .options = options});
}

}  // namespace kcluster
