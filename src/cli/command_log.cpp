#include "cli/command_log.h"

#include <fcntl.h>
#include <spdlog/logger.h>
#include <spdlog/sinks/ringbuffer_sink.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <unistd.h>

#include <algorithm>
#include <map>
#include <mutex>
#include <set>

#include "base/attempt.h"
#include "base/text.h"
#include "cli/render.h"
#include "diagnosis/mask.h"
#include "host/real_files.h"
#include "host/rfc3339.h"
#include "phases/backup/archive.h"
#include "report/printable.h"

namespace kcluster {
namespace {

using Level = spdlog::level::level_enum;

constexpr std::size_t kLogsKept = 20;  // of each command: a timer must not push out an upgrade's
constexpr std::size_t kLinesBeforeFile = 200;
constexpr std::size_t kTimeSize = std::string_view("20261225T140000Z").size();
constexpr std::string_view kFailure = " [error] error: ";

/// "certs-renew.log" of "20261225T140000Z-812-certs-renew.log"; "" if it is not a name of ours.
std::string command_of(const std::string& name) {
  if (name.find("Z-") != kTimeSize - 1 || !name.ends_with(".log")) return {};
  const auto dash = name.find_first_not_of("0123456789", kTimeSize + 1);
  return name[dash] == '-' ? name.substr(dash + 1) : "";
}

std::string log_name(const std::string& command, Time now) {
  const auto words = split(command.substr(command.find(' ') + 1), ' ');
  return fmt::format("{}-{}-{}.log", time_stamp(now), ::getpid(), join(words, "-"));
}

std::vector<std::string> newest_first(const Path& directory, const Files& files) {
  auto names = files.list(directory).value_or(std::vector<std::string>{});
  std::erase_if(names, [](const auto& name) { return command_of(name).empty(); });
  std::ranges::reverse(names);
  return names;
}

/// Not through spdlog's file sink, which would create it readable by everybody.
std::FILE* create_log(const Path& directory, const std::string& name) {
  RealFiles files;
  if (!files.look(directory)) files.make_dir(directory, 0700);
  std::size_t logs = 1;
  for (const auto& old : newest_first(directory, files))
    if (command_of(old) == command_of(name) && ++logs > kLogsKept) files.remove(directory / old);
  const int fd = ::open((directory / name).c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  return fd < 0 ? nullptr : ::fdopen(fd, "w");
}

spdlog::logger logger_for(std::FILE* file) {
  using Sink = spdlog::sinks::stdout_sink_base<spdlog::details::console_nullmutex>;
  spdlog::logger logger("", std::make_shared<Sink>(file));
  logger.set_pattern("%Y-%m-%dT%T.%eZ [%l] %v", spdlog::pattern_time_type::utc);
  return logger;
}

class LoggedHttp : public Http {
 public:
  LoggedHttp(std::shared_ptr<Http> peer, std::string url, std::shared_ptr<CommandLog> log)
      : peer_(std::move(peer)), url_(std::move(url)), log_(std::move(log)) {}

  Response get(const std::string& path) const override {
    return call("GET", path, [&] { return peer_->get(path); });
  }
  Response send(const Request& request) override {
    return call(request.method, request.path, [&] { return peer_->send(request); });
  }

 private:
  Response call(const std::string& method, const std::string& path, const auto& send) const {
    try {
      auto response = send();
      log_->request(method, url_ + path, std::to_string(response.status));
      return response;
    } catch (const Error& error) {
      log_->request(method, url_ + path, error.what());
      throw;
    }
  }

  std::shared_ptr<Http> peer_;
  std::string url_;
  std::shared_ptr<CommandLog> log_;
};

}  // namespace

struct CommandLog::State {
  using Early = spdlog::sinks::ringbuffer_sink_st;

  /// Line by line, so that a peer's text cannot pass for an entry of its own.
  void write(spdlog::logger& to, Level level, const std::string& text) const {
    for (const auto& line : split(mask_text(printable(conceal(text))), '\n'))
      if (!line.empty()) to.log(level, spdlog::string_view_t(line));
  }

  std::mutex lock;
  Conceal conceal;
  std::chrono::steady_clock::time_point began = std::chrono::steady_clock::now();
  std::unique_ptr<std::FILE, int (*)(std::FILE*)> file{nullptr, std::fclose};
  std::shared_ptr<Early> early = std::make_shared<Early>(kLinesBeforeFile);  ///< null after keep()
  spdlog::logger log{"", early};
  std::optional<spdlog::logger> requests;
  std::map<std::string, std::string> waiting;  ///< the last reason of each wait
};

CommandLog::CommandLog(const std::string& command_line, Conceal conceal)
    : state_(std::make_unique<State>()) {
  state_->conceal = std::move(conceal);
  state_->write(state_->log, Level::info, "kcluster v" KCLUSTER_VERSION ": " + command_line);
}

CommandLog::~CommandLog() = default;

void CommandLog::keep(const Path& directory, const std::string& command, Time now) {
  const std::lock_guard guard(state_->lock);
  const auto early = std::move(state_->early);
  if (!early) return;
  const auto file = attempt([&] { return create_log(directory, log_name(command, now)); });
  if (!file || !*file) return;
  state_->file.reset(*file);
  state_->log = logger_for(*file);
  for (const auto& line : early->last_raw())
    state_->log.log(line.time, {}, line.level, line.payload);
}

void CommandLog::show_requests() {
  const std::lock_guard guard(state_->lock);
  state_->requests = logger_for(stderr);
}

void CommandLog::event(const Event& event) {
  const std::lock_guard guard(state_->lock);
  if (event.kind == Event::Kind::amount) return;
  if (event.kind == Event::Kind::waiting &&
      std::exchange(state_->waiting[event.subject], event.text) == event.text)
    return;
  const bool bad = event.kind == Event::Kind::warning || event.kind == Event::Kind::failed;
  auto line = fmt::format("{} [{}] {}", event_name(event.kind), event.subject, event.text);
  if (event.to != std::chrono::steady_clock::time_point()) {
    const auto seconds = [&](auto at) { return std::chrono::duration<double>(at - state_->began); };
    line += fmt::format(" (ran from {:.2f} s to {:.2f} s)", seconds(event.from).count(),
                        seconds(event.to).count());
  }
  state_->write(state_->log, bad ? Level::warn : Level::info, line);
}

void CommandLog::request(const std::string& method, const std::string& url,
                         const std::string& outcome) {
  const std::lock_guard guard(state_->lock);
  const auto line = fmt::format("{} {} ({})", method, url, outcome);
  if (state_->requests) state_->write(*state_->requests, Level::info, line);
  if (method != "GET") state_->write(state_->log, Level::info, line);
}

void CommandLog::succeeded() {
  const std::lock_guard guard(state_->lock);
  state_->write(state_->log, Level::info, "exit code 0");
}

void CommandLog::failed(const Error& error) {
  const std::lock_guard guard(state_->lock);
  state_->write(state_->log, Level::err,
                fmt::format("{}exit code {}", render(error), static_cast<int>(error.exit)));
}

std::shared_ptr<Http> logged(std::shared_ptr<Http> peer, std::string url,
                             std::shared_ptr<CommandLog> log) {
  return std::make_shared<LoggedHttp>(std::move(peer), std::move(url), std::move(log));
}

std::optional<LoggedFailure> last_failure(const Path& directory, const Files& files) {
  std::set<std::string> commands;
  for (const auto& name : newest_first(directory, files)) {
    if (!commands.insert(command_of(name)).second) continue;
    for (const auto& line : split(files.read(directory / name).value_or(""), '\n'))
      if (const auto at = line.find(kFailure); at != line.npos && at == line.find(' '))
        return LoggedFailure{directory / name, line.substr(at + kFailure.size())};
  }
  return std::nullopt;
}

}  // namespace kcluster
