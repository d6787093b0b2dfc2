#pragma once
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "host/stream.h"
#include "http/http.h"
#include "machines/transport/agent_calls.h"
#include "machines/transport/connection.h"
#include "workflow/fleet_lock_note.h"

namespace kcluster {

/// Another run holds a machine's lock.
class Locked : public Error {
 public:
  Locked(const Error& error, FleetLockHolder holder_) : Error(error), holder(std::move(holder_)) {}
  FleetLockHolder holder;
};

/// A machine, through its agent. Calls from several threads take turns. They throw Unreachable once
/// the connection is lost, and Error for what fails on the machine.
class Remote {
 public:
  using Words = std::vector<std::string>;

  /// `events` gets the progress of its steps, as `--progress json` has it.
  Remote(std::unique_ptr<Connection> connection, Connection::Events events);

  /// Until the connection ends, no other command with -f, and none that is typed there, changes it.
  void lock(const std::string& who);
  /// Waits for a step of an earlier run.
  void attach();
  /// For a dry run: it reports what lock() would remove of interrupted commands.
  void announce_leftovers();
  /// Notes a run in its history, or the end of that run.
  void record(const HistoryEntry& run);
  MachineFacts facts();
  Time now();

  /// For what only reads, or is brief: it ends with the connection. Its input is also the file
  /// "input" in its working directory.
  Ending run_program(const Words& argv, std::string_view input = {});
  /// The same for kcluster. Throws its error, and passes its warnings on.
  void run(const NodeCommand& command, const Tell& warn = {});
  /// What it prints with -o json, whatever its exit code.
  Json query(const NodeCommand& command);
  /// With its output as a user would see it.
  Ending relay(Words words);

  /// As a systemd unit, which goes on without the connection. Throws Error if it fails.
  void step_of_program(const std::string& summary, const Words& argv);
  /// The same for kcluster. Returns what it prints, if that is JSON.
  Json step(const std::string& summary, const NodeCommand& command);
  /// The same in two halves, with other calls between.
  void begin_step(const std::string& summary, const NodeCommand& command);
  bool is_step_running();
  void end_step();

  /// A small file; "" if there is none.
  std::string read(const std::string& path);
  bool has(const std::string& path);
  Words list(const std::string& directory);
  void remove(const Words& paths);
  /// Only for root. One that exists stays as it is.
  void make_directory(const std::string& path);
  /// A new directory on its disk that ends with the connection, or with the next call.
  Path spool();
  void upload(const FileBytes& file, const std::string& path);
  void download(const std::string& path, const std::function<void(std::string_view)>& take);
  /// The last messages of a systemd unit.
  Words journal(const std::string& unit);

  /// Installs the driver's kcluster at that path, and its set-up scripts in kAgentCache.
  void install_kcluster(const std::string& path);
  /// From now on, its programs and steps get that directory as kPackagesVariable.
  void use_packages(const Path& directory);
  /// nullopt: the machine has the files already.
  std::optional<FileSetPreview> preview_files(const FileSet& set, bool even_if_current);
  void write_files(const FileSet& set);

  /// Those that do not answer from there.
  std::vector<TcpTarget> blocked(const std::vector<TcpTarget>& targets);
  /// Those of the API servers that respond with a certificate of that CA.
  Words responding(const Words& urls, const std::string& ca);

  /// Throws if etcd would lose its quorum without this machine.
  void check_quorum();
  /// The same; then it hands over etcd's leadership and the virtual IP. An API server with a
  /// shutdown delay stops before that address moves.
  void prepare_reboot();

  /// Any operation of the agent.
  template <class In, class Out>
  Out call(agent::Operation<In, Out> operation, const std::type_identity_t<In>& request) {
    std::string none;
    return call(operation, request, none);
  }
  template <class Out>
  Out call(agent::Operation<agent::Nothing, Out> operation) {
    return call(operation, {});
  }

  /// The machine's own API server, as its administrator.
  std::shared_ptr<Http> api(Millis timeout = Endpoint().timeout);
  /// The same for requests that do not depend on each other, which the machine sends side by side.
  /// One that gets no response has the status 0, and the reason as its body.
  std::vector<Response> send_to_api(const std::vector<Request>& requests);

 private:
  class Api;

  /// Sends `bytes` after the request, and replaces them by those that follow the result.
  template <class In, class Out>
  Out call(agent::Operation<In, Out> operation, const std::type_identity_t<In>& request,
           std::string& bytes) {
    const auto result = exchange(operation.name, request, bytes);
    try {
      return agent::Wire<Out>::decode(result);
    } catch (const Json::exception&) {
      throw invalid_result(operation.name);
    }
  }
  Json exchange(std::string_view operation, Json request, std::string& bytes);
  static Error invalid_result(std::string_view operation);
  agent::LaunchRequest with_packages(agent::LaunchRequest request);

  std::unique_ptr<Connection> connection_;
  Connection::Events events_;
  std::mutex calling_;
  std::string packages_;
};

/// Throws the program's error or last words, unless it succeeded.
void require_success(const Ending& ending);

}  // namespace kcluster
