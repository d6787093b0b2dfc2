#include "status/leftovers.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "host/firewall.h"
#include "host/random.h"
#include "kube/suspended_webhooks.h"
#include "kubernetes/paths.h"
#include "kubernetes/remedy_commands.h"
#include "status/drill_directories.h"

namespace kcluster {
namespace {

/// keepalived's check ends a forwarding well before.
constexpr std::chrono::minutes kLongestForwarding{5};

bool is_in_use(const std::string& comment, const Files& files, const System& system, Time now) {
  if (comment ==
      kHoldComment) {  // its unit adds the rule while it starts, and deletes it while it stops
    const auto state = attempt([&] { return system.ask({"systemctl", "is-active", comment}).out; });
    return state && (state->starts_with("activ") || state->starts_with("deactivating"));
  }
  const auto note = attempt([&] {
    const auto stat = files.look(kForwardingNote);
    return stat && now - stat->modified < kLongestForwarding &&
           value_in(parse_json(files.read(kForwardingNote).value_or("")), "/isOver") != true;
  });
  return note.value.value_or(false);
}

/// Only a control plane ever gets such rules, and listing them takes long beside many Services.
std::vector<CommentedRule> abandoned_rules(const Files& files, const System& system, Time now) {
  const auto admin = attempt([&] { return files.look(paths::admin_conf).has_value(); });
  if (admin.value != true) return {};
  auto rules = read_commented_rules({kForwardingComment, kHoldComment}, system);
  std::erase_if(rules, [&](const CommentedRule& each) {
    return is_in_use(each.comment, files, system, now);
  });
  if (rules.empty()) return rules;
  // Its owner may have deleted it and ended since it was listed.
  const auto again = read_commented_rules({kForwardingComment, kHoldComment}, system);
  std::erase_if(rules, [&](const CommentedRule& each) {
    return std::ranges::count(again, each.text, &CommentedRule::text) == 0;
  });
  return rules;
}

/// Of "agent-RANDOM-PID". Earlier releases did not name the process.
bool has_running_agent(const std::string& name, const Files& files) {
  using namespace std::string_view_literals;
  const auto parts = split(name, '-');
  if (parts.size() < 3) return false;
  const auto command =
      attempt([&] { return files.read(Path("/proc") / parts[2] / "cmdline").value_or(""); });
  return command && command->ends_with("\0agent\0"sv);
}

bool is_agent_directory(const std::string& name) {
  constexpr std::size_t kRandomDigits = 8;
  const auto parts = split(name, '-');
  return (parts.size() == 2 || parts.size() == 3) && parts[0] == "agent" &&
         parts[1].size() == kRandomDigits &&
         name.find_first_not_of("0123456789abcdef-", parts[0].size()) == std::string::npos;
}

std::vector<std::string> abandoned_directories(const Files& files) {
  std::vector<std::string> found;
  for (const Path parent : {paths::agent_cache, paths::agent_run}) {
    const auto names =
        attempt([&] { return files.list(parent).value_or(std::vector<std::string>{}); });
    for (const auto& name : names.value.value_or(std::vector<std::string>{}))
      if (is_agent_directory(name) && !has_running_agent(name, files))
        found.push_back(parent / name);
  }
  return found;
}

struct Leftovers {
  std::vector<CommentedRule> rules;
  std::vector<std::string> directories;
  std::vector<Path> drills;

  Leftovers(const Files& files, const System& system, Time now)
      : rules(abandoned_rules(files, system, now)),
        directories(abandoned_directories(files)),
        drills(abandoned_drill_directories(files, system)) {}

  std::vector<std::string> names() const {
    auto all = directories;
    all.insert(all.end(), drills.begin(), drills.end());
    for (const auto& rule : rules) all.push_back("the firewall rule \"" + rule.text + "\"");
    return all;
  }
};

void report_leftover(Event::Kind kind, const std::string& verb, const std::string& name,
                     const Tell& sink) {
  tell(sink, {kind, "cleanup", verb + " " + name + ", which an interrupted command has left"});
}

}  // namespace

Path agent_directory(const Path& parent, long pid) {
  return parent / fmt::format("agent-{}-{}", hex(random_bytes(4)), pid);
}

std::vector<Finding> node_leftovers(const Files& files, const System& system, Time now) {
  const auto next =
      fmt::format("the next kcluster command that changes this node removes it, and so does `{}`",
                  remedy_commands::apply);
  std::vector<Finding> found;
  for (const auto& rule : abandoned_rules(files, system, now))
    found.push_back(
        {Finding::Weight::error, "firewall rule", "",
         "a temporary rule is left, and may keep clients from the API server: " + rule.text,
         fmt::format("{}; or: `{}`", next, join(rule.deletion(), " "))});
  auto directories = abandoned_directories(files);
  for (const auto& path : abandoned_drill_directories(files, system)) directories.push_back(path);
  for (const auto& path : directories)
    found.push_back(
        {Finding::Weight::warning, path, "",
         "an interrupted command has left " + path + ", which may contain keys or a backup", next});
  return found;
}

void remove_leftovers(Files& files, System& system, Time now, const Tell& sink) {
  const Leftovers found(files, system, now);
  if (found.names().empty()) return;
  for (const auto& rule : found.rules) attempt([&] { return system.run(rule.deletion()); });
  for (const auto& path : found.directories) attempt([&] { files.remove_tree(path); });
  remove_abandoned_drill_directories(files, system);
  const auto left = Leftovers(files, system, now).names();
  for (const auto& name : found.names())
    if (std::ranges::count(left, name) > 0)
      report_leftover(Event::Kind::warning, "cannot remove", name, sink);
    else
      report_leftover(Event::Kind::notice, "removed", name, sink);
}

void announce_leftovers(const Files& files, const System& system, Time now, const Tell& sink) {
  for (const auto& name : Leftovers(files, system, now).names())
    report_leftover(Event::Kind::notice, "would remove", name, sink);
}

bool remove_firewall_rules(const std::string& comment, System& system) {
  constexpr int kAttempts = 3;
  const auto is_deleted = [&](const CommentedRule& rule) {
    const auto ran = attempt([&] { return system.run(rule.deletion()); });
    return ran && ran->exit == 0;
  };
  for (int round = 0; round < kAttempts; ++round) {
    const auto rules = read_commented_rules({comment}, system);
    if (std::ranges::count_if(rules, is_deleted) == std::ssize(rules)) return true;
  }
  return false;
}

std::vector<Finding> cluster_leftovers(const Client& api) {
  const bool holds = api.look(kRehearsalBinding) == Presence::present;
  std::vector<Finding> found;
  if (holds)
    found.push_back(
        {Finding::Weight::warning, "rehearsal", "",
         "no workload starts, because this cluster has a rehearsal's admission policy",
         "remove the copy with `kcluster reset`; if this is no copy: `kubectl delete "
         "validatingadmissionpolicybinding,validatingadmissionpolicy kcluster-rehearsal`"});
  if (const auto names = suspended_webhooks(api); !names.empty())
    found.push_back({holds ? Finding::Weight::warning : Finding::Weight::error, "webhooks", "",
                     "a restore has suspended the webhooks of " + join(names, ", ") +
                         ", so requests bypass them",
                     holds ? "they stay suspended in a rehearsal"
                           : fmt::format("finish the restore: `{}`", remedy_commands::apply)});
  return found;
}

}  // namespace kcluster
