#include "agent/hook.h"

#include "base/error.h"
#include "machines/transport/protocol.h"
#include "node/user_phases/named_programs.h"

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
  // A bare name is not looked up: an earlier step of the run may install its package.
  for (const auto& program : first_programs(hook.run))
    if (program.name.starts_with('/') && !ports.files.look(program.name))
      throw Error(
          "the hook " + hook.name + " runs " + program.name + ", which this machine does not have",
          "put it there with `files`, or add `local: true` to run it on your computer");
  if (request.at("action") == "check") return;
  runner.record_phase("hook/" + hook.name);
  run_user_program(hook, request.at("action") == "undo" ? ProgramAction::undo : ProgramAction::run,
                   request.at("facts"), ports);
}

}  // namespace kcluster
