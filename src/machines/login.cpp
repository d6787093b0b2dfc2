#include "machines/login.h"

#include <fmt/format.h>
#include <algorithm>
#include <system_error>

#include "base/error.h"
#include "base/platform.h"
#include "base/shell.h"
#include "base/text.h"
#include "machines/protocol.h"
#include "manifest/template.h"
#include "pki/digest.h"

namespace kcluster {
namespace {

constexpr const char *kConnected = "kcluster: connected", *kPassword = "kcluster: password",
                     *kSend = "kcluster: send";
constexpr std::string_view kMachine = "kcluster: machine ";
/// ssh has heard the machine itself: unlike -v, LogLevel is not passed on to a jump host's ssh.
constexpr std::string_view kGreeting = "debug1: Remote protocol version";

/// What ssh, sudo or the shell say when they fail; the first match counts.
struct Complaint {
  std::string_view says;
  const char *what, *remedy;
  bool promptable = false;
};
constexpr Complaint kComplaints[] = {
    {"IDENTIFICATION HAS CHANGED", "its host key has changed",
     "if the machine was reinstalled, remove the old key with `ssh-keygen -R HOST`"},
    {"Host key verification failed", "its host key is not known",
     "connect once with ssh and check the key, or add --accept-new-host-keys", true},
    {"Permission denied (", "ssh login was refused",
     "check ssh.user and ssh.identityFile, or add your key with ssh-copy-id", true},
    {"Too many authentication failures", "ssh login was refused",
     "name the right key in ssh.identityFile"},
    {"Could not resolve hostname", "its host name is unknown", "check ssh.host and ~/.ssh/config"},
    {"sudo: not found", "sudo is not installed", "install it, or log in as root"},
    {"sudoers", "the user may not use sudo", "allow it in /etc/sudoers.d, or log in as root"},
    {"I'm afraid I can't do that", "the user may not use sudo",  // sudo-rs
     "allow it in /etc/sudoers.d, or log in as root"},
    {"not allowed to", "the user may not use sudo for every command",
     "allow it in /etc/sudoers.d, or log in as root"},
    {"shared libraries", "kcluster cannot start there", "apt-get install -y libcurl4"},
};

const Complaint* complaint_in(const std::vector<std::string>& lines) {
  const auto text = join(lines, "\n");
  const auto* found = std::ranges::find_if(
      kComplaints, [&](const Complaint& row) { return text.find(row.says) != text.npos; });
  return found == std::end(kComplaints) ? nullptr : found;
}

std::string last_line(const std::vector<std::string>& lines) {
  return lines.empty() ? "the connection was closed" : lines.back();
}

void refuse_known(const std::vector<std::string>& lines) {
  if (const auto* known = complaint_in(lines))
    throw Error(fmt::format("{} ({})", known->what, last_line(lines)), known->remedy);
}

/// What ssh says only because of its LogLevel.
bool is_debug_output(std::string_view line) {
  return line.starts_with("debug1: ") || line.starts_with("Authenticated to ") ||
         line.starts_with("Transferred: ") || line.starts_with("Bytes per second: ");
}

/// Skips what login scripts print. A shared connection (ControlMaster) shows no greeting.
bool connects(Dialog& dialog, const std::function<void()>& responds) {
  dialog.filter_errors([&](std::string_view line) {
    if (line.starts_with(kGreeting)) responds();
    return is_debug_output(line);
  });
  auto line = dialog.receive();
  while (line && !line->ends_with(kConnected)) line = dialog.receive();
  dialog.filter_errors(is_debug_output);
  if (line) responds();
  return line.has_value();
}

/// Whether the user's ssh configuration sets a ConnectTimeout, which an option would override.
bool has_own_timeout(std::vector<std::string> ssh, const std::string& host, const System& system) {
  ssh.insert(ssh.end(), {"-G", "--", host});
  return std::ranges::any_of(split(system.ask(ssh).out, '\n'), [](const std::string& line) {
    return line.starts_with("connecttimeout ") && !line.ends_with(" none");
  });
}

/// The login shell only has to understand single quotes. sudo's prompt is a line of the dialog.
std::string remote_command() {
  const auto script = fmt::format(
      "exec 2>&1; echo {}; [ $(id -u) = 0 ] && exec sh -c \"$0\"; LC_ALL=C exec sudo -S -p "
      "\"{}\n\" sh -c \"$0\"",
      kConnected, kPassword);
  return "exec sh -c " + shell_quoted(script) + " " +
         shell_quoted(find_template("start-agent.sh").text);
}

/// sudo-rs ends its prompt without a newline, so the next output follows on the same line.
std::string after_prompt(const std::string& line) {
  constexpr std::string_view kPrompt = "Password: ";
  const auto at = line.find(kPrompt);
  return at == line.npos ? line : line.substr(at + kPrompt.size());
}

}  // namespace

std::unique_ptr<Dialog> Login::dial(const SshTarget& target, const char* batch_mode) {
  std::vector<std::string> argv{"ssh",
                                "-T",
                                "-oLogLevel=DEBUG1",
                                "-oServerAliveInterval=5",
                                "-oServerAliveCountMax=3",
                                std::string("-oBatchMode=") + batch_mode};
  if (options_.accept_new_host_keys) argv.emplace_back("-oStrictHostKeyChecking=accept-new");
  if (!target.user.empty()) argv.insert(argv.end(), {"-l", target.user});
  if (target.port != 0) argv.insert(argv.end(), {"-p", std::to_string(target.port)});
  if (!target.identity_file.empty()) argv.insert(argv.end(), {"-i", target.identity_file});
  if (!has_own_timeout(argv, target.host, ports_.system)) argv.emplace_back("-oConnectTimeout=5");
  argv.insert(argv.end(), {"--", target.host, remote_command()});
  try {
    return std::make_unique<Dialog>(argv, stop_);
  } catch (const std::system_error& fault) {
    throw Error("cannot run ssh: " + fault.code().message(),
                fault.code() == std::errc::too_many_files_open
                    ? "raise `ulimit -n`"
                    : "apt-get install -y openssh-client");
  }
}

const Login::Build& Login::build_for(const std::string& machine) {
  const std::lock_guard held(reading_);
  if (builds_.contains(machine)) return builds_[machine];
  const std::string wanted = machine == "x86_64" ? "amd64" : machine == "aarch64" ? "arm64" : "";
  if (wanted.empty())
    throw Error("its architecture is " + machine, "use an amd64 or arm64 machine");
  const Path program = ports_.system.facts().program;
  const Path beside = program.string() + (wanted == architecture ? "" : "-" + wanted);
  auto bytes = ports_.files.read(beside);
  if (!bytes)  // where the Debian package has it
    bytes = ports_.files.read(program.parent_path().parent_path() / "lib/kcluster" /
                              ("kcluster-" + wanted));
  if (!bytes)
    throw Error(fmt::format("it is {}, and this kcluster is built for {}", wanted, architecture),
                fmt::format("install kcluster's package, which has both builds, or copy "
                            "kcluster-{} from its tarball to {}",
                            wanted, beside.string()));
  const auto digest = hex(sha256(*bytes));
  return builds_[machine] = {std::move(*bytes), digest};
}

const Secret& Login::password() {
  const std::lock_guard held(prompting_);
  if (!password_) password_.emplace(options_.sudo_password().reveal() + "\n");
  return *password_;
}

void Login::start_agent(Dialog& dialog) {
  std::vector<std::string> said;
  const Build* build = nullptr;
  bool asked = false;
  while (const auto line = dialog.receive()) {
    if (*line == kAgentReady) return;
    if (line->ends_with(kPassword)) {
      if (std::exchange(asked, true))
        throw Error("sudo did not accept the password",
                    "run the command again; all machines get the same password");
      dialog.send(password().reveal());
    } else if (const auto text = after_prompt(*line); text.starts_with(kMachine)) {
      build = &build_for(text.substr(kMachine.size()));
      dialog.send(fmt::format("{} {}\n", build->digest, build->bytes.size()));
    } else if (*line == kSend && build) {
      dialog.send(build->bytes);
    } else if (!line->empty() && said.size() < 100) {
      said.push_back(*line);
    }
  }
  refuse_known(said);
  throw Error("kcluster did not start there: " + last_line(said.empty() ? dialog.errors() : said),
              "check that `sudo true` works there over ssh");
}

std::unique_ptr<Dialog> Login::open(const SshTarget& target,
                                    const std::function<void()>& responds) {
  auto dialog = dial(target, "yes");
  bool connected = connects(*dialog, responds);
  if (const auto* known = complaint_in(dialog->errors());
      !connected && known && known->promptable && options_.terminal) {
    const std::lock_guard held(prompting_);
    dialog = dial(target, "no");
    connected = connects(*dialog, responds);
  }
  if (!connected) {
    refuse_known(dialog->errors());
    throw Unreachable("it is unreachable: " + last_line(dialog->errors()),
                      "check the machine and its network, then run the same command again");
  }
  start_agent(*dialog);
  return dialog;
}

}  // namespace kcluster
