#include "tests/fleet/simulator/site.h"

#include <fmt/format.h>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kubernetes/api_balancer.h"
#include "kubernetes/image_name.h"
#include "phases/backup/observe/backup.h"
#include "status/api_balancer.h"

namespace kcluster::simulated {

Computer& Site::named(const std::string& name) {
  for (auto& [address, computer] : computers)
    if (computer.name == name) return computer;
  throw Error("there is no machine " + name);
}

Computer* Site::addressed(const std::string& url, Computer& from) {
  const auto start = url.find("//") + 2;
  auto host = url.substr(start, url.rfind(':') - start);
  if (host.ends_with(".corp")) host = parse_hosts(from.files->read(kHostsFile).value_or(""))[host];
  if (host == "127.0.0.1") return &from;
  const auto found = computers.find(host);
  return found == computers.end() ? nullptr : &found->second;
}

Computer* Site::api_server(const std::string& url, Computer& from) {
  if (url == "https://localhost:6443") return api_server(kBalancer, from);  // the node's own proxy
  if (url == api_balancer::url && from.system->active(api_balancer::unit))
    for (const auto& server : balanced_servers(*from.files))
      if (auto* found = api_server("https://" + server, from)) return found;
  if (!url.ends_with(":6443") || !from.is_up()) return nullptr;
  const auto* wanted = addressed(url, from);
  for (auto* each : control_planes)
    if ((each == wanted || url == kBalancer) && each->serving("kube-apiserver") &&
        each->datastore != nullptr && each->datastore->has_quorum() &&
        each->datastore->includes(*each))
      return each;
  return nullptr;
}

void Site::reconcile_control_planes() {
  for (auto* each : control_planes) each->reconcile();
}

void Site::require_drained(Computer& computer, const std::string& what) {
  const auto* server = api_server(kBalancer, computer);
  if (server == nullptr) return;
  for (const auto& pod : server->datastore->objects.list(
           "/api/v1/namespaces/default/pods?fieldSelector=spec.nodeName%3D" + computer.name))
    incidents.push_back(fmt::format("{} {} while it ran the pod {}", computer.name, what,
                                    string_in(pod, "/metadata/name")));
}

void Site::require_allowed_skew(const Computer& changed) {
  const auto check = [&](const Computer& server, const std::string& text, int newer, int older) {
    const auto pod = server.pods.find("kube-apiserver");
    if (pod == server.pods.end() || text.empty()) return;
    const auto minor = [](const std::string& version) { return std::stoi(split(version, '.')[1]); };
    const auto own = image_tag(pod->second.container.image);
    if (const auto lag = minor(own) - minor(text); lag < -newer || lag > older)
      incidents.push_back(fmt::format("{} runs {} beside {}", server.name, own, text));
  };
  for (const auto* server : control_planes) {
    if (changed.kubelet) check(*server, changed.kubelet->version, 0, 3);
    if (changed.pods.contains("kube-apiserver"))
      check(*server, image_tag(changed.pods.at("kube-apiserver").container.image), 1, 1);
  }
  if (!changed.pods.contains("kube-apiserver")) return;
  for (const auto& [address, each] : computers)
    if (each.kubelet) check(changed, each.kubelet->version, 0, 3);
}

std::optional<Outcome> Site::note_program(const Computer& computer, const std::string& line) {
  programs.push_back(computer.name + ": " + line);
  for (auto& each : scripted)
    if (each.times > 0 && programs.back().find(each.text) != std::string::npos)
      return --each.times, each.outcome;
  return std::nullopt;
}

}  // namespace kcluster::simulated
