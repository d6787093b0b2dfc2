#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "config/token_flags.h"
#include "kube/join_command.h"
#include "phases/certs/recover.h"
#include "phases/certs/recover_node.h"
#include "phases/init/bootstrap_token.h"
#include "phases/join/invite.h"
#include "plan/machines/node_commands.h"
#include "workflow/node_lock.h"

namespace kcluster {
namespace {

constexpr const char* kTokenLife = "2h";

std::string line_for_workers(Client& api, const Ports& ports) {
  TokenFlags flags;
  flags.ttl = kTokenLife;
  InvitePlan plan{token_wish(flags), std::nullopt, nullptr};
  draw_if_missing(plan.token);
  if (ports.environment(kFleetRunVariable)) plan.token.description = kFleetTokenDescription;
  return recover_command_line(invite(plan, ports.files, api, ports.clock).words);
}

std::string words_of(const std::vector<SilentNode>& nodes, const std::string& worker) {
  std::string planes, workers, words;
  for (const auto& node : nodes) (node.control_plane ? planes : workers) += " " + node.name;
  if (!planes.empty())
    words += fmt::format(
        "these control planes do not report:{}; on each of them run\n\n"
        "     kcluster certs recover\n\n",
        planes);
  if (!workers.empty())
    words += fmt::format(
        "these workers do not report:{}; on each whose certificate has expired run\n\n     "
        "{}\n\nTheir pods keep running; in five minutes the cluster starts to evict them unless "
        "the node\nreports again. The token is valid for two hours\n",
        workers, worker);
  return words;
}

/// Who is still to be brought back, and how; nobody else than the administrator may ask.
void tell_silent_nodes(Ports& ports) {
  if (!ports.files.look(paths::admin_conf)) return;
  auto api = local_api(paths::admin_conf, ports);
  const auto nodes = silent_nodes(api, ports.clock);
  const bool workers = std::any_of(nodes.begin(), nodes.end(),
                                   [](const SilentNode& one) { return !one.control_plane; });
  const auto line = workers ? line_for_workers(api, ports) : std::string();
  Json list = Json::array();
  for (const auto& one : nodes)
    list.push_back(
        {{"name", one.name}, {"command", one.control_plane ? "kcluster certs recover" : line}});
  ports.report.results.push_back({"unresponsiveNodes", std::move(list), words_of(nodes, line)});
}

}  // namespace

void report_nodes_to_recover(Ports& ports) {
  const auto told = attempt([&] { tell_silent_nodes(ports); });
  if (!told)
    tell(ports.tell, {Event::Kind::warning, "certs",
                      "could not check whether other nodes need it as well: " + told.why});
}

}  // namespace kcluster
