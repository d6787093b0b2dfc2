// Whatever people have edited, a command changes only what it changes on an unedited cluster, or
// what its plan showed.
#include <algorithm>
#include <catch2/catch.hpp>
#include <cstdlib>

#include "base/attempt.h"
#include "base/json_in.h"
#include "kubernetes/paths.h"
#include "node/cluster_objects.h"
#include "node/stored_configuration.h"
#include "tests/unit/upgrade/random_edits.h"
#include "tests/unit/upgrade/rewriting_commands.h"

using namespace kcluster;

namespace {

using LaterEdits = RewritingCommand::LaterEdits;
using EditCluster = std::function<void(SimulatedCluster&)>;

/// The node's files, and those that the cluster stores for its nodes.
Documents cluster_documents(SimulatedCluster& cluster, const RewritingCommand& command) {
  auto all = node_documents(cluster.files);
  if (command.replaces_objects) return all;
  const Client api(cluster.api());
  for (const std::string name : {"kubeadm-config", "kubelet-config", "kube-proxy"}) {
    const auto map = api.get(system_config_map(name)).value();
    for (const auto& [key, text] : map.at("data").items())
      all[name + "/" + key] = document_of(key, text);
  }
  return all;
}

void edit_stored(SimulatedCluster& cluster, const std::function<void(Json&)>& change) {
  Client api(cluster.api());
  change_configuration(api, change);
}

void make_common_edits(SimulatedCluster& cluster) {
  for (const auto& edit : common_edits()) edit.make(cluster.files);
}

void make_all_edits(SimulatedCluster& cluster) {
  make_common_edits(cluster);
  edit_stored(cluster, [](Json& root) {
    for (const auto& setting : stale_settings()) setting.put_into(root);
  });
}

/// A restore that has failed keeps them aside until it is continued or undone.
void take_back_manifests(Files& files) {
  for (const auto& name : files.list(paths::aside).value_or(std::vector<std::string>()))
    files.move(Path(paths::aside) / name, Path(paths::manifests) / name);
}

struct CommandRun {
  BeforeAndAfter documents;
  Report report = {};
  std::vector<Event> warnings = {};
  std::string refusal = {};  ///< "": it succeeded
};

/// Edits a copy of the cluster, and runs the command there.
CommandRun run_after(const EditCluster& edit, const RewritingCommand& command,
                     const SimulatedCluster& parent) {
  SimulatedCluster cluster(&parent);
  edit(cluster);
  CommandRun run{{cluster_documents(cluster, command), {}}};
  const auto report = attempt([&] { return command.run_on(cluster); });
  run.report = report.value.value_or(Report());
  run.refusal = report.why;
  run.warnings = cluster.warnings;
  if (!report) take_back_manifests(cluster.files);
  run.documents.after = cluster_documents(cluster, command);
  return run;
}

bool is_at(const LeafChange& change, const std::string& document, const std::string& field) {
  return change.path.find(document) != std::string::npos &&
         (change.name + "/").find(field + "/") != std::string::npos;
}

bool is_setting(const LeafChange& change, const Json& setting) {
  auto key = "/" + string_in(setting, "/key");
  std::ranges::replace(key, '.', '/');
  return is_at(change, "kubeadm-config", key);
}

bool is_replaced_edit(const LeafChange& change, const Json& edit) {
  if (edit.at("kept") == true) return false;
  const std::string component = edit.at("component"), name = edit.at("name");
  if (name == "SAN")
    return is_at(change, component, "/" + string_in(edit, "/configured")) ||
           is_at(change, component, "/serial");
  return is_at(change, component, (edit.at("kind") == "flag" ? "/--" : "/") + name);
}

/// Whether the command names that very field, or its new value. The file's name is not enough.
bool is_shown(const LeafChange& change, const CommandRun& run) {
  for (const auto& result : run.report.results) {
    for (const auto& setting : result.name == "settings" ? result.value : Json())
      if (is_setting(change, setting)) return true;
    for (const auto& edit :
         result.name == "manualChanges" ? result.value : list_in(result.value, "/manualChanges"))
      if (is_replaced_edit(change, edit)) return true;
  }
  return change.is.is_string() && std::ranges::any_of(run.warnings, [&](const Event& warning) {
           return warning.subject == change.path &&
                  warning.text.find(" " + change.is.get<std::string>()) != std::string::npos;
         });
}

/// A command with an unedited cluster that is ready for it, and what it does there.
class CommandTrial {
 public:
  explicit CommandTrial(const RewritingCommand& command) : command_(command), ready_(&new_one()) {
    if (command.prepare) command.prepare(ready_);
    usual_ = run_after([](SimulatedCluster&) {}, command, ready_);
    REQUIRE_THAT(usual_.refusal, Catch::Equals(""));
    REQUIRE_FALSE(differences(usual_.documents).empty());
  }

  /// The command may refuse these edits, but must keep them even then. Returns whether it ran.
  bool check_keeps(const EditCluster& edit) const {
    return check_kept(run_after(edit, command_, ready_));
  }

  /// It also has to do its work.
  void check_works_after(const EditCluster& edit) const {
    const auto run = run_after(edit, command_, ready_);
    if (command_.later_edits == LaterEdits::no_obstacle) return check_worked(run);
    CHECK(check_kept(run) == (command_.later_edits != LaterEdits::refused));
  }

  void check_works_if_prepared_after(const EditCluster& edit) const {
    const auto edit_and_prepare = [&](SimulatedCluster& cluster) {
      edit(cluster);
      command_.prepare(cluster);
    };
    INFO("edited before its preparation");
    check_worked(run_after(edit_and_prepare, command_, new_one()));
  }

 private:
  static const SimulatedCluster& new_one() {
    static const SimulatedCluster cluster;
    return cluster;
  }

  bool check_kept(const CommandRun& run) const {
    auto extra = extra_changes(usual_.documents, run.documents, command_.substitutions);
    std::erase_if(extra, [&](const LeafChange& change) {
      const auto& own = command_.own_fields;
      return is_shown(change, run) || (!own.empty() && change.name.find(own) != std::string::npos);
    });
    INFO(run.refusal);
    CHECK_THAT(difference_lines(extra), Catch::Equals(""));
    return run.refusal.empty();
  }

  void check_worked(const CommandRun& run) const {
    CHECK_THAT(run.refusal, Catch::Equals(""));
    if (check_kept(run))
      CHECK_THAT(difference_lines(missing_changes(usual_.documents, run.documents)),
                 Catch::Equals(""));
  }

  const RewritingCommand& command_;
  SimulatedCluster ready_;
  CommandRun usual_;
};

}  // namespace

TEST_CASE("every command does its work on an edited control plane, and keeps the edits") {
  for (const auto& command : rewriting_commands()) {
    INFO(command.name);
    CommandTrial(command).check_works_after(make_all_edits);
  }
}

TEST_CASE("every command keeps older edits, and those drawn with the commit's seed", "[faults]") {
  const bool is_thorough = std::getenv("KCLUSTER_TEST_ALL") != nullptr;
  const unsigned rounds = is_thorough ? 20 : 1;
  RandomEditor editor(chosen_seed());
  const auto edit = [&](SimulatedCluster& cluster) {
    editor.log.clear();
    editor.edit_node(cluster.files, 8);
    if (editor.one_in(2)) edit_stored(cluster, [&](Json& root) { editor.make_stale(root); });
    UNSCOPED_INFO("KCLUSTER_SEED=" << chosen_seed() << ", after these edits:\n" << editor.log);
  };
  unsigned refused = 0;
  for (const auto& command : rewriting_commands()) {
    INFO(command.name);
    const CommandTrial trial(command);
    if (command.prepare && (is_thorough || command.later_edits != LaterEdits::no_obstacle))
      trial.check_works_if_prepared_after(make_common_edits);
    for (unsigned round = 0; round < rounds; ++round)
      if (!trial.check_keeps(edit)) ++refused;
  }
  CHECK(refused <= rounds * rewriting_commands().size() / 2);
}
