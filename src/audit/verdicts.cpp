#include "audit/verdicts.h"

#include <fmt/format.h>

#include "base/shell.h"
#include "base/text.h"
#include "base/yaml.h"

namespace kcluster {
namespace {

constexpr const char* kReconfigure = "kcluster reconfigure apply";
constexpr const char* kOnControlPlane =
    "run this on a control plane; it then names the nodes that have to follow";

/// The program's part of a ClusterConfiguration.
std::string field_of(const std::string& program) {
  if (program == "etcd") return "etcd.local";
  if (program == "kube-apiserver") return "apiServer";
  return program == "kube-controller-manager" ? "controllerManager" : "scheduler";
}

std::string set_flag(const std::string& key, const std::string& value) {
  return " --set " + shell_word(key + "=" + value);
}

/// Without a here-document, which would not survive the indentation of the report.
std::string command_that_writes(const std::string& path, const std::string& text) {
  std::string command = "printf '%s\\n' \\\n";
  for (const auto& line : split(trim(text), '\n')) command += "  " + shell_quoted(line) + " \\\n";
  return command + "  | install --backup=numbered -m 600 /dev/stdin " + path + "\n";
}

Json volume_of(const WantedSettings& wanted) {
  const bool is_file = !wanted.text.empty();
  return {{"hostPath", wanted.path},
          {"mountPath", wanted.path},
          {"readOnly", is_file},
          {"pathType", is_file ? "File" : "DirectoryOrCreate"}};
}

std::string part_of_file(const WantedSettings& wanted) {
  Json part = Json::object(), root;
  for (const auto& [name, value] : wanted.flags)
    part["extraArgs"].push_back({{"name", name}, {"value", value}});
  if (!wanted.volume.empty()) {
    part["extraVolumes"].push_back(volume_of(wanted));
    part["extraVolumes"].back()["name"] = wanted.volume;
  }
  const auto field = field_of(wanted.program);
  root[Json::json_pointer("/" + replace_text(field, ".", "/"))] = part;
  auto text = "# in its ClusterConfiguration\n" + (part.empty() ? "" : write_yaml(root));
  for (const auto& name : wanted.removed_flags)
    text += fmt::format("# remove {} from {}.extraArgs\n", name, field);
  if (!wanted.text.empty())
    text += "# and among its `files`, for " + wanted.path + "\n" + wanted.text;
  return text;
}

Verdict unmet_component_setting(std::string seen, const std::string& key, const char* kind,
                                const Json& wanted) {
  std::string command = kReconfigure;
  const auto flat = wanted.flatten();
  for (const auto& [pointer, value] : flat.items())
    command += set_flag(key + replace_text(pointer, "/", "."),
                        value.is_string() ? value.get<std::string>() : value.dump());
  return {Verdict::Met::no, {std::move(seen)}, kOnControlPlane, command + "\n",
          fmt::format("# in its {}\n{}", kind, write_yaml(wanted))};
}

}  // namespace

Verdict met(std::string seen) { return {Verdict::Met::yes, {std::move(seen)}, "", ""}; }
Verdict unneeded(std::string why) { return {Verdict::Met::unneeded, {std::move(why)}, "", ""}; }
Verdict unknown(std::string why) { return {Verdict::Met::unknown, {std::move(why)}, "", ""}; }

Verdict unmet(std::vector<std::string> seen, std::string remedy, std::string paste) {
  return {Verdict::Met::no, std::move(seen), std::move(remedy), std::move(paste)};
}

Verdict unmet_settings(std::vector<std::string> seen, const WantedSettings& wanted) {
  const auto field = field_of(wanted.program);
  auto command =
      (wanted.text.empty() ? "" : command_that_writes(wanted.path, wanted.text)) + kReconfigure;
  for (const auto& [name, value] : wanted.flags)
    command += set_flag(fmt::format("{}.extraArgs.{}", field, name), value);
  for (const auto& name : wanted.removed_flags)
    command += " --unset " + shell_word(fmt::format("{}.extraArgs.{}", field, name));
  if (!wanted.volume.empty())
    command += set_flag(field + ".extraVolumes." + wanted.volume, volume_of(wanted).dump());
  auto remedy = std::string(kOnControlPlane);
  if (!wanted.text.empty()) remedy += ", and each further control plane needs the same file";
  if (!wanted.removed_flags.empty())
    remedy +=
        "; if the flag was added to the manifest by hand, begin with `kcluster reconfigure adopt`";
  return {Verdict::Met::no, std::move(seen), remedy, command + "\n", part_of_file(wanted)};
}

Verdict unmet_flag(const AuditEvidence::Program& program, std::string seen, const std::string& name,
                   const std::string& value) {
  return unmet_settings({std::move(seen)}, {program.name, {{name, value}}});
}

Verdict unmet_by_flag(const AuditEvidence::Program& program, std::string seen,
                      const std::string& name) {
  return unmet_settings({std::move(seen)}, {program.name, {}, {name}});
}

Verdict unmet_setting(std::string seen, const Json& wanted) {
  return unmet_component_setting(std::move(seen), "kubelet", "KubeletConfiguration", wanted);
}

Verdict unmet_proxy_setting(std::string seen, const Json& wanted) {
  return unmet_component_setting(std::move(seen), "kubeProxy", "KubeProxyConfiguration", wanted);
}

}  // namespace kcluster
