#pragma once
#include <functional>
#include <future>
#include <map>
#include <string>
#include <vector>

namespace kcluster {

/// A queue of jobs for each machine. Jobs run side by side unless they share a machine. What a job
/// throws cancels those behind it, and is thrown by whoever waits for them.
class Queues {
 public:
  /// Returns at once. The job starts when all of these machines, at least one, are free.
  void add(const std::vector<std::string>& machines, std::function<void()> job);
  void await(const std::string& machine) const;
  void await_all() const;

 private:
  std::map<std::string, std::shared_future<void>> last_;  ///< their end waits for the jobs
};

}  // namespace kcluster
