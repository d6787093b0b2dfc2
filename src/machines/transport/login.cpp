#include "machines/transport/login.h"

#include <fmt/format.h>
#include <algorithm>
#include <system_error>

#include "base/error.h"
#include "base/platform.h"
#include "base/shell.h"
#include "base/text.h"
#include "host/await.h"
#include "host/pause.h"
#include "machines/transport/protocol.h"
#include "manifest/template.h"
#include "pki/digest.h"

namespace kcluster {
namespace {

constexpr std::size_t kLongestSaid = 4096;  // bytes of a line
constexpr const char *kConnected = "kcluster: connected", *kPassword = "kcluster: password",
                     *kSend = "kcluster: send";
constexpr std::string_view kMachine = "kcluster: machine ";
/// ssh has heard the machine itself: unlike -v, LogLevel is not passed on to a jump host's ssh.
constexpr std::string_view kGreeting = "debug1: Remote protocol version";

/// By default sshd drops connections at random while ten have not logged in yet (MaxStartups).
constexpr unsigned kLoginsAtOnce = 8;
constexpr Millis kRetryPauses[] = {Millis(250), Millis(500), Seconds(1), Seconds(2), Seconds(4)};
constexpr std::size_t kLinesKept = 100;

/// What ssh, sudo or the shell say when they fail; the first match counts. In a remedy, "{}" stands
/// for the arguments with which ssh reaches the machine.
struct Complaint {
  std::string_view says;
  const char *what, *remedy;
  bool promptable = false;
  bool after_login = false;  ///< before it, these words can only be those of a banner
};
constexpr const char* kAllowSudo = "allow it in /etc/sudoers.d, or log in as root";
constexpr const char* kMakeRoom =
    "free some space there; to see what takes it: `ssh -t {} sudo du -xh -d 2 -t 100M /var`";
constexpr std::string_view kChangedKey = "IDENTIFICATION HAS CHANGED";
constexpr Complaint kComplaints[] = {
    {"password has expired", "the user's password has expired",
     "log in with `ssh {}`, and set a new one"},
    {"password is expired", "the user's password has expired",
     "log in with `ssh {}`, and set a new one"},
    {kChangedKey, "its host key has changed", ""},  // changed_key_remedy()
    {"Host key verification failed", "its host key is not known",
     "connect once with `ssh {}` and check the key, or add --accept-new-host-keys", true},
    {"Permission denied (", "ssh login was refused",
     "check ssh.user and ssh.identityFile, or add your key with ssh-copy-id", true},
    {"Too many authentication failures", "ssh login was refused",
     "name the right key in ssh.identityFile"},
    {"Could not resolve hostname", "its host name is unknown", "check ssh.host and ~/.ssh/config"},
    {"Please login as the user", "this user may not log in",  // cloud-init
     "set ssh.user to the user that the message names"},
    {"Unmatched '", "the user's login shell is csh or tcsh",
     "there: chsh -s /bin/bash; or set ssh.user to another user"},
    {"No space left on device", "its disk is full", kMakeRoom, false, true},
    {"Disk quota exceeded", "its disk is full", kMakeRoom, false, true},
    {"Read-only file system", "its disk is read-only",
     "remount it writable; a disk error may be the cause: `ssh -t {} sudo dmesg --level=err`",
     false, true},
    {"sudo: not found", "sudo is not installed", "install it, or log in as root"},
    {"sudoers", "the user may not use sudo", kAllowSudo, false, true},
    {"I'm afraid I can't do that", "the user may not use sudo", kAllowSudo, false,
     true},  // sudo-rs
    {"not allowed to", "the user may not use sudo for every command", kAllowSudo, false, true},
    {"is mounted noexec", "kcluster cannot start there",
     "install this version's package there, or remount that file system with exec", false, true},
    {"shared libraries", "kcluster cannot start there",
     "install that library, or use a supported system: Ubuntu 22.04, Debian 12 or newer"},
};

enum class Stage { connecting, logged_in };

const Complaint* complaint_in(const std::vector<std::string>& lines,
                              Stage stage = Stage::connecting) {
  const auto text = join(lines, "\n");
  const auto* found = std::ranges::find_if(kComplaints, [&](const Complaint& row) {
    return (stage == Stage::logged_in || !row.after_login) && text.find(row.says) != text.npos;
  });
  return found == std::end(kComplaints) ? nullptr : found;
}

std::string last_line(const std::vector<std::string>& lines) {
  return lines.empty() ? "the connection was closed" : lines.back();
}

std::vector<std::string> target_options(const SshTarget& target) {
  std::vector<std::string> options;
  if (!target.user.empty()) options.insert(options.end(), {"-l", target.user});
  if (target.port != 0) options.insert(options.end(), {"-p", std::to_string(target.port)});
  if (!target.identity_file.empty()) options.insert(options.end(), {"-i", target.identity_file});
  return options;
}

/// For a command that the user can paste.
std::string ssh_arguments(const SshTarget& target) {
  std::string words;
  for (const auto& option : target_options(target)) words += shell_word(option) + " ";
  return words + shell_word(target.host);
}

/// What stands between the two texts in the last line that has both; "": no line has.
std::string quoted_by_ssh(const std::vector<std::string>& lines, std::string_view before,
                          std::string_view after) {
  std::string found;
  for (const auto& line : lines)
    if (const auto start = line.find(before), end = line.rfind(after);
        start != line.npos && end != line.npos && end > start + before.size())
      found = line.substr(start + before.size(), end - start - before.size());
  return found;
}

/// Only ssh knows the key's name and file: its configuration may have an alias or a jump host.
std::string changed_key_remedy(const std::vector<std::string>& lines, const SshTarget& target) {
  constexpr unsigned kDefaultPort = 22;
  auto name = quoted_by_ssh(lines, "ost key for ", " has changed");
  if (name.empty())
    name = target.port == 0 || target.port == kDefaultPort
               ? target.host
               : fmt::format("[{}]:{}", target.host, target.port);
  const auto file = quoted_by_ssh(lines, " key in ", ":");
  return fmt::format(
      "if the machine was reinstalled, remove the old key with `ssh-keygen{} -R {}`, and accept "
      "the new one with `ssh {} true`",
      file.empty() ? "" : " -f " + shell_word(file), shell_word(name), ssh_arguments(target));
}

void refuse_known(const std::vector<std::string>& lines, Stage stage, const SshTarget& target) {
  const auto* known = complaint_in(lines, stage);
  if (!known) return;
  if (known->says == kChangedKey) throw Error(known->what, changed_key_remedy(lines, target));
  const auto line = std::ranges::find_if(
      lines, [&](const std::string& each) { return each.find(known->says) != each.npos; });
  throw Error(fmt::format("{} ({})", known->what, *line),
              fmt::format(fmt::runtime(known->remedy), ssh_arguments(target)));
}

/// The connection was closed before sshd's greeting, by the machine or by a jump host.
bool was_dropped(const std::vector<std::string>& lines) {
  const auto text = join(lines, "\n");
  const auto says = [&](const char* words) { return text.find(words) != text.npos; };
  return says("_exchange_identification") && !says("open failed") && !says("connect to host") &&
         !complaint_in(lines);
}

/// What ssh says only because of its LogLevel.
bool is_debug_output(std::string_view line) {
  return line.starts_with("debug1: ") || line.starts_with("Authenticated to ") ||
         line.starts_with("Transferred: ") || line.starts_with("Bytes per second: ");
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

std::unique_ptr<Dialog> start_ssh(const std::vector<std::string>& argv,
                                  const std::stop_token& stop) {
  try {
    return std::make_unique<Dialog>(argv, stop);
  } catch (const std::system_error& fault) {
    throw Error("cannot run ssh: " + fault.code().message(),
                fault.code() == std::errc::too_many_files_open
                    ? "raise the hard limit on open files (`ulimit -Hn`) to 4 for each machine"
                    : "apt-get install -y openssh-client");
  }
}

/// sudo-rs ends its prompt without a newline, so the next output follows on the same line.
std::string after_prompt(const std::string& line) {
  constexpr std::string_view kPrompt = "Password: ";
  const auto at = line.find(kPrompt);
  return at == line.npos ? line : line.substr(at + kPrompt.size());
}

}  // namespace

struct Login::Session {
  std::unique_ptr<Dialog> dialog;
  bool connected = false;
  std::vector<std::string> said = {};  ///< by ssh and the login scripts, if it is not connected
};

/// The right to log in now. A machine that has to wait for it does not count as silent.
class Login::Slot {
 public:
  Slot(Login& login, const std::function<void()>& responds) : login_(login) {
    std::unique_lock held(login.counting_);
    const auto is_free = [&] { return login.logins_ < kLoginsAtOnce; };
    if (!is_free()) responds();
    // wait() without a limit would need libstdc++ 12
    while (!login.slot_freed_.wait_for(held, login.stop_, std::chrono::hours(1), is_free))
      if (login.stop_.stop_requested()) throw Interrupted();
    ++login.logins_;
  }
  Slot(const Slot&) = delete;
  Slot& operator=(const Slot&) = delete;
  ~Slot() {
    const std::lock_guard held(login_.counting_);
    --login_.logins_;
    login_.slot_freed_.notify_one();
  }

 private:
  Login& login_;
};

Login::Session Login::log_in(const SshTarget& target, bool prompt,
                             const std::function<void()>& responds) {
  std::vector<std::string> argv{"ssh",
                                "-T",
                                "-oLogLevel=DEBUG1",
                                "-oServerAliveInterval=5",
                                "-oServerAliveCountMax=3",
                                prompt ? "-oBatchMode=no" : "-oBatchMode=yes"};
  if (target.needs_known_key)
    argv.emplace_back("-oStrictHostKeyChecking=yes");
  else if (options_.accept_new_host_keys)
    argv.emplace_back("-oStrictHostKeyChecking=accept-new");
  std::ranges::move(target_options(target), std::back_inserter(argv));
  const bool own_timeout = has_own_timeout(argv, target.host, ports_.system);
  if (!own_timeout) argv.emplace_back("-oConnectTimeout=5");
  argv.insert(argv.end(), {"--", target.host, remote_command()});
  Session session{start_ssh(argv, stop_)};
  auto& dialog = *session.dialog;
  const auto limit = prompt ? std::nullopt : std::optional(options_.timeout);
  if (!own_timeout) dialog.limit_time(limit);  // a shared connection shows no greeting
  dialog.filter_errors([&](std::string_view line) {
    if (line.starts_with(kGreeting)) {
      responds();
      dialog.limit_time(limit);
    }
    return is_debug_output(line);
  });
  auto line = dialog.receive();
  for (; line && !line->ends_with(kConnected); line = dialog.receive())
    if (!line->empty() && session.said.size() < kLinesKept)
      session.said.push_back(line->substr(0, kLongestSaid));
  dialog.filter_errors(is_debug_output);
  session.connected = line.has_value();
  std::ranges::copy(dialog.errors(), std::back_inserter(session.said));
  if (session.connected) responds();
  return session;
}

Login::Session Login::log_in_with_retries(const SshTarget& target,
                                          const std::function<void()>& responds) {
  const Slot slot(*this, responds);
  auto session = log_in(target, false, responds);
  for (const auto pause : kRetryPauses) {
    if (session.connected || !was_dropped(session.said)) break;
    responds();
    if (!pause_for(pause, stop_)) throw Interrupted();
    session = log_in(target, false, responds);
  }
  if (const auto* known = complaint_in(session.said);
      !session.connected && known && known->promptable && options_.terminal) {
    const std::lock_guard held(prompting_);
    session = log_in(target, true, responds);
  }
  return session;
}

Path program_for(const std::string& wanted, const Ports& ports) {
  Path program = ports.system.facts().program;
  if (wanted == architecture) return program;
  const Path beside = program.string() + "-" + wanted;
  const auto packaged =
      program.parent_path().parent_path() / "lib/kcluster" / ("kcluster-" + wanted);
  return ports.files.look(beside) || !ports.files.look(packaged) ? beside : packaged;
}

const Login::Build& Login::build_for(const std::string& machine) {
  const std::lock_guard held(reading_);
  if (builds_.contains(machine)) return builds_[machine];
  const std::string wanted = machine == "x86_64" ? "amd64" : machine == "aarch64" ? "arm64" : "";
  if (wanted.empty())
    throw Error("its architecture is " + machine, "use an amd64 or arm64 machine");
  const auto beside = program_for(wanted, ports_);
  auto bytes = ports_.files.read(beside);
  if (!bytes)
    throw Error(fmt::format("it is {}, and this kcluster is built for {}", wanted, architecture),
                fmt::format("install a package with both builds: a release's, or that of `sudo "
                            "scripts/package` without --native; or copy kcluster-{} from such a "
                            "tarball to {}",
                            wanted, beside.string()));
  const auto digest = hex(sha256(*bytes));
  return builds_[machine] = {std::move(*bytes), digest};
}

const Secret& Login::password(SudoGroup group, const SshTarget& target) {
  const std::lock_guard held(prompting_);
  if (options_.shares_sudo_password) group = SudoGroup::control_planes;
  if (!passwords_.contains(group))
    passwords_.emplace(group, Secret(options_.sudo_password(group, target.host).reveal() + "\n"));
  return passwords_.at(group);
}

void Login::start_agent(Dialog& dialog, const SshTarget& target, SudoGroup group) {
  std::vector<std::string> said;
  const Build* build = nullptr;
  bool asked = false;
  const auto next_line = [&] { return dialog.limit_time(options_.timeout), dialog.receive(); };
  while (const auto line = next_line()) {
    if (*line == kAgentReady) return dialog.limit_time(std::nullopt);
    if (line->ends_with(kPassword)) {
      if (std::exchange(asked, true))
        throw Error("sudo did not accept the password",
                    options_.shares_sudo_password
                        ? "check the password; --sudo-password-fd gives all machines the same"
                        : "run the command again; all control planes get one password, and all "
                          "workers another");
      dialog.send(password(group, target).reveal());
    } else if (const auto text = after_prompt(*line); text.starts_with(kMachine)) {
      build = &build_for(text.substr(kMachine.size()));
      dialog.send(fmt::format("{} {}\n", build->digest, build->bytes.size()));
    } else if (*line == kSend && build) {
      dialog.send(build->bytes);
    } else if (!line->empty() && said.size() < kLinesKept) {
      said.push_back(*line);
    }
  }
  refuse_known(said, Stage::logged_in, target);
  const auto check_sudo = "check that `ssh -t " + ssh_arguments(target) + " sudo true` works";
  if (dialog.timed_out())
    throw Error("sudo did not start kcluster within " + in_words(options_.timeout),
                check_sudo + ", without a second factor");
  throw Error("kcluster did not start there: " + last_line(said.empty() ? dialog.errors() : said),
              check_sudo);
}

std::unique_ptr<Connection> Login::open(const SshTarget& target, SudoGroup group,
                                        const std::function<void()>& responds) {
  auto session = log_in_with_retries(target, responds);
  if (!session.connected) {
    refuse_known(session.said, Stage::connecting, target);
    if (session.dialog->timed_out())
      throw Unreachable("the ssh login did not finish within " + in_words(options_.timeout),
                        "check that `ssh " + ssh_arguments(target) +
                            " true` works; a login script, PAM or a home directory on NFS may "
                            "hang");
    if (was_dropped(session.said))
      throw Unreachable(
          "its sshd or a jump host keeps closing the connection: " + last_line(session.said),
          "check sshd's MaxStartups and its log there, and fail2ban if it runs");
    throw Unreachable("it is unreachable: " + last_line(session.said),
                      "check the machine and its network, then run the same command again");
  }
  start_agent(*session.dialog, target, group);
  return connection_over(std::move(session.dialog));
}

}  // namespace kcluster
