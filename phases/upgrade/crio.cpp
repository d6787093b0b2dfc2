#include "phases/upgrade/crio.h"

#include <fmt/format.h>

#include "base/error.h"
#include "base/text.h"
#include "kubernetes/paths.h"
#include "kubernetes/versions.h"
#include "manifest/template.h"

namespace kcluster {
namespace {

/// The script ends with "error: WHAT\n  try: REMEDY".
Error error_of_script(const Outcome& outcome) {
  constexpr std::string_view kWhat = "\nerror: ", kRemedy = "\n  try: ";
  const auto text = "\n" + std::string(trim(outcome.err));
  const auto remedy = text.rfind(kRemedy), what = text.rfind(kWhat, remedy);
  if (remedy == std::string::npos || what == std::string::npos)
    return Error(fmt::format("upgrade-runtime.sh ended with exit code {}:{}", outcome.exit, text),
                 "run the same command again");
  return Error(text.substr(what + kWhat.size(), remedy - what - kWhat.size()),
               text.substr(remedy + kRemedy.size()));
}

/// A kcluster that came without its package has no scripts beside it.
void run_runtime_script(std::vector<std::string> arguments, Ports& ports) {
  const auto path = std::string(paths::upgrade) + "/upgrade-runtime.sh";
  ports.files.make_dir(paths::state, 0700);
  ports.files.make_dir(paths::upgrade, 0700);
  ports.files.write(path,
                    std::string(find_template("setup-common.sh").text) +
                        std::string(find_template("upgrade-runtime.sh").text),
                    {0600});
  arguments.insert(arguments.begin(), {"bash", path, "cri-o"});
  const auto outcome = ports.system.run(arguments);
  ports.files.remove(path);
  if (outcome.exit != 0) throw error_of_script(outcome);
}

}  // namespace

bool has_open_runtime_upgrade(const Files& files) {
  return files.look(Path(paths::state) / "runtime-upgrade/unfinished").has_value();
}

bool is_crio_due(const std::string& minor, const std::string& cri_socket, const Ports& ports) {
  const auto wanted = Version::parse(minor + ".0");
  if (!wanted || !wanted->pre.empty() || !wanted->build.empty())
    throw Error("invalid version \"" + minor + "\" in --cri-o", "use a minor version such as 1.36",
                Exit::usage);
  const auto running = ports.cri(cri_socket)->version();
  if (running.name != "cri-o")
    throw Error("this node's runtime is " + running.name, "remove --cri-o", Exit::usage);
  return has_open_runtime_upgrade(ports.files) ||
         !running.version.starts_with(fmt::format("{}.{}.", wanted->major, wanted->minor));
}

void download_crio(const std::string& minor, Ports& ports) {
  run_runtime_script({minor, "--download-only"}, ports);
}

void install_crio(const std::string& minor, Ports& ports) {
  run_runtime_script({minor}, ports);
  tell(ports.tell, {Event::Kind::did, "CRI-O", "installed version " + minor});
}

}  // namespace kcluster
