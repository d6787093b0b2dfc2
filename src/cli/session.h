#pragma once
#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <optional>

#include "cli/cli11.h"

namespace kcluster {

class CommandHost;
class CommandLog;

/// Options that every command has.
struct Globals {
  std::string rootfs = "/";     ///< the node's root folder
  int verbosity = 0;            ///< -v N
  std::string progress;         ///< "", "lines", "live", "json"
  std::string output = "text";  ///< text, json, yaml, or a template (output.h)
  bool allow_missing_keys = true;  ///< in such a template
  std::string command;          ///< the one that runs: "kcluster upgrade apply"
  bool has_dry_run = false;     ///< the command has that flag, so it changes something
  bool dry_run = false;         ///< it was given; runs() sets both, whoever declared the flag
  std::string vmodule;          ///< taken for kubeadm's sake
  std::shared_ptr<CommandLog> log;  ///< null: nothing is logged
  CommandHost* host = nullptr;      ///< null: this machine
  bool drives_fleet = false;        ///< as in Invocation
};

/// What the command line chose; the parse only notes it, run_app runs it.
struct Session {
  Globals globals;
  std::function<void()> run;
};

/// What the program does where that command is chosen, and no subcommand that says otherwise.
void runs(CLI::App& command, Session& session, std::function<void()> run);

/// --kubeconfig, for commands that talk to a cluster.
void add_kubeconfig(CLI::App& command, std::string& kubeconfig);

/// The value of --timeout. Throws Error (exit usage).
std::chrono::milliseconds parse_timeout(const std::string& text);

/// --NAME and --NAME=false; nullopt: neither was typed.
void add_switch(CLI::App& command, const char* name, std::optional<bool>& target, const char* summary);

/// Declares --dry-run. The command's runner gets its value; the command need not look at it.
CLI::Option* add_dry_run(CLI::App& command,
                         const char* summary = "show what would be done; change nothing");

/// One row of the program's commands.
struct Command {
  const char* name;
  const char* summary;
  void (*add)(CLI::App& command, Session& session);  ///< adds flags, subcommands and sets run
  const char* group = "";  ///< of a top-level command: its heading in --help; empty: hidden
};

void add_init(CLI::App& command, Session& session);
void add_join(CLI::App& command, Session& session);
void add_preflight(CLI::App& command, Session& session);
void add_config(CLI::App& command, Session& session);
void add_etcd(CLI::App& command, Session& session);
void add_status(CLI::App& command, Session& session);
void add_pod_network(CLI::App& command, Session& session);
void add_api_balancer(CLI::App& command, Session& session);
void add_expire_volumes(CLI::App& command, Session& session);
void add_virtual_ip(CLI::App& command, Session& session);
void add_reconfigure(CLI::App& command, Session& session);
void add_encryption(CLI::App& command, Session& session);
void add_reset(CLI::App& command, Session& session);
void add_upgrade(CLI::App& command, Session& session);
void add_node(CLI::App& command, Session& session);
void add_history(CLI::App& command, Session& session);
void add_recover(CLI::App& command, Session& session);
void add_token(CLI::App& command, Session& session);
void add_join_command(CLI::App& command, Session& session);
void add_certs(CLI::App& command, Session& session);
void add_kubeconfig_files(CLI::App& command, Session& session);
void add_completion(CLI::App& command, Session& session);
void add_manual(CLI::App& command, Session& session);
void add_version(CLI::App& command, Session& session);

}  // namespace kcluster
