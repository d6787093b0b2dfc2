#include "phases/reconfigure/transaction.h"

#include <algorithm>

#include "base/error.h"
#include "phases/reconfigure/draft.h"
#include "phases/reconfigure/table.h"
#include "phases/rest.h"
#include "workflow/steps.h"
#include "workflow/transact.h"

namespace kcluster {
namespace {

bool only_checks(const Step& step) { return step.name == "images" || step.name == "etcd"; }

void run_phases(ChangeJournal& journal, Ports& ports, const ChangeHooks& hooks) {
  recover(ports.files, ports.system);
  auto steps = due_steps(change_table(), journal.change, ports, {});
  if (!journal.phase.empty())
    steps.erase(steps.begin(), std::ranges::find(steps, journal.phase, &Step::name));
  // what did not work before the change will not be healthy after its rollback
  const bool hopeless = journal.change.undoing && journal.change.forward_only;
  for (const auto& step : steps) {
    if (!step.wanted || (hopeless && step.name != "swap")) continue;
    if (step.name == "etcd" || (step.name == "swap" && !journal.phase.empty())) hooks.take_turn();
    if (!only_checks(step)) {
      journal.phase = step.name;
      write_change(journal, ports.files);
    }
    run_steps({&step, 1}, ports.tell, hooks.stop());
    if (step.name == "health") hooks.release_turn();
  }
  ports.files.remove(kChangeEtcdNote);
  journal.finished = true;
  write_change(journal, ports.files);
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
  if (journal.phase != "cluster") back.change.objects.clear();
  return back;
}

void run_change(ChangeJournal journal, Ports& ports, const ChangeHooks& hooks) {
  const auto roll_back = [&] {
    if (journal.phase.empty() || journal.change.undoing) return;
    if (journal.change.forward_only)
      return tell(ports.tell, {Event::Kind::notice, journal.change.node,
                               "not rolled back; run the same command again to continue"});
    tell(ports.tell, {Event::Kind::notice, journal.change.node, "rolling back"});
    auto back = rollback_of(journal, ports.files);
    write_change(back, ports.files);
    run_phases(back, ports, hooks);
    tell(ports.tell, {Event::Kind::notice, journal.change.node, "rolled back: it runs as before"});
  };
  transact([&] { run_phases(journal, ports, hooks); }, hooks.rearm, roll_back);
}

}  // namespace kcluster
