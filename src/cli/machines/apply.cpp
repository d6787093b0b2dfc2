#include <fmt/format.h>
#include <CLI/App.hpp>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "cli/machines/board.h"
#include "cli/machines/commands.h"
#include "cli/machines/driver.h"
#include "cli/node.h"
#include "cli/output.h"
#include "cli/reach.h"
#include "cli/reconfigure/change.h"
#include "cli/session.h"
#include "host/memory_files.h"
#include "kube/client.h"
#include "kube/kubeconfig.h"
#include "kube/merge_kubeconfig.h"
#include "kubernetes/paths.h"
#include "machines/apply.h"
#include "machines/remote.h"
#include "machines/survey.h"
#include "manifest/template.h"
#include "observe/membership.h"
#include "observe/settings.h"
#include "phases/images/bundle.h"
#include "phases/network/bridge.h"
#include "phases/network/read_manifests.h"
#include "phases/network/virtual_ip.h"
#include "phases/reconfigure/cluster.h"
#include "phases/reconfigure/table.h"
#include "plan/images.h"
#include "plan/machines/documents.h"
#include "plan/machines/plan.h"
#include "plan/reconfigure/settings.h"
#include "report/columns.h"
#include "report/reconfigure.h"
#include "workflow/ports.h"

namespace kcluster {
namespace {

struct ApplyOptions : ChangeOptions {
  ApplyChoices choices;
  std::string kubeconfig;
};

/// Where kubectl looks first.
Path user_kubeconfig(const ApplyOptions& options, const Ports& ports) {
  auto path = options.kubeconfig;
  if (path.empty()) path = split(ports.environment("KUBECONFIG").value_or(""), ':').front();
  if (path.empty()) path = ports.environment("HOME").value_or(".") + "/.kube/config";
  return ports.files.resolved(absolute(path));
}

void check_local_files(const ApplyOptions& options, Driver& driver) {
  const auto& ports = driver.node.ports();
  const auto& file = driver.file;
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

/// Checks the machines, shows the plan and carries it out.
struct Round {
  Round(const Globals& globals, const ApplyOptions& options, const PodNetwork& network,
        Driver& driver)
      : survey(survey_machines(driver.file, driver.fleet)) {
    auto& ports = driver.node.ports();
    auto& fleet = driver.fleet;
    survey.network = network;
    survey_cluster(driver.file, options.choices, fleet, ports, survey);
    plan = plan_apply(driver.file, survey, options.choices);
    for (const auto& skipped : fleet.failures())
      fleet.warn(skipped.name, "left out: " + skipped.what);
    ports.report.results = plan_results(survey, plan);
    applied =
        !plan.stages.empty() && confirm_change("Apply this plan?", options, globals, driver.node);
    complete = !applied || apply_plan(driver.file, survey, plan, fleet, ports);
    driver.board.close();
  }

  Survey survey;
  ApplyPlan plan;
  bool applied = false, complete = false;
};

/// The text has shown each round's plan before it ran; JSON gets both as one.
void add_round(Round& first, const Round& second, std::vector<Result>& results) {
  std::ranges::copy(second.plan.stages, std::back_inserter(first.plan.stages));
  first.applied |= second.applied;
  results = plan_results(first.survey, first.plan);
  if (first.applied)
    for (auto& result : results) result.words.clear();
}

void plan_and_apply(const Globals& globals, const ApplyOptions& options, const PodNetwork& network,
                    Driver& driver) {
  auto& ports = driver.node.ports();
  auto& results = ports.report.results;
  Round round(globals, options, network, driver);
  std::optional<Result> kubeconfig;
  if (round.complete && !options.dry_run)
    kubeconfig = save_kubeconfig(user_kubeconfig(options, ports),
                                 driver.fleet.at(round.survey.leader), ports.files);
  if (round.complete && driver.fleet.admit_latecomers())
    add_round(round, Round(globals, options, network, driver), results);
  results.push_back({"applied", round.applied, ""});
  if (kubeconfig) results.push_back(*kubeconfig);
}

void run_apply(const Globals& globals, const MachinesOptions& machines,
               const ApplyOptions& options) {
  Driver driver(globals, machines);
  check_local_files(options, driver);
  const auto network = read_pod_network(driver.file.pod_network, driver.node.ports());
  // a plan that is only shown, or that someone is asked about, must be complete
  if (options.yes && !options.dry_run) driver.fleet.connect();
  const auto work = [&] { plan_and_apply(globals, options, network, driver); };
  options.dry_run ? work() : driver.locked(work);
  Json failed = Json::array();
  for (const auto& each : driver.fleet.failures())
    failed.push_back({{"machine", each.name}, {"error", each.what}, {"remedy", each.remedy}});
  auto& report = driver.node.ports().report;
  report.results.push_back({"failed", failed, ""});
  print_results(report, globals.output);
  std::fflush(stdout);
  driver.fleet.require_no_failure();
}

void print_machines(const Globals& globals) {
  Node node(globals, Node::Effects::real);
  const auto member = observe_membership(node.ports().files);
  if (!member.control_plane)
    throw Error("this node is not a control plane", "run the command on one", Exit::usage);
  const auto api = own_client(node.ports());
  Json machines{{"podNetwork", bridge_wanted(api) ? "bridge" : "none"}};
  if (const auto address = shared_virtual_ip(api); !address.empty())
    machines["endpoint"]["virtualIP"] = address;
  if (const auto user = node.ports().environment("SUDO_USER")) machines["ssh"]["user"] = *user;
  fmt::print("{}",
             describe_cluster(machines, cluster_nodes(api), observe_settings(api, member), member));
}

}  // namespace

void add_apply(CLI::App& command, Session& session) {
  const auto machines = add_machines_file(command);
  command.get_option("--file")->required();
  const auto options = std::make_shared<ApplyOptions>();
  command.add_flag("-y,--yes", options->yes, "do not prompt");
  command.add_flag("--dry-run", options->dry_run,
                   "check the machines and show the plan; change nothing");
  command.add_flag("--prune", options->choices.prune,
                   "drain, remove and reset nodes that are not in the file");
  command.add_flag("--force", options->choices.force,
                   "let drains also evict pods without a controller");
  command.add_option("--batch", options->choices.batch,
                     "how many workers restart at once: a number or a share (default 10%)");
  command.add_option("--kubeconfig", options->kubeconfig,
                     "kubeconfig to add the cluster to; default: $KUBECONFIG, ~/.kube/config");
  add_output(command, session.globals);
  runs(command, session,
       [&session, machines, options] { run_apply(session.globals, *machines, *options); });
}

void add_print_machines(CLI::App& print, Session& session) {
  runs(*print.add_subcommand("machines-defaults", "print an example file for kcluster apply"),
       session, [] { fmt::print("{}", find_template("machines-defaults").text); });
  runs(*print.add_subcommand("machines", "print this cluster as a file for kcluster apply"),
       session, [&session] { print_machines(session.globals); });
}

}  // namespace kcluster
