#include "config/other_tools.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "base/attempt.h"
#include "base/error.h"
#include "base/host_port.h"
#include "base/json_in.h"
#include "base/shell.h"
#include "base/text.h"
#include "base/yaml.h"
#include "config/machines.h"

namespace kcluster {
namespace {

struct OtherFile {
  std::string kind;
  bool uses_kubeadm = false;
  std::vector<std::string> control_planes = {}, workers = {};  ///< as ssh targets
};

std::string scalar_in(const Json& object, const std::string& pointer) {
  const auto& value = value_in(object, pointer);
  return value.is_number() ? value.dump() : string_in(value, "");
}

/// What is no plain name, such as a template, becomes a placeholder.
std::string ssh_target(const std::string& user, const std::string& host, const std::string& port) {
  if (host.empty() || !is_ssh_name(user + host + port)) return "USER@HOST";
  const auto target =
      (user.empty() ? "" : user + "@") + HostPort{host, port == "22" ? "" : port}.text();
  return target.find('[') == std::string::npos ? target : shell_quoted(target);
}

OtherFile read_k0sctl(const Json& root) {
  OtherFile file{"a file of k0sctl"};
  for (const auto& host : list_in(root, "/spec/hosts")) {
    const auto& login = value_in(host, host.contains("openSSH") ? "/openSSH" : "/ssh");
    (string_in(host, "/role") == "worker" ? file.workers : file.control_planes)
        .push_back(ssh_target(string_in(login, "/user"), string_in(login, "/address"),
                              scalar_in(login, "/port")));
  }
  return file;
}

OtherFile read_kubeone(const Json& root) {
  const auto targets = [&](const char* pointer) {
    std::vector<std::string> all;
    for (const auto& host : list_in(root, pointer)) {
      const auto address = string_in(host, "/publicAddress");
      all.push_back(ssh_target(string_in(host, "/sshUsername"),
                               address.empty() ? string_in(host, "/privateAddress") : address,
                               scalar_in(host, "/sshPort")));
    }
    return all;
  };
  return {"a file of KubeOne", true, targets("/controlPlane/hosts"),
          targets("/staticWorkers/hosts")};
}

/// What both formats of an Ansible inventory say.
struct Inventory {
  std::map<std::string, std::vector<std::string>> groups;
  std::map<std::string, Json> variables;  ///< by host; "": of all

  void add_host(const std::string& group, const std::string& host, const Json& own) {
    groups[group].push_back(host);
    if (own.is_object()) variables[host].update(own);
  }

  std::string target(const std::string& host) {
    auto all = Json{{"ansible_host", host}};
    for (const auto& each : {variables[""], variables[host]})
      if (each.is_object()) all.update(each);
    return ssh_target(string_in(all, "/ansible_user"), string_in(all, "/ansible_host"),
                      scalar_in(all, "/ansible_port"));
  }
};

Inventory read_yaml_inventory(const Json& root) {
  Inventory inventory;
  inventory.variables[""] = value_in(root, "/all/vars");
  for (const auto* groups : {&root, &value_in(root, "/all/children")})
    for (const auto& group : groups->items())
      if (const auto& hosts = value_in(group.value(), "/hosts"); hosts.is_object())
        for (const auto& host : hosts.items())
          inventory.add_host(group.key(), host.key(), host.value());
  return inventory;
}

Inventory read_ini_inventory(std::string_view text) {
  Inventory inventory;
  std::string group;
  for (auto line : split(text, '\n')) {
    std::ranges::replace(line, '\t', ' ');
    const auto words = split(trim(line.substr(0, line.find_first_of("#;"))), ' ');
    if (words.empty() || words.front().empty()) continue;
    auto own = Json::object();
    for (const auto& word : words)
      if (const auto at = word.find('='); at != std::string::npos)
        own[word.substr(0, at)] = word.substr(at + 1);
    if (const auto& first = words.front(); first.starts_with('[') && first.ends_with(']'))
      group = first.substr(1, first.size() - 2);
    else
      inventory.add_host(group, group == "all:vars" ? "" : first, own);
  }
  return inventory;
}

std::optional<OtherFile> read_kubespray(Inventory inventory) {
  OtherFile file{"an inventory of kubespray", true};
  for (const auto* group : {"kube_control_plane", "kube-master"})
    for (const auto& host : inventory.groups[group])
      file.control_planes.push_back(inventory.target(host));
  for (const auto* group : {"kube_node", "kube-node"})
    for (const auto& host : inventory.groups[group])
      if (std::ranges::count(file.control_planes, inventory.target(host)) == 0)
        file.workers.push_back(inventory.target(host));
  return file.control_planes.empty() ? std::nullopt : std::optional(file);
}

std::optional<OtherFile> recognize(std::string_view text, const std::string& source) {
  if (text.find("kcluster.dev/") != std::string_view::npos) return std::nullopt;  // saves parsing
  const auto documents =
      attempt([&] { return read_yaml(text, source); }).value.value_or(std::vector<YamlDocument>());
  bool has_kinds = false;
  for (const auto& document : documents) {
    const auto version = string_in(document.root, "/apiVersion");
    if (version.starts_with("k0sctl.k0sproject.io/")) return read_k0sctl(document.root);
    if (version.starts_with("kubeone.")) return read_kubeone(document.root);
    has_kinds |= !version.empty();
  }
  if (has_kinds) return std::nullopt;
  const bool is_yaml = documents.size() == 1 && documents.front().root.is_object();
  return read_kubespray(is_yaml ? read_yaml_inventory(documents.front().root)
                                : read_ini_inventory(text));
}

std::string generate_command(const OtherFile& file) {
  auto targets = file.control_planes;
  targets.insert(targets.end(), file.workers.begin(), file.workers.end());
  const auto count = file.control_planes.size();
  return fmt::format("kcluster config generate {}{} > cluster.yaml",
                     count > 1 ? fmt::format("--control-planes {} ", count) : "",
                     count == 0 ? "USER@HOST..." : join(targets, " "));
}

}  // namespace

void refuse_file_of_other_tool(std::string_view text, const std::string& source) {
  const auto file = recognize(text, source);
  if (!file) return;
  throw Error(fmt::format("{} is {}, which kcluster cannot use", source, file->kind),
              fmt::format("for a new cluster on its machines: `{}`; {}", generate_command(*file),
                          file->uses_kubeadm
                              ? "to take over its running cluster, run `kcluster config print "
                                "machines` on a control plane"
                              : "kcluster cannot take over a running k0s cluster"),
              Exit::usage);
}

}  // namespace kcluster
