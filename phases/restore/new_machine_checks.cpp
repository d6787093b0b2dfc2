#include "phases/restore/new_machine_checks.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/host_port.h"
#include "base/json_in.h"
#include "base/shell.h"
#include "base/text.h"
#include "host/memory_system.h"
#include "host/rfc3339.h"
#include "kube/kubeconfig.h"
#include "kube/kubelet_flag.h"
#include "kube/pod_command.h"
#include "kube/webhooks.h"
#include "kubernetes/control_plane.h"
#include "node/api.h"
#include "node/preflight.h"
#include "observe/etcd.h"
#include "observe/static_pods.h"
#include "preflight/run.h"
#include "snapshot/stored_object.h"
#include "status/kube_proxy.h"

namespace kcluster {
namespace {

using Words = std::vector<std::string>;

constexpr const char* kEndpointCheck = "ControlPlaneEndpoint";
constexpr const char* kNodeLeases =
    "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";
constexpr Seconds kPodsStart{45};

/// The restore itself provides or checks what these ask for.
bool is_about_new_cluster(const Check& check) {
  return check.name == "DirAvailable" || check.name.starts_with("External");
}

/// These look for what an earlier cluster has left, and would take the restored files for that.
bool looks_for_leftovers(const Check& check) {
  return check.name == "FileAvailable" || check.name == "StrayManifests" ||
         check.name == "PreviousPodNetwork";
}

/// The machine's resolver and systemd, once they have read the restored files.
class RestoredSystem : public MemorySystem {
 public:
  RestoredSystem(const System& present, const Files& restored)
      : MemorySystem(&present), restored_(restored) {}

  std::vector<std::string> resolve(const std::string& host) const override {
    const auto hosts = parse_hosts(restored_.read(kHostsFile).value_or(""));
    const auto line = hosts.find(lower(host));
    return line == hosts.end() ? MemorySystem::resolve(host) : Words{line->second};
  }

  /// The restore enables the kubelet.
  std::optional<std::string> unit_file_state(const std::string& unit) const override {
    auto state = MemorySystem::unit_file_state(unit);
    if (!state && restored_.look(Path(paths::systemd_units) / unit)) state = "disabled";
    return state == "disabled" && Path(unit).stem() == "kubelet" ? "enabled" : state;
  }

 private:
  const Files& restored_;
};

bool is_in_hosts(const std::string& name, const Files& files) {
  return parse_hosts(files.read(kHostsFile).value_or("")).contains(name);
}

std::optional<Finding> unresolved_endpoint(const NewMachinePlan& plan, const System& system) {
  const auto host = url_host(plan.endpoint_url);
  if (parse_ip(host) || !system.resolve(host).empty()) return std::nullopt;
  return Finding{Finding::Weight::error, kEndpointCheck, "",
                 fmt::format("the cluster's endpoint {} does not resolve on this machine", host),
                 fmt::format("add it to DNS or /etc/hosts; if it stands for this machine: `echo {} "
                             ">> /etc/hosts`",
                             shell_word(plan.machine.address + " " + host))};
}

bool is_ignored(const char* check, const NewMachinePlan& plan) {
  std::vector<Finding> findings{{Finding::Weight::error, check}};
  apply_ignores(findings, plan.preflight.ignored);
  return findings.front().weight == Finding::Weight::warning;
}

Error lacks_cluster(const std::string& what, const NewMachinePlan& plan) {
  return Error(
      what,
      fmt::format("restore etcd first: `tar -xf {} snapshot.db` (if it is encrypted, after "
                  "`kcluster etcd decrypt`), `etcdutl snapshot restore snapshot.db` on each "
                  "member, start them, and run this command again",
                  plan.etcd.file.ends_with(".tar") ? shell_word(plan.etcd.file) : "BACKUP"),
      Exit::preflight);
}

std::string endpoint_remedy(const NewMachinePlan& plan) {
  return fmt::format(
      "make it lead to {}, and run the same command again; or add --control-plane-endpoint "
      "HOST:PORT for another endpoint, --virtual-ip ADDRESS if it is kcluster's virtual IP, or "
      "--ignore-preflight-errors {} if only this machine cannot reach it",
      url_endpoint(plan.api.local_url), kEndpointCheck);
}

/// Why no API server of this cluster answers there; nullopt: one does.
std::optional<std::string> no_answer_at(const std::string& url, const Ports& ports) {
  auto server = endpoint(read_kubeconfig(paths::admin_conf, ports.files));
  server.url = url;
  server.timeout = Seconds(5);
  const auto answer = attempt([&] { return ports.http(server)->get("/livez"); });
  if (!answer) return answer.why;
  if (answer->ok()) return std::nullopt;
  return fmt::format("{}/livez returns {}", url, answer->status);
}

void require_backups_cluster(const NewMachinePlan& plan, const Client& api) {
  const auto live =
      string_in(api.get("/api/v1/namespaces/kube-system").value_or(Json()), "/metadata/uid");
  if (plan.stored.cluster.empty() || live == plan.stored.cluster) return;
  throw Error("the API server does not serve the backup's data, but another or an empty cluster",
              "check --etcd-servers and --etcd-prefix in kube-apiserver.yaml, and --data-dir in "
              "etcd.yaml; then run the same command again");
}

/// The restored data have a Lease, too, so it must be renewed.
void await_kubelets_report(const NewMachinePlan& plan, const Client& api, const Clock& clock) {
  std::optional<std::string> first;
  const auto missing = [&]() -> std::optional<std::string> {
    std::string renewed;
    for (const auto& lease : api.list(kNodeLeases))
      if (string_in(lease, "/metadata/name") == plan.machine.name)
        renewed = string_in(lease, "/spec/renewTime");
    if (!first) first = renewed;
    if (renewed != *first || parse_time(renewed) >= plan.began) return std::nullopt;
    return "it has not renewed its Lease; see journalctl -u kubelet";
  };
  await_written(api, clock, "the kubelet of " + plan.machine.name + " to report to the cluster",
                std::chrono::minutes(2), missing);
}

/// The names of the flags in which two command lines differ; values may be secret.
Words differing_flags(const Words& one, const Words& other) {
  std::set<std::string> names;
  for (const auto* command : {&one, &other})
    for (const auto& flag : flags_of(*command))
      if (const auto wanted = flag_value(one, flag.name);
          wanted != flag_value(other, flag.name) &&
          wanted.value_or("").find("$(") == std::string::npos)
        names.insert("--" + flag.name);
  return {names.begin(), names.end()};
}

class RunningPods {
 public:
  RunningPods(const NewMachinePlan& plan, const Ports& ports)
      : plan_(plan), ports_(ports), runtime_(ports.cri(plan.machine.cri_socket)) {}

  /// "kube-system/kube-vip", or with the container's name if the pod has several.
  Words not_running() {
    containers_ = runtime_->containers();
    Words names;
    for (const auto& file : static_pod_files(ports_.files))
      for (const auto& each : list_in(file.pod, "/spec/containers")) {
        const auto name = string_in(each, "/name");
        const auto pod = string_in(file.pod, "/metadata/name");
        if (name == pod && file.is_control_plane()) continue;  // Its health was waited for.
        if (!has_started(pod, name))
          names.push_back(name == pod ? file.name() : name + " in " + file.name());
      }
    return names;
  }

  /// The runtime may not say which process it is, and a script may start another program.
  std::optional<std::string> difference_from_manifests() {
    containers_ = runtime_->containers();
    for (const std::string component : kControlPlanePods) {
      const auto wanted = pod_command(manifest_pod(ports_.files, component), component);
      const auto* container = running(component, component);
      const auto process =
          container != nullptr && wanted ? runtime_->process(container->id) : std::nullopt;
      if (!process || wanted->empty()) continue;
      auto command =
          split(ports_.files.read(fmt::format("/proc/{}/cmdline", *process)).value_or(""), '\0');
      if (command.front() != wanted->front()) continue;
      if (const auto flags = differing_flags(*wanted, command); !flags.empty())
        return fmt::format("{} differs from its manifest in {}", component, join(flags, ", "));
    }
    return std::nullopt;
  }

 private:
  bool belongs_to(const Container& container, const std::string& pod,
                  const std::string& name) const {
    return container.name == name && container.pod_name == pod + "-" + plan_.machine.name;
  }

  const Container* running(const std::string& pod, const std::string& name) const {
    const auto found = std::ranges::find_if(containers_, [&](const Container& each) {
      return belongs_to(each, pod, name) && each.state == Container::State::running;
    });
    return found == containers_.end() ? nullptr : &*found;
  }

  /// A pod that does one job ends with 0.
  bool has_started(const std::string& pod, const std::string& name) const {
    return running(pod, name) != nullptr || std::ranges::any_of(containers_, [&](const auto& each) {
             return belongs_to(each, pod, name) && each.state == Container::State::exited &&
                    each.exit_code == 0;
           });
  }

  const NewMachinePlan& plan_;
  const Ports& ports_;
  std::shared_ptr<Cri> runtime_;
  std::vector<Container> containers_;
};

}  // namespace

void check_new_machine(const NewMachinePlan& plan, const Ports& ports) {
  const auto& files = plan.note.has_placed_all() ? ports.files : *plan.replacement.result;
  const RestoredSystem system(ports.system, files);
  const ReadPorts restored{files,     system, ports.clock, ports.cri, ports.http, ports.environment,
                           ports.etcd};
  std::vector<Check> of_result, of_present;
  for (const auto& check : init_checks())
    if (!is_about_new_cluster(check))
      (looks_for_leftovers(check) ? of_present : of_result).push_back(check);
  const auto& checks = plan.preflight.checks;
  auto findings = findings_of(run_checks(of_result, checks, restored));
  // The user's own checks run with these: they are programs, which see only the real machine.
  std::ranges::copy(findings_of(run_all_checks("init", of_present, checks, read_only(ports))),
                    std::back_inserter(findings));
  if (const auto unresolved = unresolved_endpoint(plan, system)) findings.push_back(*unresolved);
  settle_findings(findings, plan.preflight.ignored, ports.tell);
}

bool external_etcd_awaits_hosts(const NewMachinePlan& plan, const Files& files) {
  return std::ranges::any_of(plan.config.cluster.external_etcd->endpoints, [&](const auto& url) {
    return is_in_hosts(url_host(url), *plan.replacement.result) &&
           !is_in_hosts(url_host(url), files);
  });
}

void require_cluster_in_external_etcd(const NewMachinePlan& plan, const Files& files,
                                      const Ports& ports) {
  constexpr std::size_t kHead = 256;  // bytes that hold an object's UID
  const auto& external = *plan.config.cluster.external_etcd;
  const auto where = "the external etcd at " + join(external.endpoints, ", ");
  auto prefix = component_flag(files, "kube-apiserver", "etcd-prefix");
  const auto key = (Path("/") / (prefix.empty() ? "registry" : prefix) / "namespaces/kube-system")
                       .lexically_normal()
                       .string();
  const auto page = attempt([&] {
    const EtcdSeen seen{external.endpoints, external.ca_file, external.cert_file,
                        external.key_file};
    return ports.etcd(etcd_access(seen, files))->heads({key, "", 1}, kHead);
  });
  if (!page) throw lacks_cluster(where + " cannot be read: " + page.why, plan);
  if (page->heads.empty() || page->heads.front().key != key)
    throw lacks_cluster(where + " is empty, and kcluster does not restore an external etcd", plan);
  if (stored_uid(page->heads.front().value) != plan.stored.cluster)
    throw lacks_cluster(where + " has the data of another cluster than the backup", plan);
}

void await_endpoint(const NewMachinePlan& plan, const Ports& ports) {
  if (is_ignored(kEndpointCheck, plan)) return;
  // Among several, the one that holds the endpoint's address may be the last to start.
  const auto limit = plan.machine.members.empty()
                         ? Millis(std::chrono::seconds(90))
                         : std::chrono::duration_cast<Millis>(plan.wait.components_limit);
  std::string why;
  const auto reached = attempt([&] {
    ports.clock.await("the endpoint " + std::string(url_endpoint(plan.endpoint_url)), limit, [&] {
      auto missing = no_answer_at(plan.endpoint_url, ports);
      why = missing.value_or("");
      return missing;
    });
  });
  if (reached) return;
  throw Error(
      fmt::format("the control plane runs, but the cluster's endpoint {} does not answer: {}",
                  url_endpoint(plan.endpoint_url), why),
      endpoint_remedy(plan));
}

Words verify_restored_node(const NewMachinePlan& plan, const Ports& ports) {
  const auto api = admin_client(plan.api, ports.files, ports.http, ports.clock);
  require_backups_cluster(plan, api);
  await_kubelets_report(plan, api, ports.clock);
  RunningPods pods(plan, ports);
  Words down;
  attempt([&] {
    ports.clock.await("the other static pods", kPodsStart, [&]() -> std::optional<std::string> {
      down = pods.not_running();
      return down.empty() ? std::nullopt : std::optional("not running: " + join(down, ", "));
    });
  });
  // After a repair, the kubelet takes a while to replace the container.
  const auto same = attempt([&] {
    ports.clock.await("the control plane to run as its manifests say", kPodsStart,
                      [&] { return pods.difference_from_manifests(); });
  });
  if (!same)
    throw Error(same.why,
                "remove any second manifest of that component from /etc/kubernetes/manifests, and "
                "run the same command again");

  Words problems;
  for (const auto& name : down)
    problems.push_back(name + " does not run; see `kubectl describe pod` and `kubectl logs`");
  const auto& archived = plan.replacement.kubelet_command;
  const auto kubelet = kubelet_process_command(ports.files);
  if (const auto flags = differing_flags(archived, kubelet);
      !archived.empty() && !kubelet.empty() && !flags.empty())
    problems.push_back("the kubelet differs from the archived one in " + join(flags, ", ") +
                       "; see `systemctl cat kubelet`");
  const auto proxys = attempt([&] { return kube_proxy_server(api).value_or(""); });
  if (proxys && !proxys->empty() && *proxys != plan.endpoint_url)
    if (const auto why = no_answer_at(*proxys, ports))
      problems.push_back(
          fmt::format("kube-proxy uses {}, which does not answer: {}", *proxys, *why));
  return problems;
}

}  // namespace kcluster
