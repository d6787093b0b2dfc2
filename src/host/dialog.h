#pragma once
#include <functional>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "host/child.h"
#include "host/clock.h"
#include "host/fd.h"

namespace kcluster {

/// Splits what arrives on a descriptor into lines. Throws Error for one of more than 128 MiB.
class LineReader {
 public:
  /// While `gives_up` says so, no call waits for more, however steadily bytes arrive.
  explicit LineReader(int fd, std::function<bool()> gives_up = {})
      : fd_(fd), gives_up_(std::move(gives_up)) {}

  /// The next line without its newline; nullopt if none is complete within `limit`, or at the end.
  std::optional<std::string> next(Millis limit);
  /// The next `size` bytes, whatever they are; nullopt as for next().
  std::optional<std::string> take(std::size_t size, Millis limit);
  /// Whether the other end is closed, even if lines are still to be read.
  bool hangs_up() const;
  bool ended() const { return ended_; }

 private:
  bool read_more(Millis limit);

  int fd_;
  std::function<bool()> gives_up_;
  std::string buffer_;
  std::size_t searched_ = 0;
  bool ended_ = false;
};

/// A program that is spoken to over its standard input and output, until its owner goes.
class Dialog {
 public:
  /// Throws std::system_error, ENOENT when there is no such program.
  Dialog(const std::vector<std::string>& argv, std::stop_token stop);

  /// From any thread. What is sent to a program that has ended is lost: receive() shows that.
  void send(std::string_view bytes);
  /// nullopt: it has ended, or the time limit has passed. Throws Interrupted.
  /// With a size, it returns that many bytes instead of a line.
  std::optional<std::string> receive(std::optional<std::size_t> size = {});
  /// Limits receive() to that long from now; nullopt removes the limit.
  void limit_time(std::optional<Millis> span);
  bool timed_out() const { return deadline_ && std::chrono::steady_clock::now() > *deadline_; }
  /// The last lines of its standard error.
  const std::vector<std::string>& errors() const { return errors_; }
  /// From now on receive() shows it each line of standard error, and drops those that it takes.
  void filter_errors(std::function<bool(std::string_view)> takes) { takes_ = std::move(takes); }

 private:
  Dialog(const std::vector<std::string>& argv, std::stop_token stop, std::pair<Fd, Fd> input);
  bool gives_up() const { return stop_.stop_requested() || timed_out(); }
  void read_errors();

  std::stop_token stop_;
  Child child_;
  Fd input_;
  LineReader out_, err_;
  std::vector<std::string> errors_;
  std::function<bool(std::string_view)> takes_;
  std::optional<std::chrono::steady_clock::time_point> deadline_;
  std::mutex sending_;
};

}  // namespace kcluster
