#pragma once
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>

#include "base/error.h"
#include "config/machines.h"
#include "host/dialog.h"
#include "ports/ports.h"

namespace kcluster {

/// No connection to a machine, for a reason that may pass: it is off, or the network is down.
class Unreachable : public Error {
 public:
  using Error::Error;
};

struct LoginOptions {
  bool accept_new_host_keys = false;
  bool terminal = false;  ///< ssh may ask about host keys and for passphrases
  std::function<Secret()> sudo_password;
};

/// Gets from a machine's address to its running agent, through ssh and sudo. Shared by all threads:
/// it prompts for one machine at a time, and for the sudo password once.
class Login {
 public:
  Login(LoginOptions options, const Ports& ports, std::stop_token stop)
      : options_(std::move(options)), ports_(ports), stop_(std::move(stop)) {}

  /// Throws Unreachable, or Error with the cause and its remedy. `responds` is called once the
  /// machine's sshd has responded, before any prompt, and may throw to give up.
  std::unique_ptr<Dialog> open(const SshTarget& target, const std::function<void()>& responds);

 private:
  struct Build {
    std::string bytes, digest;
  };

  std::unique_ptr<Dialog> dial(const SshTarget& target, const char* batch_mode);
  void start_agent(Dialog& dialog);
  const Build& build_for(const std::string& machine);
  const Secret& password();

  LoginOptions options_;
  const Ports& ports_;
  std::stop_token stop_;
  std::mutex prompting_, reading_;
  std::optional<Secret> password_;
  std::map<std::string, Build> builds_;
};

}  // namespace kcluster
