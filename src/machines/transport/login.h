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

struct LoginOptions {
  bool accept_new_host_keys = false;
  bool terminal = false;  ///< ssh may ask about host keys and for passphrases
  std::function<Secret()> sudo_password;
  Millis timeout = Seconds(60);  ///< for the login after sshd has responded, and again for sudo
};

/// Gets from a machine's address to its running agent, through ssh and sudo. Shared by all threads:
/// it logs in to a few machines at a time, prompts for one, and asks for the sudo password once.
class Login {
 public:
  Login(LoginOptions options, const Ports& ports, std::stop_token stop)
      : options_(std::move(options)), ports_(ports), stop_(std::move(stop)) {}

  /// Throws Unreachable, or Error with the cause and its remedy. `responds` is called once the
  /// machine's sshd has responded, before any prompt, and may throw to give up.
  std::unique_ptr<Connection> open(const SshTarget& target, const std::function<void()>& responds);

 private:
  struct Build {
    std::string bytes, digest;
  };

  struct Session;
  class Slot;

  Session log_in(const SshTarget& target, bool prompt, const std::function<void()>& responds);
  Session log_in_with_retries(const SshTarget& target, const std::function<void()>& responds);
  void start_agent(Dialog& dialog, const SshTarget& target);
  const Build& build_for(const std::string& machine);
  const Secret& password();

  LoginOptions options_;
  const Ports& ports_;
  std::stop_token stop_;
  std::mutex prompting_, reading_, counting_;
  std::condition_variable_any slot_freed_;
  unsigned logins_ = 0;  ///< under way
  std::optional<Secret> password_;
  std::map<std::string, Build> builds_;
};

/// Where this kcluster's build for that architecture is, or else belongs.
Path program_for(const std::string& wanted, const Ports& ports);

}  // namespace kcluster
