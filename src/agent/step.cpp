#include "agent/step.h"

#include "base/attempt.h"
#include "base/error.h"
#include "base/shell.h"
#include "base/text.h"
#include "host/random.h"
#include "workflow/node_lock.h"

namespace kcluster {
namespace {

Path step_file(const char* name = "") { return Path("/run/kcluster/step") / name; }

std::string read_step(const char* name, const Ports& ports) {
  return ports.files.read(step_file(name)).value_or("");
}

/// systemd does not respond while a step that updates its package restarts it.
bool is_unit_active(const std::string& unit, const Ports& ports) {
  Attempt<bool> is_active;
  ports.clock.await("systemd to respond", Seconds(90), [&] {
    is_active = attempt([&] { return ports.system.active(unit); });
    return is_active ? std::nullopt : std::optional(is_active.why);
  });
  return *is_active;
}

}  // namespace

std::vector<std::string> launch_command(const Launch& launch, const Path& directory) {
  std::vector<std::string> argv{"env"};
  // kcluster then uses admin.conf, whatever root's own kubeconfig is.
  if (launch.is_kcluster) argv.insert(argv.end(), {"-u", "HOME", "-u", "KUBECONFIG"});
  argv.push_back(kErrorFileVariable + ("=" + (directory / "error").string()));
  if (!launch.fleet_run.empty()) argv.push_back(kFleetRunVariable + ("=" + launch.fleet_run));
  if (!launch.packages.empty()) argv.push_back(kPackagesVariable + ("=" + launch.packages));
  argv.insert(argv.end(), launch.argv.begin(), launch.argv.end());
  return argv;
}

void start_step(const Launch& step, Ports& ports) {
  if (const auto other = running_step(ports))
    throw Error("another step is still running: " + *other, "run the same command again");
  // A script, because systemd would expand $ and % in arguments. The input is unlinked once open.
  std::string script = "exec <input >out 2>err; rm input\n";
  const auto folder = step_file().parent_path();
  for (const auto& word : launch_command(step, folder)) script += shell_quoted(word) + " ";
  const auto unit = "kcluster-step-" + hex(random_bytes(4)) + ".service";
  // A command that was killed or interrupted takes along all that it has started.
  script += "\ncode=$?; echo $code >exit\n";
  script += "[ $code -le 128 ] || systemctl stop --no-block " + unit + "\n";
  ports.files.remove_tree(folder);
  ports.files.make_dir(folder, 0700);
  for (const auto& [name, text] : {std::pair{"script", script},
                                   {"summary", step.summary},
                                   {"unit", unit},
                                   {"input", step.input.reveal()}})
    ports.files.write(step_file(name), text, {0600, Secrecy::secret});
  // A forking unit without a main process lasts until its last process has ended. So a daemon that
  // a hook or a phase starts lives on, as it does when the command is typed.
  const auto started = ports.system.run(
      {"systemd-run", "--quiet", "--collect", "--unit=" + unit,
       "--description=A step of kcluster apply", "--working-directory=" + folder.string(),
       "--property=EnvironmentFile=-/etc/environment", "--property=Type=forking",
       "--property=GuessMainPID=no", "setsid", "--fork", "sh", "script"});
  if (started.exit == 0) return;
  ports.files.remove_tree(folder);
  throw Error("systemd-run failed: " + std::string(trim(started.err)),
              "check that the machine runs systemd");
}

std::optional<std::string> running_step(const Ports& ports) {
  const auto unit = read_step("unit", ports);
  if (unit.empty() || read_step("exit", ports).ends_with('\n') || !is_unit_active(unit, ports))
    return std::nullopt;
  return read_step("summary", ports);
}

Ending follow_step(Ports& ports, const std::function<void(const Json&)>& event,
                   const std::function<void()>& pause) {
  Outcome outcome;
  for (std::size_t seen = 0;; pause()) {
    const bool running = running_step(ports).has_value();
    const auto text = read_step("err", ports);
    for (auto end = text.find('\n', seen); end != text.npos; end = text.find('\n', seen)) {
      const auto line = text.substr(seen, end + 1 - seen);
      seen = end + 1;
      if (const auto parsed = parse_json(line); parsed.contains("event"))
        event(parsed);
      else
        outcome.err += line;
    }
    if (!running) break;
  }
  outcome.out = read_step("out", ports);
  const auto code = parse_json(read_step("exit", ports));
  outcome.exit = code.is_number_integer() ? code.get<int>() : 1;
  auto ending = ending_of(std::move(outcome), read_step("error", ports));
  if (!code.is_number_integer()) ending.error = "the step was killed";
  ports.files.remove_tree(step_file().parent_path());
  return ending;
}

}  // namespace kcluster
