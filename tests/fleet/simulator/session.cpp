#include "tests/fleet/simulator/session.h"

#include <iomanip>
#include <sstream>

#include "base/text.h"
#include "kubernetes/api_balancer.h"
#include "kubernetes/paths.h"
#include "status/backup_timer.h"
#include "tests/fleet/simulator/site.h"
#include "workflow/node_lock.h"

namespace kcluster::simulated {
namespace {

/// What the backup timer's unit has after the program; systemd quotes each word.
Words backup_arguments(const Computer& computer, const std::string& service) {
  const auto unit = computer.files->read(Path(paths::systemd_units) / service).value();
  const auto begin = unit.find('"');
  std::istringstream line(unit.substr(begin, unit.find('\n', begin) - begin));
  Words words;
  for (std::string word; line >> std::quoted(word);) words.push_back(word);
  return {words.begin() + 1, words.end()};
}

/// All processes share one standard input and one working directory, "/".
Ending launch_on(Computer& computer, const Launch& launch) {
  if (launch.argv == Words{"systemctl", "start", api_balancer::sync_unit})
    return Process(computer, {}).run({"api-balancer", "sync"});
  if (const auto service = std::string(etcd_backup_timer) + ".service";
      launch.argv == Words{"systemctl", "start", service})
    return Process(computer, {}).run(backup_arguments(computer, service));
  if (launch.argv.size() == 4 && launch.argv[0] == "cp" && launch.argv[2] == "input") {
    computer.files->write(launch.argv.back(), launch.input.reveal(), {0644});
    return {};
  }
  if (!launch.is_kcluster) return ending_of(computer.execute(launch.argv), "");
  Words words(launch.argv.begin() + 1, launch.argv.end());
  for (auto& word : words)
    if (word.ends_with("=-")) word.replace(word.size() - 1, 1, "/input");
  if (!launch.input.empty()) computer.files->write("/input", launch.input.reveal(), {0600});
  auto ending = Process(computer, {{"HOME", "/root"},
                                   {"PATH", "/usr/sbin:/usr/bin"},
                                   {kFleetRunVariable, launch.fleet_run}})
                    .run(words);
  if (!launch.input.empty()) computer.files->remove("/input");
  return ending;
}

}  // namespace

AgentSession::AgentSession(Computer& computer)
    : computer_(computer),
      boots_(computer.boots),
      process_(computer, {{"HOME", "/root"}}),
      platform_(process_.platform()),
      agent_(make_agent(*this, platform_.ports)) {
  require_machine();
}

void AgentSession::require_machine() const {
  const std::lock_guard held(computer_.site.mutex);
  if (!computer_.is_up() || computer_.boots != boots_)
    throw Unreachable("the connection was lost",
                      "run the same command again once the machine is reachable");
}

Json AgentSession::answer(const Json& request, std::string& bytes,
                          const Connection::Events& events) {
  require_machine();
  events_ = events;
  auto response = agent_->answer(request, bytes);
  require_machine();
  return response;
}

std::unique_ptr<HeldLock> AgentSession::lock(const std::string& note) {
  auto held = computer_.system->lock(kFleetLock);
  if (held) computer_.files->write(kFleetLock, note, {0600});
  return held;
}

void AgentSession::send_pod_packet(const std::string& own, const std::string& machine) const {
  const std::lock_guard held(computer_.site.mutex);
  if (auto& other = computer_.site.computers.at(machine); !other.drops_pod_packets)
    other.pod_packet_senders.insert(own);
}

std::set<std::string> AgentSession::pod_packet_senders() {
  const std::lock_guard held(computer_.site.mutex);
  return std::exchange(computer_.pod_packet_senders, {});
}

Ending AgentSession::run(const Launch& launch) { return launch_on(computer_, launch); }

void AgentSession::start_step(const Launch& launch) {
  summary_ = launch.summary;
  step_ = std::async(std::launch::async, launch_on, std::ref(computer_),
                     Launch{launch.summary, launch.argv, launch.input.clone(), launch.fleet_run,
                            launch.is_kcluster});
}

std::optional<std::string> AgentSession::running_step() const {
  const bool runs = step_.valid() && step_.wait_for(Seconds(0)) != std::future_status::ready;
  return runs ? std::optional(summary_) : std::nullopt;
}

Ending AgentSession::follow_step() {
  auto ending = step_.get();
  for (const auto& line : split(ending.err, '\n'))
    if (const auto event = Json::parse(line, nullptr, false); event.is_object()) say(event);
  return ending;
}

}  // namespace kcluster::simulated
