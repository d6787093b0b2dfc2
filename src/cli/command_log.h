#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/error.h"
#include "base/event.h"
#include "host/clock.h"
#include "host/files.h"
#include "http/http.h"

namespace kcluster {

/// What one command did, with secrets masked. It stays in memory until keep() gives it a file, so
/// that commands which only read leave none. Any thread may write to it. A log that cannot be
/// written never fails its command: the disk may be full, or the user not root.
class CommandLog {
 public:
  /// Removes the command line's own secrets from a text, whatever they look like.
  using Conceal = std::function<std::string(std::string)>;
  CommandLog(const std::string& command_line, Conceal conceal);
  ~CommandLog();

  /// Writes the log to DIRECTORY/TIME-PID-COMMAND.log (0600) from now on, and removes all but the
  /// newest 20 logs of that command. Only the first call counts.
  void keep(const Path& directory, const std::string& command, Time now);
  /// Prints every HTTP request to stderr from now on (-v 2).
  void show_requests();

  void event(const Event& event);
  /// Never with a body. Only requests that change something go to the file.
  void request(const std::string& method, const std::string& url, const std::string& outcome);
  void succeeded();
  void failed(const Error& error);

 private:
  struct State;
  std::unique_ptr<State> state_;
};

/// The peer at `url`, with its requests logged.
std::shared_ptr<Http> logged(std::shared_ptr<Http> peer, std::string url,
                             std::shared_ptr<CommandLog> log);

struct LoggedFailure {
  std::string log, error;  ///< the file, and the first line of the error
};
/// The newest failure of a command that has not been run again since.
std::optional<LoggedFailure> last_failure(const Path& directory, const Files& files);

}  // namespace kcluster
