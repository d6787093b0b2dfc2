#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/text.h"
#include "kube/pod_command.h"
#include "kube/static_pod_manifests.h"
#include "kubernetes/paths.h"
#include "kubernetes/traits.h"
#include "preflight/checks.h"

namespace kcluster {
namespace {

constexpr const char* kUsualPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

struct Program {
  std::string_view name, package, why;
};
constexpr Program kPrograms[] = {
    {"losetup", "util-linux", "the kubelet needs it to attach block volumes"},
    {"mount", "mount", "the kubelet needs it to mount volumes"},
};

bool in_path(const ReadPorts& look, std::string_view program) {
  const auto folders = split(look.environment("PATH").value_or(kUsualPath), ':');
  return std::any_of(folders.begin(), folders.end(), [&](const std::string& folder) {
    return !folder.empty() && folder.front() == '/' && look.files.look(Path(folder) / program);
  });
}

// A file system of its own brings lost+found along, and etcd does not mind it.
bool holds_something(const Files& files, const std::string& folder) {
  const auto names = files.list(folder).value_or(std::vector<std::string>{});
  return std::any_of(names.begin(), names.end(),
                     [](const auto& name) { return name != "lost+found"; });
}

/// What is known of the member: " of member cka-control", from its static pod.
std::string whose(const Files& files) {
  const auto command =
      attempt([&] { return pod_command(read_component_pod(files, "etcd"), "etcd"); });
  const auto name = command && *command ? flag_value(**command, "name").value_or("") : "";
  return name.empty() ? "" : " of member " + name;
}

std::string describe(const Files& files, const std::string& folder) {
  if (!files.look(folder + "/member")) return folder + " is not empty";
  const auto database = files.look(folder + "/member/snap/db");
  const auto size = database ? fmt::format(", {:.1f} MB", double(database->size) / 1e6) : "";
  return folder + " contains the data" + whose(files) + " of an etcd cluster" + size;
}

const char* begun(NodeRole role) {
  return role == NodeRole::worker ? "this node is already in a cluster"
                                  : "a control plane was started on this node";
}

}  // namespace

Findings check_programs(const CheckPlan& plan, const ReadPorts& look) {
  Findings out;
  for (const auto& program : kPrograms)
    if (!in_path(look, program.name))
      out.push_back(error(named("FileExisting", std::string(program.name)),
                          fmt::format("the program {} is missing; {}", program.name, program.why),
                          fmt::format("`apt-get install -y {}`", program.package)));
  if (!in_path(look, "iptables"))
    out.push_back(warning(named("FileExisting", "iptables"),
                          "the program iptables is missing; without it, pods with a hostPort may "
                          "not start, and clients lose connections when an API server restarts",
                          "`apt-get install -y iptables`"));
  const auto& version = plan.kubernetes_version;
  if (version.value() && find_minor(*version.value()) && does(version, Trait::needs_getent) &&
      !in_path(look, "getent"))
    out.push_back(warning(named("FileExisting", "getent"),
                          "the program getent is missing; the kubelet uses it to look up users",
                          "`apt-get install -y libc-bin`"));
  return out;
}

Findings check_absent_files(const CheckPlan& plan, const ReadPorts& look) {
  Findings out;
  if (plan.beginning == Beginning::resumed) return out;
  for (const auto& file : plan.absent_files)
    if (look.files.look(file))
      out.push_back(error(named("FileAvailable", file),
                          file + " already exists: " + begun(plan.role), kReset));
  return out;
}

Findings check_etcd_data(const CheckPlan& plan, const ReadPorts& look) {
  const bool resumed = plan.beginning == Beginning::resumed;
  if (resumed || plan.etcd_data.empty() || !holds_something(look.files, plan.etcd_data)) return {};
  return {error(named("DirAvailable", plan.etcd_data), describe(look.files, plan.etcd_data),
                fmt::format("to keep a copy: `mv {0} {0}.old`; {1}", plan.etcd_data, kReset))};
}

}  // namespace kcluster
