#include "node/user_phases/steps.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/text.h"
#include "kube/kubelet_access.h"
#include "kubernetes/paths.h"
#include "manifest/static_pod.h"
#include "node/user_phases/declared.h"

namespace kcluster {
namespace {

/// Has a file for each phase with an `undo`, once it has begun: "TRANSACTION\nCOMMAND".
Path begun_phases() { return Path(paths::state) / "user-phases"; }

PhaseFacts with_own_node(PhaseFacts facts, const Files& files) {
  if (facts.node.empty())
    facts.node = attempt([&] { return kubelet_access(files).node; }).value.value_or("");
  if (facts.role.empty() && !facts.node.empty() && facts.command != "node remove")
    facts.role = files.look(manifest_path("kube-apiserver")) ? "control-plane" : "worker";
  return facts;
}

/// The first and the last row that the anchor stands for; nullopt if the table has none.
std::optional<std::pair<std::ptrdiff_t, std::ptrdiff_t>> rows_of(const std::string& anchor,
                                                                 const std::vector<RowName>& rows) {
  const auto is_named = [&](const RowName& row) { return names_phase(anchor, row.path); };
  const auto first = std::ranges::find_if(rows, is_named);
  if (first == rows.end()) return std::nullopt;
  return std::pair(first - rows.begin(),
                   std::find_if_not(first, rows.end(), is_named) - rows.begin() - 1);
}

/// It follows a phase that does not apply to this node, but not one that the user has skipped.
bool applies(const std::string& anchor, const std::vector<Step>& due) {
  const auto is_named = [&](const Step& step) { return names_phase(anchor, step.name); };
  return std::ranges::none_of(due, is_named) ||
         std::ranges::any_of(due, [&](const Step& step) { return is_named(step) && step.wanted; });
}

/// Nothing after it may start early, and a cluster lock that is held around it stays held.
void insert_step(Step step, std::vector<Step>::iterator place, std::vector<Step>& steps) {
  const auto before =
      std::find_if(std::make_reverse_iterator(place), steps.rend(), std::mem_fn(&Step::wanted));
  const auto after = std::find_if(place, steps.end(), std::mem_fn(&Step::wanted));
  step.needs_cluster_lock = before != steps.rend() && before->needs_cluster_lock &&
                            after != steps.end() && after->needs_cluster_lock;
  if (step.wanted) std::for_each(place, steps.end(), [](Step& later) { later.needs.clear(); });
  steps.insert(place, std::move(step));
}

}  // namespace

UserPhases::UserPhases(PhaseFacts facts, Selection selection, Runner& runner,
                       std::string transaction)
    : facts_(std::move(facts)),
      selection_(std::move(selection)),
      runner_(runner),
      transaction_(std::move(transaction)) {
  // Skipping the whole group is the way past a broken declaration.
  if (std::ranges::count(selection_.skip, kUserPhases) > 0) return;
  runner.check_user_phases();
  phases_ = declared_phases(facts_.command, runner.observed().files);
  std::erase_if(phases_,
                [](const auto& each) { return each.place == UserPhase::Place::preflight; });
  if (!phases_.empty()) facts_ = with_own_node(facts_, runner.observed().files);
  auto names = selection_.skip;
  names.push_back(selection_.only);
  for (const auto& name : names)
    if (name.substr(0, name.find('/')) == kUserPhases)
      check_names({name, {}}, user_phase_rows(phases_));
}

/// No journal records it, so a resumed command comes by it again.
Step UserPhases::step_of(const UserPhase& phase) const {
  const auto run = [phase, facts = facts_, transaction = transaction_, &runner = runner_] {
    auto& ports = runner.ports();
    if (runner.dry_run()) return void(ports.system.run(phase.run));  // which only notes it
    runner.record_phase(user_phase_path(phase));
    if (!phase.undo.empty() && !transaction.empty())
      ports.files.write(begun_phases() / phase.name, transaction + "\n" + facts.command, {0600});
    run_user_program(phase, ProgramAction::run, facts, ports);
  };
  return {.name = user_phase_path(phase),
          .summary = phase.summary.empty() ? "run " + phase.name : phase.summary,
          .run = run,
          .read_only = true};
}

std::vector<Step> UserPhases::among(std::vector<Step> due, const std::vector<RowName>& rows) const {
  const auto row_of = [&](const Step& step) {
    return std::ranges::find(rows, step.name, &RowName::path) - rows.begin();
  };
  // Those after a phase come before those that precede the next one.
  auto phases = phases_;
  std::ranges::stable_partition(
      phases, [](const UserPhase& each) { return each.place == UserPhase::Place::after; });
  std::vector<std::pair<std::ptrdiff_t, Step>> added;  // with the row that follows it
  for (const auto& phase : phases) {
    const auto anchor = rows_of(phase.anchor, rows);
    if (!selected(selection_, user_phase_path(phase)) || (!anchor && selection_.only.empty()))
      continue;
    const auto [first, last] = anchor.value_or(std::pair(0, 0));
    added.emplace_back(phase.place == UserPhase::Place::before ? first : last + 1, step_of(phase));
    added.back().second.wanted = applies(phase.anchor, due);
  }
  std::ranges::stable_sort(added, {}, [](const auto& each) { return each.first; });
  for (auto& each : added) {
    const auto follows = [&](const Step& step) {
      return row_of(step) >= each.first && row_of(step) < std::ssize(rows);
    };
    insert_step(std::move(each.second), std::ranges::find_if(due, follows), due);
  }
  return due;
}

std::vector<Step> user_undo_steps(const std::string& transaction, PhaseFacts facts,
                                  Runner& runner) {
  auto& ports = runner.ports();
  std::vector<std::string> begun;
  for (const auto& name : ports.files.list(begun_phases()).value_or(std::vector<std::string>{}))
    if (const auto note = split(ports.files.read(begun_phases() / name).value_or(""), '\n');
        note.size() == 2 && note.front() == transaction) {
      begun.push_back(name);
      facts.command = note.back();
    }
  if (begun.empty()) return {};
  facts = with_own_node(facts, ports.files);
  // The declarations are only read in its turn, so that a broken one holds up no rollback.
  const auto undo = [begun, facts, &ports] {
    auto phases = declared_phases(facts.command, ports.files);
    std::ranges::reverse(phases);
    for (const auto& phase : phases) {
      if (phase.undo.empty() || std::ranges::count(begun, phase.name) == 0) continue;
      run_user_program(phase, ProgramAction::undo, facts, ports);
      ports.files.remove(begun_phases() / phase.name);
    }
  };
  return {{.name = std::string(kUserPhases),
           .summary = "undo " + join(begun, ", "),
           .run = undo,
           .read_only = true}};
}

Checked invalid_user_phases(const std::string& why) {
  return {"UserPhases",
          "your phases and checks are valid",
          {{Finding::Weight::error, "UserPhases", "", why,
            std::string("correct the files in ") + kUserPhasesDirectory}}};
}

std::vector<Checked> run_user_checks(PhaseFacts facts, const ReadPorts& look) {
  const auto declared = attempt([&] { return declared_phases(facts.command, look.files); });
  if (!declared) return {invalid_user_phases(declared.why)};
  std::vector<Checked> all;
  for (const auto& check : *declared) {
    if (check.place != UserPhase::Place::preflight) continue;
    auto& checked = all.emplace_back(Checked{check.name, check.summary, {}});
    if (const auto why =
            run_user_check(check, with_own_node(facts, look.files), look.system, look.clock);
        !why.empty())
      checked.findings.push_back({Finding::Weight::error, check.name, "", "it " + why,
                                  "fix that; the check is declared in " + check.source});
  }
  return all;
}

}  // namespace kcluster
