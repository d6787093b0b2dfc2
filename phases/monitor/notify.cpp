#include "phases/monitor/notify.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/host_port.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kube/client.h"
#include "kube/objects.h"
#include "kube/renamed_host.h"
#include "kubernetes/names.h"
#include "kubernetes/paths.h"
#include "kubernetes/ports.h"
#include "node/cluster_objects.h"
#include "phases/monitor/message.h"
#include "phases/monitor/worker_report.h"
#include "status/findings/all.h"
#include "status/verdict.h"
#include "workflow/node_lock.h"

namespace kcluster {
namespace {

constexpr const char* kLedgerMap = "kcluster-monitor";

/// What a control plane needs while the cluster cannot keep the ledger.
struct OutageNote {
  Ledger ledger;                     ///< has at most the outage itself
  std::vector<std::string> earlier;  ///< the addresses of the control planes that send first

  static Path file() { return Path(paths::monitor) / "outage.json"; }

  explicit OutageNote(const Files& files) {
    const auto fields = parse_json(files.read(file()).value_or(""));
    ledger = ledger_in(value_in(fields, "/ledger"));
    for (const auto& each : list_in(fields, "/earlier")) earlier.push_back(string_in(each, ""));
  }

  /// A full disk must not keep the message back.
  void save(Files& files) const {
    const Json fields{{"ledger", ledger_json(ledger)}, {"earlier", earlier}};
    attempt([&] {
      files.write(file(), fields.dump(2, ' ', false, Json::error_handler_t::replace) + "\n",
                  {0600});
    });
  }
};

bool is_control_plane(const NodeStatus& node) {
  return std::ranges::count(node.roles, "control-plane") > 0;
}

class Notifier {
 public:
  Notifier(const ClusterStatus& status, const MonitorSettings& settings, Ports& ports)
      : status_(status),
        settings_(settings),
        ports_(ports),
        now_(std::chrono::floor<Seconds>(ports.clock.now())),
        is_maintenance_(!running_fleet_command(ports).empty()) {}

  void run(const std::shared_ptr<Http>& http) {
    const auto verdict = judge(status_, now_);
    std::string outage;
    if (!http || verdict.health == ClusterHealth::down || status_.nodes.empty())
      outage = "the cluster is down: " + cause_of_outage(verdict);
    else
      outage = share(Client(http));
    tell_of_outage(outage);
    if (!failure_.empty()) throw Error(failure_, "check `notify` in the Machines file");
    if (outage.empty()) send_heartbeat(settings_, ports_);
  }

 private:
  std::string cause_of_outage(const ClusterVerdict& verdict) const {
    for (const auto& each : findings_beyond_parts(status_, now_))
      if (each.name.ends_with("-expired")) return finding_text(each, "");
    return verdict.why.empty() ? "no API server responds" : verdict.why.front();
  }

  Sighting sighting() const {
    Sighting seen{status_.node, all_findings(status_, now_), status_.late.empty()};
    seen.is_maintenance = is_maintenance_;
    for (const auto& node : status_.nodes) {
      seen.ready[node.name] = node.ready;
      if (node.cordoned) seen.cordoned.insert(node.name);
      if (is_control_plane(node)) continue;
      for (auto& each : reported_findings(node, now_))
        if (std::ranges::count(seen.findings, each.key(), &HealthFinding::key) == 0)
          seen.findings.push_back(std::move(each));
    }
    return seen;
  }

  static void change_ledger(Client& api, const std::function<void(Ledger&)>& change) {
    api.change(system_config_map(kLedgerMap), [&](Json& map) {
      auto ledger = ledger_in(parse_json(string_in(map, "/data/ledger")));
      change(ledger);
      map["data"]["ledger"] =
          ledger_json(ledger).dump(-1, ' ', false, Json::error_handler_t::replace);
    });
  }

  /// The ledger changes before the message goes, so that no two control planes send it. Returns why
  /// the cluster cannot keep the ledger; "": it can.
  std::string share(Client api) {
    if (!settings_.sends_messages()) return {};
    News news;
    const auto entered = attempt([&] {
      if (!api.get(system_config_map(kLedgerMap)))
        api.create_or_keep(config_map(names::kube_system, kLedgerMap, {{"ledger", "[]"}}));
      change_ledger(api, [&](Ledger& ledger) {
        enter_sighting(sighting(), now_, ledger);
        news = take_news(settings_.delay, now_, ledger);
      });
    });
    if (!entered) return "the cluster accepts no changes: " + entered.why;
    if (!send(news))
      change_ledger(api, [&](Ledger& ledger) { return_news(news, now_, settings_.delay, ledger); });
    return {};
  }

  /// Its kubelet runs, and so does its monitor.
  bool is_alive(const std::string& address) const {
    const Endpoint kubelet{.url = "https://" + host_port(address, ports::kubelet),
                           .verify = Endpoint::Verify::no,
                           .timeout = Seconds(3),
                           .only_handshake = true};
    return bool(attempt([&] { return ports_.http(kubelet)->get("/"); }));
  }

  /// Without the shared ledger, the first control plane that is alive speaks for all.
  void tell_of_outage(const std::string& outage) {
    OutageNote note(ports_.files);
    Sighting seen{.node = status_.node, .is_maintenance = is_maintenance_};
    if (outage.empty()) {
      note.earlier.clear();
      for (const auto& node : status_.nodes)
        if (is_control_plane(node) && node.name < status_.node)
          note.earlier.push_back(node.address);
    } else if (!note.ledger.empty() ||
               std::ranges::none_of(note.earlier, [&](auto& each) { return is_alive(each); })) {
      seen.findings = {{HealthFinding::Severity::problem,
                        "api-down",
                        "",
                        "",
                        outage,
                        {"find the cause", "kcluster doctor", status_.node}}};
    }
    enter_sighting(seen, now_, note.ledger);
    const auto news = take_news(settings_.delay, now_, note.ledger);
    if (!send(news)) return_news(news, now_, settings_.delay, note.ledger);
    note.save(ports_.files);
  }

  /// Whether somebody has got it, or there was nothing to send.
  bool send(const News& news) {
    if (news.empty() || !settings_.sends_messages()) return true;
    const auto sent = attempt([&] {
      return send_notification(notification_of(news, settings_.cluster, status_.node), settings_,
                               ports_);
    });
    if (const auto why = sent ? *sent : sent.why; !why.empty()) failure_ = why;
    return bool(sent);
  }

  const ClusterStatus& status_;
  const MonitorSettings& settings_;
  Ports& ports_;
  const Time now_;
  const bool is_maintenance_;
  std::string failure_;
};

}  // namespace

void notify_of_news(const ClusterStatus& status, const MonitorSettings& settings,
                    const std::shared_ptr<Http>& api, Ports& ports) {
  if (settings.notifies()) Notifier(status, settings, ports).run(api);
}

void send_test_message(const MonitorSettings& settings, Ports& ports) {
  if (!settings.notifies())
    throw Error("this node has nowhere to send a message to",
                "add `notify` to the Machines file, then run kcluster apply", Exit::usage);
  const auto node = registered_name(ports.files).value_or(ports.system.facts().hostname);
  const auto failure =
      send_notification(test_notification(settings.cluster, node), settings, ports);
  if (!failure.empty()) throw Error(failure, "check `notify` in the Machines file");
  send_heartbeat(settings, ports);
}

}  // namespace kcluster
