#include "host/dialog.h"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>
#include <array>
#include <cerrno>

#include "base/error.h"
#include "base/text.h"

namespace kcluster {
namespace {

constexpr std::size_t kLongestLine = 128U << 20, kErrorLines = 30;
constexpr Millis kTick{100};  // between looks at the stop

bool is_ready(int fd, short event, Millis limit) {
  pollfd wanted{fd, event, 0};
  return ::poll(&wanted, 1, static_cast<int>(limit.count())) > 0;
}

std::pair<Fd, Fd> input_pipe() {
  int ends[2];
  checked(::pipe2(ends, O_CLOEXEC));
  checked(::fcntl(ends[1], F_SETFL, O_NONBLOCK));
  return {Fd(ends[0]), Fd(ends[1])};
}

}  // namespace

bool LineReader::hangs_up() const { return is_ready(fd_, POLLRDHUP, Millis(0)); }

bool LineReader::read_more(Millis limit) {
  if (buffer_.size() > kLongestLine)
    throw Error("a line of input is longer than " + size_limit_text(kLongestLine));
  if (ended_ || (gives_up_ && gives_up_()) || !is_ready(fd_, POLLIN, limit)) return false;
  std::array<char, 65536> block;
  const auto count = ::read(fd_, block.data(), block.size());
  if (count > 0)
    buffer_.append(block.data(), static_cast<std::size_t>(count));
  else
    ended_ = count == 0 || (errno != EAGAIN && errno != EINTR);
  return true;
}

std::optional<std::string> LineReader::next(Millis limit) {
  while ((searched_ = buffer_.find('\n', searched_)) == buffer_.npos) {
    searched_ = buffer_.size();
    if (!read_more(limit)) return std::nullopt;
  }
  auto line = buffer_.substr(0, searched_);
  buffer_.erase(0, std::exchange(searched_, 0) + 1);
  return line;
}

std::optional<std::string> LineReader::take(std::size_t size, Millis limit) {
  while (buffer_.size() < size)
    if (!read_more(limit)) return std::nullopt;
  auto bytes = buffer_.substr(0, size);
  buffer_.erase(0, size);
  searched_ = 0;
  return bytes;
}

Dialog::Dialog(const std::vector<std::string>& argv, std::stop_token stop)
    : Dialog(argv, std::move(stop), input_pipe()) {}

Dialog::Dialog(const std::vector<std::string>& argv, std::stop_token stop, std::pair<Fd, Fd> input)
    : stop_(std::move(stop)),
      child_(argv, input.first.get()),
      input_(std::move(input.second)),
      out_(child_.out(), [this] { return gives_up(); }),
      err_(child_.err(), [this] { return gives_up(); }) {}

void Dialog::send(std::string_view bytes) {
  const std::lock_guard held(sending_);
  while (!bytes.empty() && !stop_.stop_requested()) {
    if (!is_ready(input_.get(), POLLOUT, kTick)) continue;
    const auto count = ::write(input_.get(), bytes.data(), bytes.size());
    if (count < 0 && errno != EAGAIN && errno != EINTR) return;
    if (count > 0) bytes.remove_prefix(static_cast<std::size_t>(count));
  }
}

void Dialog::limit_time(std::optional<Millis> span) {
  deadline_ = span ? std::optional(std::chrono::steady_clock::now() + *span) : std::nullopt;
}

/// Only so many at a time, since the program may print them without end.
void Dialog::read_errors() {
  constexpr std::size_t kLinesAtOnce = 10000, kLongestKept = 4096;
  for (std::size_t count = 0; count < kLinesAtOnce; ++count) {
    const auto error = err_.next(out_.ended() ? kTick : Millis(0));
    if (!error) return;
    if (takes_ && takes_(*error)) continue;
    if (errors_.size() == kErrorLines) errors_.erase(errors_.begin());
    errors_.emplace_back(trim(*error).substr(0, kLongestKept));
  }
}

std::optional<std::string> Dialog::receive(std::optional<std::size_t> size) {
  for (;;) {
    auto line = size ? out_.take(*size, kTick) : out_.next(kTick);
    read_errors();
    if (stop_.stop_requested()) throw Interrupted();
    if (line || out_.ended() || timed_out()) return line;
  }
}

}  // namespace kcluster
