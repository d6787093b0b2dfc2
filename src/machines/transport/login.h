#pragma once
#include <condition_variable>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "base/error.h"
#include "config/machines.h"
#include "host/dialog.h"
#include "machines/transport/connection.h"
#include "ports/ports.h"

namespace kcluster {

/// Root on a machine can read the password that its sudo is sent. So the control planes' password
/// is kept from all other machines.
enum class SudoGroup { control_planes, others };

struct LoginOptions {
  bool accept_new_host_keys = false;
  bool terminal = false;  ///< ssh may ask about host keys and for passphrases
  /// Called once for each group that needs it, with the first host that does.
  std::function<Secret(SudoGroup, const std::string& host)> sudo_password;
  bool shares_sudo_password = false;  ///< the user has said that both groups have the same
  Millis timeout = Seconds(60);  ///< for the login after sshd has responded, and again for sudo
};

/// Gets from a machine's address to its running agent, through ssh and sudo. Shared by all threads:
/// it logs in to a few machines at a time, prompts for one, and asks for each sudo password once.
class Login {
 public:
  Login(LoginOptions options, const Ports& ports, std::stop_token stop)
      : options_(std::move(options)), ports_(ports), stop_(std::move(stop)) {}

  /// Throws Unreachable, or Error with the cause and its remedy. `responds` is called once the
  /// machine's sshd has responded, before any prompt, and may throw to give up.
  std::unique_ptr<Connection> open(const SshTarget& target, SudoGroup group,
                                   const std::function<void()>& responds);

 private:
  struct Build {
    std::string bytes, digest;
  };

  struct Session;
  class Slot;

  Session log_in(const SshTarget& target, bool prompt, const std::function<void()>& responds);
  Session log_in_with_retries(const SshTarget& target, const std::function<void()>& responds);
  void start_agent(Dialog& dialog, const SshTarget& target, SudoGroup group);
  const Build& build_for(const std::string& machine);
  const Secret& password(SudoGroup group, const SshTarget& target);

  LoginOptions options_;
  const Ports& ports_;
  std::stop_token stop_;
  std::mutex prompting_, reading_, counting_;
  std::condition_variable_any slot_freed_;
  unsigned logins_ = 0;  ///< under way
  std::map<SudoGroup, Secret> passwords_;
  std::map<std::string, Build> builds_;
};

/// Where this kcluster's build for that architecture is, or else belongs.
Path program_for(const std::string& wanted, const Ports& ports);

}  // namespace kcluster
