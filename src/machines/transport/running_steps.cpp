#include "machines/transport/running_steps.h"

#include <utility>

#include "base/json_in.h"

namespace kcluster {

class RunningSteps::Watched : public Connection {
 public:
  Watched(RunningSteps& steps, std::string machine, std::unique_ptr<Connection> connection)
      : steps_(steps), machine_(std::move(machine)), connection_(std::move(connection)) {}

  Json exchange(const Json& request, std::string& bytes, const Events& events) override {
    const auto operation = string_in(request, "/op");
    if (operation == "step" || operation == "step-begin") begin(string_in(request, "/summary"));
    try {
      auto response = connection_->exchange(request, bytes, events);
      if (operation == "step" || operation == "step-end" ||
          (operation == "step-begin" && !response.contains("result")))
        end();
      return response;
    } catch (const Unreachable&) {
      end();  // nothing is known of that machine any more
      throw;
    }
  }

 private:
  void begin(const std::string& summary) {
    const std::lock_guard held(steps_.lock_);
    steps_.summaries_[machine_] = summary;
  }

  void end() {
    const std::lock_guard held(steps_.lock_);
    steps_.summaries_.erase(machine_);
  }

  RunningSteps& steps_;
  std::string machine_;
  std::unique_ptr<Connection> connection_;
};

std::unique_ptr<Connection> RunningSteps::watch(const std::string& machine,
                                                std::unique_ptr<Connection> connection) {
  return std::make_unique<Watched>(*this, machine, std::move(connection));
}

std::vector<std::string> RunningSteps::list() const {
  const std::lock_guard held(lock_);
  std::vector<std::string> steps;
  steps.reserve(summaries_.size());
  for (const auto& [machine, summary] : summaries_)
    steps.push_back(std::string(machine).append(": ").append(summary));
  return steps;
}

}  // namespace kcluster
