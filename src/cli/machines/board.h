#pragma once
#include <chrono>
#include <map>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "base/json.h"
#include "cli/render.h"

namespace kcluster {

/// The progress of several machines on standard error: a live line each on a terminal, plain lines
/// with the machine's name in a pipe, or JSON. May be used from many threads.
class Board {
 public:
  /// In a pipe, the phases of an action are shown from verbosity 1.
  /// `interrupt`: an action that ends after it has not failed, since its step goes on.
  Board(Progress progress, int verbosity, std::stop_token interrupt = {});

  void show(const std::string& machine, Json event);
  /// Warnings wait until close() or the next action, so that each names all its machines.
  void hold_warnings();
  /// Whether it prints warnings for a person to read. It prints each text only once.
  bool prints_warnings() const;
  /// Leaves the live lines as they are, so that other output can follow.
  void close();

 private:
  struct Line {
    std::string action, detail;
    std::chrono::steady_clock::time_point began;
    bool running = false;
  };

  struct Warning {
    std::string text;
    std::vector<std::string> machines = {};
    std::size_t named = 0;  ///< how many of those have been printed
  };

  void say(const std::string& machines, const std::string& words);
  void warn(const std::string& machine, const std::string& text);
  void print_warnings();
  void update(const std::string& machine, const Json& event);
  void draw(const std::string& above = {});
  void tick(const std::stop_token& stop);

  Progress progress_;
  int verbosity_;
  std::stop_token interrupt_;
  std::mutex lock_;
  std::map<std::string, Line> lines_;
  std::vector<Warning> warnings_;
  bool holds_warnings_ = false;
  std::size_t drawn_ = 0;
  std::jthread ticker_;  ///< last, so that it ends first
};

}  // namespace kcluster
