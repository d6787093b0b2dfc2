#include <CLI/App.hpp>
#include <fmt/format.h>

#include "base/platform.h"
#include "base/program.h"
#include "cli/build_info.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "cli/session.h"
#include "cli/terminal.h"
#include "kubernetes/versions.h"
#include "observe/node.h"

namespace kcluster {
namespace {

#ifdef __clang__
constexpr const char* kCompiler = "clang++ " __clang_version__;
#else
constexpr const char* kCompiler = "g++ " __VERSION__;
#endif

/// kubeadm's keys but goVersion; the Kubernetes minors are what kcluster deploys.
Json facts(const Version& version) {
  Json minors = Json::array();
  for (const auto& row : known_minors()) minors.push_back(fmt::format("v1.{}", row.minor));
  const auto build = build_info();
  return {{"clientVersion",
           {{"major", std::to_string(version.major)},
            {"minor", std::to_string(version.minor)},
            {"gitVersion", version.text()},
            {"gitCommit", build.commit},
            {"gitTreeState", build.state},
            {"buildDate", build.date},
            {"compiler", kCompiler},
            {"platform", fmt::format("linux/{}", architecture)}}},
          {"kubernetes", minors}};
}

/// What init would deploy here: the kubelet's version. Without one, the newest minor.
Version kubernetes_version(const Globals& globals) {
  LocalRunner runner(globals);
  const auto kubelet = Version::parse(kubelet_version(runner.ports().system).value_or(""));
  return kubelet && find_minor(*kubelet) ? *kubelet : Version{1, newest_known_version().minor, 0};
}

void print_version(const Globals& globals) {
  const auto& output = globals.output;
  const auto version =
      called_as_kubeadm() ? kubernetes_version(globals) : *Version::parse(KCLUSTER_VERSION);
  if (output == "json" || output == "yaml") return print_value(facts(version), output);
  if (output == "short") return print_text(fmt::format("{}\n", version.text()));
  if (called_as_kubeadm())
    return print_text(fmt::format("kubeadm version: &version.Info{{Major:\"1\", Minor:\"{}\", GitVersion:\"{}\", "
        "Compiler:\"kcluster\", Platform:\"linux/{}\"}}\n",
        version.minor, version.text(), architecture));
  const auto minors = known_minors();
  print_text(fmt::format("kcluster version v{}, for Kubernetes v1.{} to v1.{}\n", KCLUSTER_VERSION,
             minors.front().minor, minors.back().minor));
  if (const auto build = build_info(); std::string_view(build.date) != "unknown")
    print_text(fmt::format("built from commit {:.12} of {}{}\n", build.commit, build.date,
                           std::string_view(build.state) == "dirty" ? ", with changes" : ""));
}

}  // namespace

void add_version(CLI::App& command, Session& session) {
  command.add_option("-o,--output", session.globals.output, "text (default), short, json or yaml")
      ->check(CLI::IsMember({"text", "short", "json", "yaml"}));
  runs(command, session, [&session] { print_version(session.globals); });
}

}  // namespace kcluster
