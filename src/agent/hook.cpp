#include "agent/hook.h"

#include "base/error.h"
#include "machines/transport/protocol.h"

namespace kcluster {

void run_requested_hook(const Json& request, Runner& runner) {
  auto& ports = runner.ports();
  const UserProgram hook{request.at("name"),
                         "",
                         request.at("run"),
                         request.at("undo"),
                         Seconds(request.at("seconds").get<Seconds::rep>()),
                         request.at("retry")};
  require_trusted_program(hook.run, ports.files);
  require_trusted_program(hook.undo, ports.files);
  if (const auto program = program_path(hook.run); !program.empty() && !ports.files.look(program))
    throw Error("the hook " + hook.name + " runs " + program + ", which this machine does not have",
                "put it there with `files`, or add `local: true` to run it on your computer");
  if (request.at("action") == "check") return;
  runner.record_phase("hook/" + hook.name);
  run_user_program(hook, request.at("action") == "undo" ? ProgramAction::undo : ProgramAction::run,
                   request.at("facts"), ports);
}

}  // namespace kcluster
