#pragma once
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "cli/command_host.h"
#include "machines/transport/protocol.h"
#include "tests/fleet/simulator/computer.h"

namespace kcluster::simulated {

/// From now on, what a thread prints goes to the Process that it runs.
void capture_standard_output();

/// One kcluster on a simulated machine, from its command line to its exit code.
class Process : public CommandHost {
 public:
  Process(Computer& computer, std::map<std::string, std::string> environment);

  Ending run(const Words& words);
  void print(std::string_view text);
  std::size_t printed_size() const;
  /// Its warnings and notices, as `--progress json` has them.
  std::vector<Json> events() const;

  Platform platform() override;
  std::unique_ptr<Connection> connect(const SshTarget& target,
                                      const std::function<void()>& responds) override;
  void show(const std::string&, const Json&) override {}

 protected:
  Computer& computer() const { return computer_; }

 private:
  Computer& computer_;
  std::map<std::string, std::string> environment_;
  Report report_;
  mutable std::mutex mutex_;
  std::string printed_;
  std::vector<Json> events_;
};

}  // namespace kcluster::simulated
