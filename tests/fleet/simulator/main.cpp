/// Machines in memory, on which kcluster's real commands run. tests/fleet/simulation.py sends one
/// line of JSON for each request, and gets one back.
#include <fcntl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/json_in.h"
#include "base/text.h"
#include "host/dialog.h"
#include "host/fd.h"
#include "host/memory_time.h"
#include "tests/fleet/simulator/driver.h"
#include "tests/fleet/simulator/network.h"
#include "tests/fleet/simulator/site.h"

namespace kcluster::simulated {
namespace {

class Simulator {
 public:
  Json answer(const Json& request) {
    const std::map<std::string, Json (Simulator::*)(const Json&)> operations{
        {"add", &Simulator::add},         {"run", &Simulator::run},
        {"write", &Simulator::write},     {"read", &Simulator::read},
        {"api", &Simulator::api},         {"power", &Simulator::power},
        {"script", &Simulator::script},   {"wait", &Simulator::wait},
        {"state", &Simulator::state},     {"changes", &Simulator::changes},
        {"runtime", &Simulator::runtime}, {"remove", &Simulator::remove},
        {"report", &Simulator::report},   {"reinstall", &Simulator::reinstall},
        {"set", &Simulator::set},         {"proxies", &Simulator::proxies},
        {"expel", &Simulator::expel}};
    return (this->*operations.at(request.at("do")))(request);
  }

 private:
  Computer& machine(const Json& request) { return site_.named(request.at("on")); }

  Json add(const Json& request) {
    const std::string address = request.at("address");
    site_.computers.try_emplace(address, site_, request.at("name"), address)
        .first->second.kubelet_package = request.at("kubelet");
    return {};
  }

  /// At its call, or when its wait first begins, a fault kills the driver or makes other requests.
  /// Their results are "meanwhile".
  Json run(const Json& request) {
    const auto& fault = value_in(request, "/fault");
    Json meanwhile = Json::array();
    const auto strike = [&] {
      for (const auto& each : list_in(fault, "/requests")) meanwhile.push_back(answer(each));
      return value_in(fault, "/kills") == true;
    };
    std::set<std::string> waits;
    std::mutex noting;
    auto outer = std::exchange(site_.clock.on_wait, [&](const std::string& what) {
      std::unique_lock held(noting);
      const bool is_first = waits.insert(what).second;
      held.unlock();
      if (is_first && what == string_in(fault, "/wait")) strike();
    });
    DriverProcess driver(machine(request), request.at("user"), value_in(fault, "/call"), strike,
                         value_in(request, "/lies"));
    Json result = driver.run(request.at("words"));
    site_.clock.on_wait = std::move(outer);
    result["waits"] = waits;
    result.update(driver.log());
    result["meanwhile"] = meanwhile;
    const std::lock_guard held(site_.mutex);
    result["programs"] = std::exchange(site_.programs, {});
    result["incidents"] = std::exchange(site_.incidents, {});
    return result;
  }

  Json write(const Json& request) {
    return machine(request).files->write(string_in(request, "/path"), string_in(request, "/text"),
                                         {request.at("mode")});
  }

  Json read(const Json& request) {
    const auto text = machine(request).files->read(string_in(request, "/path"));
    return text ? Json(*text) : Json();  // what is no UTF-8 gets replaced
  }

  Json remove(const Json& request) {
    machine(request).files->remove(string_in(request, "/path"));
    return {};
  }

  Json api(const Json& request) {
    const auto response =
        dial(site_.named("laptop"), kBalancer)
            ->send({request.at("method"), request.at("path"), request.at("body").dump()});
    return {{"status", response.status}, {"body", Json::parse(response.body, nullptr, false)}};
  }

  Json power(const Json& request) {
    const std::lock_guard held(site_.mutex);
    request.at("state") == "on" ? machine(request).boot() : machine(request).lose_power();
    return {};
  }

  Json script(const Json& request) {
    site_.scripted.push_back(
        {request.at("text"), {request.at("exit"), request.at("output")}, request.at("times")});
    return {};
  }

  Json wait(const Json& request) {
    site_.reconcile_control_planes();
    memory_time(site_.clock.now() + Seconds(request.at("seconds").get<int>()));
    site_.reconcile_control_planes();
    return {};
  }

  Json runtime(const Json& request) {
    return machine(request).runtime_version = request.at("version");
  }

  Json report(const Json& request) { return machine(request).node_patch = request.at("patch"); }

  Json set(const Json& request) {
    auto& computer = machine(request);
    computer.kubelet_package = request.value("kubelet", computer.kubelet_package);
    computer.own_kubelet = request.value("own_kubelet", computer.own_kubelet);
    computer.broken_kubelet = request.value("broken_kubelet", computer.broken_kubelet);
    computer.disk_bytes = request.value("disk_bytes", computer.disk_bytes);
    computer.lacks_libcurl = request.value("lacks_libcurl", computer.lacks_libcurl);
    computer.has_operator = request.value("has_operator", computer.has_operator);
    computer.drops_pod_packets = request.value("drops_pod_packets", computer.drops_pod_packets);
    computer.etcd_free_bytes = request.value("etcd_free_bytes", computer.etcd_free_bytes);
    return {};
  }

  /// Removes its etcd member, as `etcdctl member remove` would.
  Json expel(const Json& request) {
    const std::lock_guard held(site_.mutex);
    auto& computer = machine(request);
    if (computer.datastore == nullptr) return false;
    computer.files->write(kEtcdLog, "the member has been permanently removed from the cluster\n",
                          {});
    return std::erase_if(computer.datastore->etcd.cluster.members,
                         [&](const auto& member) { return member.name == computer.name; }) > 0;
  }

  Json proxies(const Json& request) { return site_.new_proxies = request.at("annotations"); }

  /// Its disk is wiped but for the system, and it gets another name.
  Json reinstall(const Json& request) {
    const auto address = machine(request).address, kubelet = machine(request).kubelet_package;
    machine(request).lose_power();
    site_.control_planes.erase(&machine(request));
    site_.computers.erase(address);
    return add({{"name", request.at("name")}, {"address", address}, {"kubelet", kubelet}});
  }

  Json changes(const Json& request) { return machine(request).changes(); }

  Json state(const Json&) {
    Json machines;
    for (auto& [address, each] : site_.computers) {
      each.reconcile();
      auto& entry = machines[each.name] = {{"locks", each.locks},
                                           {"boots", each.boots},
                                           {"history", each.history},
                                           {"etcdFreeBytes", each.etcd_free_bytes},
                                           {"pods", Json::object()}};
      for (const auto& [component, pod] : each.pods) entry["pods"][component] = pod.container.image;
      if (each.datastore == nullptr) continue;
      for (const auto& member : each.datastore->etcd.cluster.members)
        entry["members"].push_back(member.name + (member.learner ? " (learner)" : ""));
    }
    rusage usage{};
    ::getrusage(RUSAGE_SELF, &usage);
    return {{"machines", machines},
            {"peakKilobytes", usage.ru_maxrss},
            {"apiRequests", site_.api_requests},
            {"apiBytes", site_.api_bytes}};
  }

  Site site_;
};

/// A bug that bypassed the ports must not reach this host as root.
bool confine() {
  constexpr unsigned kNobody = 65534;
  return ::chdir("/") == 0 &&
         (::getuid() != 0 || (::setgid(kNobody) == 0 && ::setuid(kNobody) == 0));
}

/// After "fork" a copy serves the requests until "exit", so that each scenario begins alike.
int serve(int input, int output) {
  Simulator simulator;
  LineReader requests(input);
  while (const auto line = requests.next(std::chrono::hours(1))) {
    const auto request = Json::parse(*line);
    if (request.at("do") == "exit") return 0;
    Json response{{"result", nullptr}};
    try {
      if (request.at("do") != "fork")
        response["result"] = simulator.answer(request);
      else if (int status = 0; ::fork() != 0 && (::wait(&status) < 0 || status != 0))
        response = {{"error", "the scenario has crashed"}};
    } catch (const std::exception& error) {
      response = {{"error", error.what()}};
    }
    write_all(output, message_line(response));
  }
  return 0;
}

}  // namespace
}  // namespace kcluster::simulated

int main() {
  using namespace kcluster;
  const int input = ::dup(STDIN_FILENO), output = ::dup(STDOUT_FILENO);
  ::dup2(::open("/dev/null", O_RDONLY), STDIN_FILENO);  // nobody answers a prompt
  if (!simulated::confine()) return 1;
  simulated::capture_standard_output();
  memory_time(memory_time() + std::chrono::days(1));  // so that real time no longer moves it
  return simulated::serve(input, output);
}
