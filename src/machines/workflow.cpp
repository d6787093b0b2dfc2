#include "machines/workflow.h"

#include <fmt/format.h>

#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "host/memory_files.h"
#include "kube/client.h"
#include "kube/kubeconfig.h"
#include "kube/merge_kubeconfig.h"
#include "kubernetes/paths.h"
#include "machines/apply.h"
#include "machines/remote.h"
#include "machines/survey.h"
#include "phases/images/bundle.h"
#include "phases/reach.h"
#include "plan/images.h"
#include "plan/machines/plan.h"
#include "plan/reconfigure/settings.h"
#include "ports/ports.h"
#include "report/columns.h"
#include "report/printable.h"
#include "report/reconfigure.h"

namespace kcluster {
namespace {

/// Where kubectl looks first.
Path user_kubeconfig(const ApplyRequest& options, const Ports& ports) {
  auto path = options.kubeconfig;
  if (path.empty()) path = split(ports.environment("KUBECONFIG").value_or(""), ':').front();
  if (path.empty()) path = ports.environment("HOME").value_or(".") + "/.kube/config";
  return ports.files.resolved(absolute(path));
}

std::vector<Result> plan_results(const Survey& survey, const ApplyPlan& plan) {
  Json list = Json::array();
  Rows rows{{"STEP", "MACHINE", "ACTION", "RESTARTS"}};
  for (std::size_t step = 1; const auto& stage : plan.stages) {
    for (const auto& lane : stage.lanes)
      for (const auto& action : lane) {
        list.push_back({{"step", step},
                        {"machine", action.machine},
                        {"action", action.summary},
                        {"restarts", action.restarts}});
        rows.push_back(
            {std::to_string(step), action.machine, action.summary, or_dash(action.restarts)});
      }
    ++step;
  }
  std::vector<SettingChange> settings;
  for (const auto& each : survey.settings)
    settings.push_back({string_in(each, "/key"), value_in(each, "/from"), value_in(each, "/to")});
  std::vector<Result> results{
      settings_result(settings),
      {"plan", list, list.empty() ? "no changes\n" : columns(rows)},
      {"unlisted", plan.unlisted,
       plan.unlisted.empty() ? ""
                             : "in the cluster, but not in the file: " + join(plan.unlisted, ", ") +
                                   "; --prune removes them\n"}};
  for (auto& result : results) result.words = printable(result.words);
  return results;
}

/// Takes only certificates and keys from the machine: a kubeconfig can name files and programs.
Result save_kubeconfig(const Path& path, Remote& leader, Files& files) {
  std::string text;
  leader.download(paths::admin_conf, [&](std::string_view piece) { text += piece; });
  const auto admin = parse_kubeconfig(one_mapping(text, paths::admin_conf).value_or(Json()),
                                      paths::admin_conf, MemoryFiles());
  const auto uid = string_in(
      Client(leader.api()).get("/api/v1/namespaces/kube-system").value_or(Json()), "/metadata/uid");
  const auto before = read_user_kubeconfig(path, files);
  auto merged = before;
  const auto context = merge_kubeconfig(merged, admin, uid);
  Result result{"kubeconfig", {{"file", path.string()}, {"context", context}}, ""};
  if (merged == before) return result;
  files.write(path, write_yaml(merged), {0600, Secrecy::secret});
  result.words =
      printable(fmt::format("the cluster is context {0} in {1}: kubectl --context {0} get nodes\n",
                            context, path.string()));
  return result;
}

struct Round {
  Survey survey;
  ApplyPlan plan = {};
  bool applied = false, complete = false;
};

/// Checks the machines, shows the plan and carries it out.
Round run_round(const ApplyRequest& request, const ApplyHooks& hooks, MachinesFile& file,
                Fleet& fleet, Ports& ports) {
  Round round{survey_machines(file, fleet)};
  round.survey.network = request.network;
  survey_cluster(file, request.choices, fleet, ports, round.survey);
  round.plan = plan_apply(file, round.survey, request.choices);
  for (const auto& skipped : fleet.failures())
    fleet.warn(skipped.name, "left out: " + skipped.what);
  ports.report.results = plan_results(round.survey, round.plan);
  round.applied = !round.plan.stages.empty() && hooks.approve("Apply this plan?");
  round.complete = !round.applied || apply_plan(file, round.survey, round.plan, fleet, ports);
  hooks.round_ended();
  return round;
}

/// The text has shown each round's plan before it ran; JSON gets both as one.
void add_round(Round& first, const Round& second, std::vector<Result>& results) {
  std::ranges::copy(second.plan.stages, std::back_inserter(first.plan.stages));
  first.applied |= second.applied;
  results = plan_results(first.survey, first.plan);
  if (first.applied)
    for (auto& result : results) result.words.clear();
}

}  // namespace

void check_local_files(const ApplyRequest& options, const MachinesFile& file, const Ports& ports) {
  batch_size(options.choices.batch, 1);
  read_user_kubeconfig(user_kubeconfig(options, ports), ports.files);
  if (!file.bundle.empty()) {
    const auto opened = open_bundle_file({file.bundle}, ports.files, {});
    const auto server = kubernetes_image(file.config.cluster, "kube-apiserver");
    if (std::ranges::none_of(opened.bundle.layout.images,
                             [&](const auto& image) { return image.name.ends_with(server); }))
      throw Error(file.bundle + " lacks " + server,
                  "create one: kcluster bundle create --kubernetes-version " + file.version(),
                  Exit::usage);
  }
}

void plan_and_apply(const ApplyRequest& request, const ApplyHooks& hooks, MachinesFile& file,
                    Fleet& fleet, Runner& runner) {
  auto& ports = runner.observed();  // a dry run ends at the prompt
  auto& results = ports.report.results;
  auto round = run_round(request, hooks, file, fleet, ports);
  std::optional<Result> kubeconfig;
  if (round.complete && !runner.dry_run())
    kubeconfig = save_kubeconfig(user_kubeconfig(request, ports), fleet.at(round.survey.leader),
                                 ports.files);
  if (round.complete && fleet.admit_latecomers())
    add_round(round, run_round(request, hooks, file, fleet, ports), results);
  results.push_back({"applied", round.applied, ""});
  if (kubeconfig) results.push_back(*kubeconfig);
}

}  // namespace kcluster
