#include "tests/fleet/simulator/process.h"

#include <cstdio>

#include "cli/app.h"
#include "phases/catalog/catalog.h"
#include "tests/fleet/simulator/network.h"
#include "tests/fleet/simulator/site.h"

namespace kcluster::simulated {
namespace {

thread_local Process* current_process = nullptr;

ssize_t print_in_process(void*, const char* bytes, std::size_t size) {
  if (current_process != nullptr) current_process->print({bytes, size});
  return static_cast<ssize_t>(size);
}

}  // namespace

void capture_standard_output() {
  stdout = ::fopencookie(nullptr, "w", {.write = print_in_process});
  std::setvbuf(stdout, nullptr, _IONBF, 0);
}

Process::Process(Computer& computer, std::map<std::string, std::string> environment)
    : computer_(computer), environment_(std::move(environment)) {}

Ending Process::run(const Words& words) {
  auto* const parent = std::exchange(current_process, this);
  Outcome outcome;
  std::string error_file;
  try {
    run_command(words, *this);
  } catch (const Error& error) {
    outcome.exit = static_cast<int>(error.exit);
    error_file = error_file_text(error);
  } catch (const std::exception& error) {
    const std::lock_guard held(computer_.site.mutex);
    computer_.site.incidents.push_back(std::string("kcluster crashed: ") + error.what());
    outcome = {1, "", error.what()};
  }
  current_process = parent;
  outcome.out = printed_;
  for (const auto& event : events()) outcome.err += message_line(event);
  const std::lock_guard held(computer_.site.mutex);
  computer_.reconcile();
  return ending_of(std::move(outcome), error_file);
}

void Process::print(std::string_view text) {
  const std::lock_guard held(mutex_);
  printed_ += text;
}

std::size_t Process::printed_size() const {
  const std::lock_guard held(mutex_);
  return printed_.size();
}

std::vector<Json> Process::events() const {
  const std::lock_guard held(mutex_);
  return events_;
}

Platform Process::platform() {
  const auto variable = [this](const std::string& name) {
    return environment_.contains(name) ? std::optional(environment_.at(name)) : std::nullopt;
  };
  const auto note = [this](const Event& event) {
    if (event.kind != Event::Kind::warning && event.kind != Event::Kind::notice) return;
    const std::lock_guard held(mutex_);
    events_.push_back({{"event", event.kind == Event::Kind::warning ? "warning" : "notice"},
                       {"subject", event.subject},
                       {"text", event.text}});
  };
  return {{*computer_.files, *computer_.system, computer_.site.clock, report_,
           [this](const Endpoint& peer) { return dial(computer_, peer.url); },
           [this](const std::string&) { return computer_.runtime; }, variable, note,
           [this](const EtcdAccess& access) { return open_etcd(computer_, access); }},
          feature_catalog()};
}

std::unique_ptr<Connection> Process::connect(const SshTarget&, const std::function<void()>&) {
  throw Error("a step on a machine has no ssh");
}

}  // namespace kcluster::simulated
