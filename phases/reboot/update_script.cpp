#include "phases/reboot/update_script.h"

#include "host/memory_stream.h"
#include "machines/transport/protocol.h"
#include "manifest/template.h"

namespace kcluster {
namespace {

constexpr const char* kStateFile = "/var/lib/kcluster/update/state";

std::string script() {
  return std::string(find_template("setup-common.sh").text) +
         std::string(find_template("update-packages.sh").text);
}

}  // namespace

PackageUpdate list_update(const std::vector<std::string>& versions, bool dry_run, Remote& remote) {
  std::vector<std::string> argv{"bash", "./input", dry_run ? "preview" : "list"};
  argv.insert(argv.end(), versions.begin(), versions.end());
  const auto ending = remote.run_program(argv, script());
  require_success(ending);
  return parse_package_update(ending.out);
}

void run_update_step(const std::vector<std::string>& words, Remote& remote) {
  const auto path = std::string(kAgentCache) + "/update-packages.sh";
  remote.upload(MemoryBytes(script()), path);
  std::vector<std::string> argv{"bash", path};
  argv.insert(argv.end(), words.begin(), words.end());
  remote.step_of_program(words.front() + " the update", argv);
}

PackageUpdate::State update_state(Remote& remote) {
  const auto state = remote.read(kStateFile);
  return parse_package_update("state " + (state.empty() ? "none" : state)).state;
}

}  // namespace kcluster
