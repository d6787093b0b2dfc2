#include "workflow/node_lock.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/json.h"
#include "base/json_in.h"
#include "host/rfc3339.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

constexpr const char* kRemedy = "wait until it has finished, then run the same command again";
constexpr Millis kNoted{300};

std::unique_ptr<HeldLock> try_lock(Ports& ports) {
  if (ports.system.facts().uid == 0) return ports.system.lock(paths::rest_lock);
  std::unique_ptr<HeldLock> held;
  const auto allowed = attempt([&] { held = ports.system.lock(paths::rest_lock); });
  return allowed ? std::move(held) : std::make_unique<HeldLock>();
}

std::optional<NodeHolder> read_holder(const Ports& ports) {
  const auto text = attempt([&] { return ports.files.read(paths::rest_lock).value_or(""); });
  return text ? parse_holder(*text) : std::nullopt;
}

std::string holder_words(const Ports& ports) {
  return words_of(read_holder(ports), ports.clock.now());
}

/// Who takes the lock notes it a moment later.
std::string first_holder_words(const Ports& ports) {
  attempt([&] {
    ports.clock.await("the other command's name", kNoted, [&]() -> std::optional<std::string> {
      return read_holder(ports) ? std::nullopt
                                : std::optional<std::string>("it is not recorded yet");
    });
    return true;
  });
  return holder_words(ports);
}

}  // namespace

std::string moment_of(Time time, Time now) {
  auto text = rfc3339(time);
  const auto today = rfc3339(now);
  const auto day = text.find('T');
  if (text.compare(0, day, today, 0, day) != 0) return text;
  return text.substr(day + 1, 8) + " UTC";
}

std::string to_text(const NodeHolder& holder) {
  const Json note{
      {"command", holder.command}, {"pid", holder.pid}, {"since", rfc3339(holder.since)}};
  return note.dump() + "\n";
}

std::optional<NodeHolder> parse_holder(const std::string& text) {
  const auto root = parse_json(text);
  const auto since = parse_time(string_in(root, "/since"));
  const auto& pid = value_in(root, "/pid");
  NodeHolder holder{string_in(root, "/command"), 0, since.value_or(Time{})};
  if (holder.command.empty() || !since || !pid.is_number_integer()) return std::nullopt;
  holder.pid = pid.get<long>();
  return holder;
}

std::string words_of(const std::optional<NodeHolder>& holder, Time now) {
  if (!holder) return "another kcluster command is changing this node";
  return fmt::format("{} (pid {}) has been changing this node since {}", holder->command,
                     holder->pid, moment_of(holder->since, now));
}

std::unique_ptr<HeldLock> hold_node(Ports& ports, Millis patience) {
  auto held = try_lock(ports);
  if (held) return held;
  const auto first = first_holder_words(ports);
  if (patience == Millis(0)) throw Error(first, kRemedy);
  tell(ports.tell, {Event::Kind::notice, "waiting", first});
  ports.clock.await("the other command on this node to finish", patience,
                    [&]() -> std::optional<std::string> {
                      held = try_lock(ports);
                      if (!held) throw Silence(holder_words(ports), kRemedy);
                      return std::nullopt;
                    });
  return held;
}

std::string running_fleet_command(Ports& ports) {
  const auto note = attempt([&] {
    const auto text = ports.files.read(kFleetLock).value_or("");
    return text.empty() || ports.system.lock(kFleetLock) ? "" : text;
  });
  return note.value.value_or("");
}

/// It waits at least a moment, for the agent of a run that has only just ended.
void await_fleet_run(Ports& ports, Millis patience) {
  const auto holder = [&] { return running_fleet_command(ports); };
  const auto first = holder();
  if (first.empty()) return;
  tell(ports.tell, {Event::Kind::notice, "waiting", first});
  ports.clock.await("the command with -f to finish", std::max<Millis>(patience, Seconds(3)),
                    [&]() -> std::optional<std::string> {
                      if (const auto note = holder(); !note.empty()) throw Silence(note, kRemedy);
                      return std::nullopt;
                    });
}

}  // namespace kcluster
