#include "node/edit_files.h"

#include <algorithm>

#include "base/error.h"
#include "base/text.h"
#include "base/yaml.h"
#include "kube/kubelet_flag.h"
#include "kube/static_pod_manifests.h"
#include "kubernetes/paths.h"
#include "manifest/pod_form.h"
#include "manifest/static_pod.h"

namespace kcluster {
namespace {

constexpr std::string_view kKubeadmVariable = "KUBELET_KUBEADM_ARGS";

bool ignores_kubeadms_flags(const Files& files) {
  const auto units = kubelet_unit_files(files);
  return !units.empty() && std::ranges::none_of(units, [&](const std::string& unit) {
    return files.read(unit).value_or("").find(kKubeadmVariable) != std::string::npos;
  });
}

std::string with_flag_before_config(const std::string& text, const std::string& flag) {
  auto lines = split(text, '\n');
  for (auto& line : lines)
    if (const auto at = std::min(line.find("--config="), line.find("--config "));
        at != std::string::npos && !trim(line).starts_with('#'))
      line.insert(at, flag + " ");
  return join(lines, "\n");
}

}  // namespace

void edit_file(Files& files, const std::string& path,
               const std::function<std::string(const std::string&)>& edit) {
  const auto text = files.read(path);
  if (!text) return;
  const Secret edited(edit(*text));
  if (edited.reveal() != *text)
    files.write(path, edited.reveal(), {files.look(files.resolved(path))->mode, Secrecy::secret});
}

Json read_pod(const Files& files, const std::string& component) {
  const auto path = manifest_path(component);
  if (!files.look(files.resolved(path))) return nullptr;
  const auto pod = read_static_pod(files, path);
  if (pod.is_null() || pod_fault(pod))
    throw Error(path + " is not a valid static pod manifest",
                "correct it first; `kcluster doctor` shows the fault");
  return pod_form(pod);
}

void edit_pod(Files& files, const std::string& component, const std::function<void(Json&)>& edit) {
  edit_file(files, manifest_path(component), [&](const std::string& text) {
    const auto before = read_pod(files, component);
    auto pod = before;
    edit(pod);
    return pod == before ? text : write_yaml(pod_form(pod));
  });
}

void add_kubelet_flag(const std::string& flag, Files& files) {
  if (const auto own = kubelet_flag(files, "--config").path;
      !own.empty() && ignores_kubeadms_flags(files))
    return edit_file(files, own,
                     [&](const std::string& text) { return with_flag_before_config(text, flag); });
  edit_file(files, paths::kubelet_flags, [&](std::string text) {
    const auto assignment = std::string(kKubeadmVariable) + "=\"";
    const auto at = text.find(assignment);
    if (at != std::string::npos) text.insert(at + assignment.size(), flag + " ");
    return text;
  });
}

}  // namespace kcluster
