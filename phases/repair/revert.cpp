#include "phases/repair/revert.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/attempt.h"
#include "base/text.h"
#include "diagnosis/suspects.h"
#include "host/rfc3339.h"
#include "kube/wrong_node.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "node/api.h"
#include "observe/tracked_files.h"
#include "observe/tracked_objects.h"
#include "phases/repair/compare.h"
#include "phases/repair/missing_objects.h"
#include "phases/repair/restart_readers.h"

namespace kcluster {
namespace {

std::vector<Ailment> root_causes(const Examination& seen) {
  auto found = find_ailments(seen);
  std::erase_if(found, [](const Ailment& each) {
    return !each.root() || each.weight != AilmentRow::Weight::cause;
  });
  return found;
}

/// The causes that were there before, and that this command does not deal with.
std::set<std::string> other_causes(const RevertOptions& options, const Examination& seen) {
  std::set<std::string> names;
  for (const auto& each : root_causes(seen)) names.insert(each.name);
  for (const auto* own : {kChangedFileCause, "manifest-missing", "addon-broken", "starting"})
    names.erase(own);
  if (options.missing_objects) names.erase("object-missing"), names.erase("admin-forbidden");
  // Where doctor has blamed no file, the user knows better.
  if (!options.targets.empty() &&
      std::ranges::count(root_causes(seen), kChangedFileCause, &Ailment::name) == 0)
    names.clear();
  return names;
}

Path copy_directory(Time now, const Files& files) {
  const auto name = replace_text(replace_text(rfc3339(now), ":", ""), "-", "");
  auto directory = Path(paths::reverted) / name;
  for (int number = 2; files.look(directory); ++number)
    directory = Path(paths::reverted) / fmt::format("{}-{}", name, number);
  return directory;
}

void revert_one(const Reversion& reversion, const Path& copies, Ports& ports) {
  const auto& [file, text] = reversion;
  const auto present = file.is_object() ? file.present : ports.files.read(file.path);
  if (present) {
    const auto copy = copies / Path(file.path).relative_path();
    ports.files.make_dir(copy.parent_path(), 0700);
    ports.files.write(copy, *present, {0600, Secrecy::secret});
    tell(ports.tell,
         {Event::Kind::notice, file.path, "its present version is kept as " + copy.string()});
  }
  if (file.is_object())
    own_client(ports).change(path_of_object(file.path),
                             [&](Json& live) { set_tracked_text(*reversion.text, live); });
  else if (!text)
    ports.files.remove(file.path);
  else
    ports.files.write(ports.files.resolved(file.path),
                      required(with_credentials(*text, present.value_or("")),
                               file.path + " has lost its credentials meanwhile"),
                      {file.mode, Secrecy::secret});
}

void refuse_loss_of_quorum(const std::vector<Reversion>& reversions, const Examination& seen) {
  const auto& health = seen.etcd.health;
  if (!health || health->members.size() < 2 || health->quorum().margin() != 0 ||
      std::ranges::none_of(reversions, [](auto& each) { return each.file.reader == "etcd"; }) ||
      std::ranges::none_of(health->members, [&](const MemberHealth& each) {
        return each.member.name == seen.etcd.own_name && quorum_fault(each, "").empty();
      }))
    return;
  throw Error("this node's etcd is healthy, and its restart would cost etcd its quorum",
              "repair the other members first: `kcluster etcd status`", Exit::preflight);
}

bool has_named_edit(const Examination& seen) {
  const auto suspects = find_suspects(seen);
  return !suspects.empty() && suspects.front().differences.front().is_named();
}

/// They may fail for reasons that no file of this node has a part in.
void forget_pods_of_other_nodes(Examination& seen) {
  std::erase_if(seen.api.pods, [&](auto& each) { return each.node != seen.node; });
  std::erase_if(seen.api.workloads.pods_without_sandbox,
                [&](auto& each) { return each.place != seen.node; });
}

void await_health(const std::set<std::string>& others, Millis timeout, Ports& ports) {
  constexpr Seconds kRestarted{20};  // until then, errors may be from before
  const auto began = ports.clock.now();
  std::vector<Ailment> left;
  bool has_further_edit = false;
  const auto waited = attempt([&] {
    ports.clock.await("the node to become healthy", timeout, [&]() -> std::optional<std::string> {
      auto seen = examine_and_compare(ports, Render::never);
      forget_pods_of_other_nodes(seen);
      left = root_causes(seen);
      has_further_edit = seen.now - began > kRestarted && has_named_edit(seen);
      if (has_further_edit) return std::nullopt;
      const auto due =
          std::ranges::find_if(left, [&](auto& each) { return !others.contains(each.name); });
      if (due != left.end()) return due->proof.subject + ": " + due->proof.what;
      return seen.late.empty() ? std::nullopt : std::optional(seen.late.front().why);
    });
  });
  if (has_further_edit)
    throw Error(fmt::format("the revert is done, but another edit is at fault too: {}: {}",
                            left.front().proof.subject, left.front().proof.what),
                left.front().proof.remedy);
  if (!waited)
    throw Error("the revert is done, but the node is not healthy: " + waited.why,
                "`kcluster doctor` shows what is wrong now");
  std::vector<std::string> names;
  for (const auto& each : left) names.push_back(each.name);
  ports.report.results.push_back(
      {"otherCauses", names,
       left.empty()
           ? "that has helped: no problems are left on this node\n"
           : "that has helped, but `kcluster doctor` still finds: " + join(names, ", ") + "\n"});
}

Result missing_objects_result(const std::vector<std::string>& titles) {
  Result result{"recreated", titles, ""};
  for (const auto& title : titles) result.words += "missing: " + title + "\n";
  return result;
}

struct RevertPlan {
  const std::vector<Reversion>& reversions;
  const Restarts& restarts;
  bool recreates_objects = false;
};

void carry_out(const RevertPlan& plan, const RevertOptions& options, const Examination& seen,
               Runner& runner) {
  auto& ports = runner.ports();
  const auto copies = copy_directory(seen.now, ports.files);
  const auto access = restart_access(runner);
  const auto serving = serving_pods(plan.restarts, access, ports);
  // The lock comes before the write, since the kubelet restarts a pod whose manifest changes.
  const bool locks = std::ranges::any_of(serving, is_needed_for_api);
  const bool reverts = !plan.reversions.empty();
  const auto write = [&] {
    for (const auto& each : plan.reversions) revert_one(each, copies, ports);
  };
  const Step steps[] = {
      {"objects", "recreate the missing objects", [&] { recreate_missing_objects(access, ports); },
       plan.recreates_objects},
      {"write", "keep a copy, and write the earlier version", write, reverts, false, locks},
      {"restart", "restart what reads it",
       [&] { restart_readers(plan.restarts, seen, serving, options.timeout, access, ports); },
       reverts, false, locks},
      {"health", "check whether that has helped",
       [&] { await_health(other_causes(options, seen), options.timeout, ports); }, true, true,
       locks}};
  runner.run(steps, {.show_skipped = false});
}

}  // namespace

void revert_changes(const RevertOptions& options, const std::function<void(const Result&)>& show,
                    Runner& runner) {
  auto& observed = runner.observed();
  if (options.missing_objects) refuse_on_worker(observed.files);
  // Until the node has run with them, the record must keep the versions to go back to.
  runner.leave_healthy_record();
  runner.lock_node();
  runner.require_finished();
  const auto seen = examine_and_compare(observed, Render::always);
  if (seen.role == Examination::Role::none)
    throw Error("this machine is no node of a cluster, or you are not root",
                "run the command as root on the node that kcluster doctor has named", Exit::usage);
  const auto missing = options.missing_objects ? find_missing_objects(observed) : MissingObjects();
  const auto reversions = options.missing_objects && options.targets.empty()
                              ? std::vector<Reversion>()
                              : plan_reversions(options.targets, seen, observed.files);
  refuse_loss_of_quorum(reversions, seen);
  show(reversions_result(reversions));
  show(missing_objects_result(missing.titles));
  const auto restarts = plan_restarts(reversions, seen);
  for (const auto& each : restarts_results(restarts, missing.restarts)) show(each);
  if (reversions.empty() && missing.titles.empty())
    return observed.report.results.push_back({"unchanged", true, "there is nothing to revert\n"});
  if (runner.dry_run()) return;
  carry_out({reversions, restarts, !missing.titles.empty()}, options, seen, runner);
}

}  // namespace kcluster
