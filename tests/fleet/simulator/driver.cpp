#include "tests/fleet/simulator/driver.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "http/api_path.h"
#include "tests/fleet/simulator/session.h"
#include "tests/fleet/simulator/site.h"

namespace kcluster::simulated {
namespace {

/// Without what differs from run to run, such as the name of a pod.
std::string call_title(const Json& request) {
  auto operation = string_in(request, "/op");
  if (request.contains("summary")) return operation + " " + string_in(request, "/summary");
  if (operation == "api") {
    const auto path = ApiPath::parse(string_in(request, "/path")).value_or(ApiPath());
    return fmt::format("api {} {}{}", string_in(request, "/method"), path.resource,
                       path.query.contains("dryRun") ? " (dryRun)" : "");
  }
  if (!request.contains("argv")) return operation;
  auto words = request.at("argv").get<Words>();
  std::erase_if(words, [](const auto& word) {
    return word.find('=') != std::string::npos || word.starts_with(kAgentCache);
  });
  return operation + " " + join(words, " ");
}

}  // namespace

class DriverProcess::Line : public Connection {
 public:
  Line(DriverProcess& driver, Computer& machine)
      : driver_(driver), name_(machine.name), session_(machine) {}

  Json exchange(const Json& request, std::string& bytes, const Events& events) override {
    const auto call = driver_.note_call(name_, request);
    if (const auto* pretended = driver_.liar_.pretended(call)) {
      bytes.clear();
      return driver_.note_response(call, *pretended, true);
    }
    if (call != driver_.fatal_call_)
      return driver_.note_response(
          call, driver_.liar_.respond(name_, request, session_.answer(request, bytes, events)),
          false);
    const auto response = attempt([&] { return session_.answer(request, bytes, events); });
    driver_.strike();
    session_.require_machine();  // the response is lost with it
    return response.value.value();
  }

 private:
  DriverProcess& driver_;
  std::string name_;
  AgentSession session_;
};

DriverProcess::DriverProcess(Computer& computer, const std::string& user, Json fatal_call,
                             std::function<bool()> strike, Json lies)
    : Process(computer, {{"HOME", "/root"}, {"PATH", "/usr/sbin:/usr/bin"}, {"USER", user}}),
      fatal_call_(std::move(fatal_call)),
      strike_(std::move(strike)),
      liar_(std::move(lies)) {}

std::unique_ptr<Connection> DriverProcess::connect(const SshTarget& target,
                                                   const std::function<void()>& responds) {
  auto& computers = computer().site.computers;
  {
    const std::lock_guard held(logging_);
    if (killed_) throw Interrupted();
    logins_.push_back(Json::array({target.host, target.needs_known_key}));
  }
  if (!computers.contains(target.host)) throw Unreachable("no route to " + target.host);
  auto line = std::make_unique<Line>(*this, computers.at(target.host));
  responds();
  computer().site.clock.sleep(Millis(100));  // the login; by its end every machine has responded
  return line;
}

Json DriverProcess::note_call(const std::string& machine, const Json& request) {
  const auto title = call_title(request);
  const std::lock_guard held(logging_);
  if (killed_) throw Interrupted();
  calls_.push_back({machine, title, ++counts_[{machine, title}]});
  return calls_.back();
}

Json DriverProcess::note_response(const Json& call, Json response, bool is_pretended) {
  const std::lock_guard held(logging_);
  struck_ |= is_pretended;
  if (liar_.records()) responses_.push_back({{"call", call}, {"response", response}});
  return response;
}

void DriverProcess::strike() {
  const bool kills = strike_();
  const std::lock_guard held(logging_);
  struck_ = true;
  killed_ = kills;
  if (kills) throw Interrupted();
}

void DriverProcess::show(const std::string& machine, const Json& event) {
  const auto size = printed_size();
  const std::lock_guard held(logging_);
  if (killed_) return;
  progress_.push_back(event);
  progress_.back().update({{"machine", machine}, {"printed", size}});
}

Json DriverProcess::log() const {
  const std::lock_guard held(logging_);
  return {{"calls", calls_},
          {"progress", progress_},
          {"struck", struck_},
          {"logins", logins_},
          {"responses", responses_}};
}

}  // namespace kcluster::simulated
