#pragma once
#include <chrono>
#include <map>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>

#include "base/json.h"
#include "cli/render.h"

namespace kcluster {

/// The progress of several machines on standard error: a live line each on a terminal, plain lines
/// with the machine's name in a pipe, or JSON. May be used from many threads.
class Board {
 public:
  /// In a pipe, the phases of an action are shown from verbosity 1.
  Board(Progress progress, int verbosity);

  void show(const std::string& machine, Json event);
  /// Leaves the live lines as they are, so that other output can follow.
  void close();

 private:
  struct Line {
    std::string action, detail;
    std::chrono::steady_clock::time_point began;
    bool running = false;
  };

  void update(const std::string& machine, const Json& event);
  void draw(const std::string& above = {});
  void tick(const std::stop_token& stop);

  Progress progress_;
  int verbosity_;
  std::mutex lock_;
  std::map<std::string, Line> lines_;
  std::size_t drawn_ = 0;
  std::jthread ticker_;  ///< last, so that it ends first
};

}  // namespace kcluster
