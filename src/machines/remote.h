#pragma once
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "base/json.h"
#include "host/dialog.h"
#include "host/stream.h"
#include "host/system.h"
#include "http/http.h"
#include "plan/machines/plan.h"

namespace kcluster {

/// A machine, through its agent. Calls from several threads take turns. They throw Unreachable once
/// the connection is lost, and Error for what fails on the machine.
class Remote {
 public:
  /// `events` gets the progress of its steps, as `--progress json` has it.
  Remote(std::unique_ptr<Dialog> dialog, std::function<void(const Json&)> events);

  Json call(const std::string& operation, Json request = Json::object());
  MachineFacts facts();

  /// For what only reads, or is brief: it ends with the connection. Its input is also the file
  /// "input" in its working directory.
  Outcome run(const std::vector<std::string>& argv, std::string_view input = {});
  /// What a command of kcluster prints with -o json, whatever its exit code.
  Json query(std::vector<std::string> words, std::string_view input = {});
  /// As a systemd unit, which goes on without the connection. Returns its standard output; throws
  /// Error if it fails.
  std::string step(const std::string& summary, const std::vector<std::string>& argv,
                   std::string_view input = {});
  /// The same in two halves, with other calls between.
  void begin_step(const std::string& summary, const std::vector<std::string>& argv);
  void end_step();

  /// A small file; "" if there is none.
  std::string read(const std::string& path);

  void upload(const FileBytes& file, const std::string& path);
  void download(const std::string& path, const std::function<void(std::string_view)>& take);
  /// The machine's own API server, as its administrator.
  std::shared_ptr<Http> api(Millis timeout = Endpoint().timeout);
  /// The same for requests that do not depend on each other, which the machine sends side by side.
  /// One that gets no response has the status 0, and the reason as its body.
  std::vector<Response> send_to_api(const std::vector<Request>& requests);

 private:
  /// Sends `bytes` after the request, and replaces them by those that follow the result.
  Json exchange(const std::string& operation, Json request, std::string& bytes);

  std::unique_ptr<Dialog> dialog_;
  std::function<void(const Json&)> events_;
  std::mutex calling_;
  std::jthread heartbeat_;  ///< last, so that it ends first
};

/// The remedy for a failed preflight check; `kcluster apply` has no flag for it.
inline constexpr const char* kIgnoreInFile =
    "fix that, or list the check in nodeRegistration.ignorePreflightErrors of an InitConfiguration";

/// Throws the error that the command printed, unless it succeeded.
void require_success(const Outcome& outcome);

}  // namespace kcluster
