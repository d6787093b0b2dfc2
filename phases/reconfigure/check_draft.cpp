#include <fmt/format.h>
#include <string>
#include <tuple>
#include <vector>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "diagnosis/mask.h"
#include "kubernetes/control_plane.h"
#include "manifest/pod_items.h"
#include "phases/reconfigure/configure.h"
#include "phases/reconfigure/draft.h"
#include "plan/pods/args.h"
#include "plan/pods/manual_changes.h"
#include "status/health_probes.h"

namespace kcluster {
namespace {

/// How Go's two flag parsers begin a complaint.
constexpr std::string_view kUnknown[] = {"unknown flag: --", "flag provided but not defined: -"};
constexpr std::string_view kInvalid[] = {"invalid argument ", "invalid value ", "invalid boolean ",
                                         "bad flag syntax"};

std::string nearest_flag(const std::string& flag, const std::string& help) {
  std::vector<std::string> known;
  for (const auto& line : split(help, '\n'))
    if (const auto text = trim(line); text.starts_with("--"))
      known.emplace_back(text.substr(2, text.find(' ') - 2));
  const auto near = did_you_mean(flag, known);
  return near ? "did you mean " + *near + "?" : "check the component's reference for this version";
}

/// For a flag that nobody has just typed. "": the stored configuration does not have it.
std::string stored_flag_remedy(const std::string& component, const std::string& flag,
                               const ClusterConfiguration& stored) {
  const std::tuple<const char*, const char*, const std::vector<Arg>&> places[] = {
      {"kube-apiserver", "apiServer", stored.api_server.extra_args},
      {"kube-controller-manager", "controllerManager", stored.controller_manager.extra_args},
      {"kube-scheduler", "scheduler", stored.scheduler.extra_args},
      {"etcd", "etcd.local", stored.local_etcd.extra_args}};
  for (const auto& [name, key, args] : places)
    if (component == name && last_value(args, flag))
      return fmt::format(
          "it stands in {0}.extraArgs of the ConfigMap kube-system/kubeadm-config, but not in the "
          "manifest; remove it from your file, if that has it, and on a control plane run: "
          "kcluster reconfigure apply --unset {0}.extraArgs.{1}",
          key, flag);
  return {};
}

/// With --help last, a component parses the flags before it and exits without starting.
void check_flags(const std::string& component, std::vector<std::string> argv,
                 const ClusterConfiguration& stored, const RunComponent& run, const Tell& sink) {
  argv.emplace_back("--help");
  const auto output = attempt([&] { return run(component, argv); });
  if (!output)
    return tell(sink,
                {Event::Kind::warning, component, "its new flags were not checked: " + output.why});
  for (auto line : split(*output, '\n')) {
    if (line.starts_with("Error: ")) line.erase(0, line.find(' ') + 1);
    for (const auto complaint : kUnknown) {
      if (!line.starts_with(complaint)) continue;
      const auto flag = line.substr(complaint.size());
      auto remedy = stored_flag_remedy(component, flag, stored);
      if (remedy.empty()) remedy = nearest_flag(flag, run(component, {argv.front(), "--help"}));
      throw Error(fmt::format("{} has no flag --{}; nothing was changed", component, flag), remedy,
                  Exit::usage);
    }
    for (const auto complaint : kInvalid)
      if (line.starts_with(complaint))
        throw Error(component + ": " + mask_text(line), "correct the value; nothing was changed",
                    Exit::usage);
  }
}

void check_volume(const PodItem& volume, const Files& node) {
  const auto path = string_in(volume.value, "/volume/hostPath/path");
  const auto type = string_in(volume.value, "/volume/hostPath/type");
  if (!type.empty() && !type.ends_with("OrCreate") && !node.look(path))
    throw Error(
        fmt::format("volume {} needs {}, which does not exist on this node", volume.name, path),
        "create it on every control plane first", Exit::usage);
}

}  // namespace

void check_draft(const Files& draft, const Files& node, const ClusterConfiguration& stored,
                 const RunComponent& run, const Tell& sink) {
  for (const std::string component : kControlPlanePods) {
    const auto before = read_pod(node, component), after = read_pod(draft, component);
    if (before == after) continue;
    const auto running = pod_items(before, component);
    std::vector<std::string> argv{component_command(component, node).front()};
    for (const auto& item : pod_items(after, component)) {
      if (item.value == item_value(running, item.kind, item.name)) continue;
      if (item.kind == ManualChange::Kind::volume) check_volume(item, draft);
      if (item.kind != ManualChange::Kind::flag) continue;
      for (const std::string value : item.value)  // only the kubelet can expand $(VARIABLE)
        if (value.find("$(") == value.npos) argv.push_back("--" + item.name + "=" + value);
    }
    if (argv.size() > 1) check_flags(component, argv, stored, run, sink);
  }
}

}  // namespace kcluster
