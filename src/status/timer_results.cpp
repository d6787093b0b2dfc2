#include "status/timer_results.h"

#include "base/attempt.h"
#include "base/json_in.h"
#include "host/rfc3339.h"
#include "kubernetes/paths.h"
#include "kubernetes/services.h"

namespace kcluster {
namespace {

Path failure_note(const std::string& timer) {
  return Path(paths::timer_failures) / (timer + ".json");
}

}  // namespace

std::string timer_of_process(const Files& files) {
  const auto groups = files.read("/proc/self/cgroup").value_or("");
  for (const auto& service : known_services()) {
    auto name = Path(service.unit).stem().string();
    if (service.kind == Service::Kind::timer &&
        groups.find("/" + name + ".service\n") != std::string::npos)
      return name;
  }
  return {};
}

void note_timer_result(const std::string& timer, const std::string& error, Time now, Files& files) {
  if (error.empty()) {
    if (files.look(failure_note(timer))) files.remove(failure_note(timer));
    return;
  }
  const auto since = timer_failure(timer, files).value_or(TimerFailure{now, ""}).since;
  const Json note{{"since", rfc3339(since)}, {"error", error}};
  files.make_dir(paths::timer_failures, 0700);
  files.write(failure_note(timer), note.dump(2, ' ', false, Json::error_handler_t::replace) + "\n",
              {0600});
}

std::optional<TimerFailure> timer_failure(const std::string& timer, const Files& files) {
  const auto text = attempt([&] { return files.read(failure_note(timer)).value_or(""); });
  const auto note = parse_json(text.value.value_or(""));
  const auto since = parse_time(string_in(note, "/since"));
  if (!since) return std::nullopt;
  return TimerFailure{*since, string_in(note, "/error")};
}

}  // namespace kcluster
