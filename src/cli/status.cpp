#include <fmt/format.h>

#include <CLI/App.hpp>
#include <cstdio>
#include <map>
#include <utility>

#include "base/text.h"
#include "cli/dry_run_text.h"
#include "cli/local_runner.h"
#include "cli/machines/commands.h"
#include "cli/output.h"
#include "cli/session.h"
#include "cli/terminal.h"
#include "cli/watch.h"
#include "host/real_files.h"
#include "kubernetes/paths.h"
#include "node/reach.h"
#include "node/read_configuration.h"
#include "node/timer_unit.h"
#include "phases/monitor/notify.h"
#include "phases/monitor/round.h"
#include "phases/monitor/timer.h"
#include "phases/overview/metrics.h"
#include "phases/overview/report/cluster_status.h"
#include "phases/overview/status.h"
#include "status/cluster_status.h"
#include "status/verdict.h"

namespace kcluster {
namespace {

/// What a monitor tells apart; 1 to 3 are taken by what fails before a cluster is looked at.
struct HealthExit {
  ClusterHealth health;
  int code;
  const char* what;
  const char* remedy;
};
constexpr HealthExit kExits[] = {
    {ClusterHealth::unknown, 4, "the cluster's health is unknown",
     "run it again, or wait longer: kcluster status --timeout 1m"},
    {ClusterHealth::degraded, 5, "the cluster is degraded",
     "run kcluster doctor on the node concerned"},
    {ClusterHealth::down, 6, "the cluster is down", "run kcluster doctor on a control plane"},
};

void exit_by_health(const ClusterVerdict& verdict) {
  for (const auto& row : kExits)
    if (row.health == verdict.health)
      throw Error(std::string(row.what) + ": " + verdict.why.front(), row.remedy,
                  static_cast<Exit>(row.code));
}

/// Prints each part when it is known, and again when it has more to tell.
class Parts {
 public:
  void print(const std::vector<Result>& results) {
    for (const auto& result : results) {
      auto& shown = shown_[result.name];
      if (result.words.empty() || result.words == shown) continue;
      print_text(std::exchange(between_, "\n") + result.words);
      shown = result.words;
    }
    std::fflush(stdout);
  }

 private:
  std::map<std::string, std::string> shown_;
  const char* between_ = "";
};

struct StatusOptions {
  std::string kubeconfig, timeout = "10s";
  bool exit_code = false, watch = false, all = false;
  std::string textfile;
  bool install_timer = false, remove_timer = false;
  bool monitor = false, test_message = false;
  std::string monitor_settings;
};

/// Its own notes are no change of the node, so the runner is not told of them.
void monitor_once(const StatusOptions& options, LocalRunner& runner) {
  auto ports = runner.ports_for_tools();
  run_monitor_round(observe_status(monitor_kubeconfig(ports.files), parse_timeout(options.timeout), {}, ports),
                    ports);
}

void run_monitor(const Globals& globals, const StatusOptions& options) {
  LocalRunner runner(globals);
  auto& ports = runner.ports();
  const bool changes_timer = options.install_timer || options.remove_timer;
  if (runner.dry_run() && !changes_timer)
    throw Error("--dry-run is only for the timer's flags", "to see the findings: kcluster status",
                Exit::usage);
  if (!changes_timer && !options.test_message) return monitor_once(options, runner);
  if (options.remove_timer) {
    remove_monitor_timer(ports);
  } else {
    const auto& given = options.monitor_settings;
    const auto settings = given.empty() ? stored_monitor_settings(ports.files)
                                        : parse_monitor_settings(read_configuration(given, ports.files));
    if (auto real = runner.ports_for_tools(); options.test_message && !runner.dry_run())
      send_test_message(settings, real);
    if (options.install_timer) install_monitor_timer(settings, ports);
  }
  print_outcome(ports.report, would_change(runner), globals.output);
}

void add_monitor_flags(CLI::App& command, StatusOptions& options) {
  auto* monitor = command.add_flag(
      "--monitor", options.monitor,
      "do one round of the monitor: send the news, note sizes, defragment etcd if it is due; with "
      "the timer's flags: change the monitor's timer");
  monitor->excludes("--watch", "--exit-code", "--textfile", "--kubeconfig", "--all");
  command.add_flag("--test-message", options.test_message, "send a test message instead")
      ->needs(monitor)
      ->excludes("--remove-timer");
  command.add_option("--monitor-settings", options.monitor_settings, "for apply")
      ->needs(monitor, "--install-timer")
      ->group("");
}

void change_metrics_timer(const Globals& globals, const StatusOptions& options) {
  LocalRunner runner(globals);
  auto& ports = runner.ports();
  if (options.install_timer)
    install_metrics_timer(options.textfile.empty() ? kDefaultTextfile : absolute(options.textfile),
                          ports);
  else
    remove_timer(metrics_timer, ports.files, ports.system);
  print_outcome(ports.report, would_change(runner),
                globals.output == "prometheus" ? "text" : globals.output);
}

/// A cluster that is down is a value here, not a failure. The file goes past the runner, which
/// would keep a log for each minute's write.
void write_metrics(const Globals& globals, const StatusOptions& options) {
  LocalRunner runner(globals);
  auto& ports = runner.observed();
  RealFiles files(globals.rootfs);
  if (!options.textfile.empty()) output_path(options.textfile, metrics_output(), files);
  const auto status = report_status(options.kubeconfig, parse_timeout(options.timeout),
                                    NodeRows::summarized, {}, ports);
  const auto text = metrics_text(status, observe_upkeep(runner), ports.clock.now());
  if (options.textfile.empty() || runner.dry_run())
    print_text(text);
  else
    write_output(options.textfile, metrics_output(), text, files);
  if (options.exit_code) exit_by_health(judge(status, ports.clock.now()));
}

void add_metrics_flags(CLI::App& command, StatusOptions& options) {
  command.add_option(
      "--textfile", options.textfile,
      std::string("write -o prometheus to this file; the timer's default: ") + kDefaultTextfile);
  command.add_flag(
      "--install-timer", options.install_timer,
      "install a systemd timer that writes the metrics for node_exporter once a minute");
  command.add_flag("--remove-timer", options.remove_timer, "remove the timer")
      ->excludes("--install-timer");
  add_dry_run(command, "show what the timer's flags would change; change nothing");
}

void run_status(const Globals& globals, const StatusOptions& options) {
  const auto timeout = parse_timeout(options.timeout);
  const auto rows = options.all ? NodeRows::all : NodeRows::summarized;
  LocalRunner runner(globals);
  Ports& ports = runner.observed();
  const auto look = [&](const ShowSoon& soon) {
    return report_status(options.kubeconfig, timeout, rows, soon, ports);
  };
  if (options.watch)
    return watch_report([&] { return look({}), ports.report; }, globals.output, runner.stop());
  Parts parts;
  const auto show = [&](const ClusterStatus& status) {
    parts.print(cluster_status_results(status, ports.clock.now(), rows));
    print_text(fmt::format("waiting for {} (up to {})\n", join(status.pending, ", "), options.timeout), stderr);
  };
  const bool text = globals.output == "text";
  const auto status = look(text ? ShowSoon{show} : ShowSoon{});
  if (text)
    parts.print(ports.report.results);
  else
    print_results(ports.report, globals.output);
  std::fflush(stdout);
  if (options.exit_code) return exit_by_health(judge(status, ports.clock.now()));
  if (status.endpoint.empty()) throw Error("the cluster did not respond", "see the reasons above");
}

}  // namespace

void add_status(CLI::App& command, Session& session) {
  auto options = std::make_shared<StatusOptions>();
  add_kubeconfig(command, options->kubeconfig);
  command.add_option("--timeout", options->timeout,
                     "how long to wait for all answers (default 10s)");
  command.add_flag("--exit-code", options->exit_code,
                   "exit with 0 if healthy, 4 if not everything answered in time, 5 if degraded, 6 "
                   "if down (default: 1 if no API server answers, else 0)");
  command.add_flag("--all", options->all, "list every node, also if there are more than 50");
  command.add_flag("-w,--watch", options->watch, "keep the view up to date until Ctrl-C")
      ->excludes("--exit-code");
  add_metrics_flags(command, *options);
  add_monitor_flags(command, *options);
  const auto machines = add_machines_file(command, {"--watch", "--exit-code"});
  command
      .add_option("-o,--output", session.globals.output, "text (default), json, yaml or prometheus")
      ->check(CLI::IsMember({"text", "json", "yaml", "prometheus"}));
  runs(command, session, [&globals = session.globals, options, machines] {
    const bool metrics = globals.output == "prometheus";
    if (options->monitor) return run_monitor(globals, *options);
    if (options->install_timer || options->remove_timer)
      return change_metrics_timer(globals, *options);
    if (metrics ? options->watch || !machines->file.empty() : !options->textfile.empty())
      throw Error(
          "--textfile needs -o prometheus, which works neither with --watch nor with --file",
          "on each node: kcluster status -o prometheus --textfile FILE", Exit::usage);
    if (metrics) return write_metrics(globals, *options);
    if (!machines->file.empty())
      return status_of_machines(globals, *machines, options->watch,
                                options->exit_code ? exit_by_health : nullptr);
    run_status(globals, *options);
  });
}

}  // namespace kcluster
