#include "tests/fleet/simulator/site.h"

#include <fmt/format.h>

#include "base/error.h"
#include "base/json_in.h"

namespace kcluster::simulated {

Computer& Site::named(const std::string& name) {
  for (auto& [address, computer] : computers)
    if (computer.name == name) return computer;
  throw Error("there is no machine " + name);
}

Computer* Site::addressed(const std::string& url, Computer& from) {
  const auto start = url.find("//") + 2;
  const auto host = url.substr(start, url.rfind(':') - start);
  if (host == "127.0.0.1") return &from;
  const auto found = computers.find(host);
  return found == computers.end() ? nullptr : &found->second;
}

Computer* Site::api_server(const std::string& url, Computer& from) {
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

std::optional<Outcome> Site::note_program(const Computer& computer, const std::string& line) {
  programs.push_back(computer.name + ": " + line);
  for (auto& each : scripted)
    if (each.times > 0 && programs.back().find(each.text) != std::string::npos)
      return --each.times, each.outcome;
  return std::nullopt;
}

}  // namespace kcluster::simulated
