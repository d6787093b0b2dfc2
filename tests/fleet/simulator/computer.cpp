#include "tests/fleet/simulator/computer.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "host/memory_system.h"
#include "kube/kubeconfig.h"
#include "kube/kubelet_access.h"
#include "kube/pod_command.h"
#include "kubernetes/api_balancer.h"
#include "kubernetes/paths.h"
#include "node/rest.h"
#include "phases/overview/metrics.h"
#include "pki/digest.h"
#include "plan/pods/mounts.h"
#include "tests/fleet/simulator/site.h"
#include "tests/support/sound_machine.h"

namespace kcluster::simulated {
namespace {

constexpr Seconds kPodStart{2}, kBootTime{30}, kRecoveryDelay{5};
constexpr const char* kNetworkPod = "network";
constexpr const char* kRecoveryTimer = "kcluster-recover.timer";
constexpr const char* kLockLease =
    "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kcluster-control-plane";
constexpr const char* kInstallPaths[] = {"/usr/local/bin/kcluster", "/usr/bin/kcluster"};

/// Files in memory have no sockets.
class Disk : public MemoryFiles {
 public:
  explicit Disk(const std::uint64_t& size) : size_(size) {}
  std::optional<Stat> look(const Path& path) const override {
    if (path == "/run/containerd/containerd.sock") return Stat{Stat::Kind::other};
    return MemoryFiles::look(path);
  }
  Space space(const Path& path) const override {
    auto space = MemoryFiles::space(path);
    if (size_ > 0) space.free = space.total = size_;
    return space;
  }

 private:
  const std::uint64_t& size_;
};

class FileLock : public HeldLock {
 public:
  FileLock(Computer& computer, std::string path)
      : computer_(computer), path_(std::move(path)), boots_(computer.boots) {}
  ~FileLock() override {
    const std::lock_guard held(computer_.site.mutex);
    if (computer_.boots == boots_) computer_.locks.erase(path_);
  }

 private:
  Computer& computer_;
  std::string path_;
  unsigned boots_;
};

class Systemd : public MemorySystem {
 public:
  explicit Systemd(Computer& computer) : MemorySystem(sound_machine()), computer_(computer) {
    machine.facts.hostname = computer.name;
    machine.facts.addresses.back().ip = computer.address;
    machine.hosts = {{computer.name, {computer.address}}};
    machine.unit_files["containerd"] = "enabled";
    machine.active.insert("containerd");
  }

  Facts facts() const override {
    auto facts = machine.facts;
    facts.program = computer_.agent_program();
    return facts;
  }
  Outcome ask(const Words& argv) const override { return computer_.execute(argv); }
  Outcome run(const Words& argv) override { return computer_.execute(argv); }

  std::unique_ptr<HeldLock> lock(const std::string& path) override {
    const std::lock_guard held(computer_.site.mutex);
    if (!computer_.locks.insert(path).second) return nullptr;
    return std::make_unique<FileLock>(computer_, path);
  }

  void unit(const std::string& name, UnitAction action) override {
    const std::lock_guard held(computer_.site.mutex);
    computer_.reconcile();
    if (name == kRecoveryTimer && action == UnitAction::restart &&
        !computer_.locks.contains(paths::rest_lock))
      computer_.site.incidents.push_back(
          computer_.name + " lacked the node's lock, so its recovery timer could interfere");
    MemorySystem::unit(name, action);
    computer_.reconcile();
  }

 private:
  Computer& computer_;
};

class Runtime : public Cri {
 public:
  explicit Runtime(Computer& computer) : computer_(computer) {}

  RuntimeVersion version() const override {
    const std::lock_guard held(computer_.site.mutex);
    if (!computer_.has_crio()) return {"containerd", "2.2.0", "v1"};
    return {"cri-o", split(computer_.runtime_version, '/').back(), "v1"};
  }
  RuntimeState state() const override { return {true, true, "", "systemd"}; }
  std::optional<unsigned> process(const std::string&) const override { return std::nullopt; }
  std::string image_root() const override { return "/var/lib/containerd"; }

  std::vector<Sandbox> pods() const override {
    const auto held = reconciled();
    std::vector<Sandbox> all;
    for (const auto& [component, pod] : computer_.pods)
      all.push_back({.id = pod.container.pod_id,
                     .name = pod.container.pod_name,
                     .namespace_ = "kube-system",
                     .ready = true,
                     .created = pod.container.created,
                     .annotations = {{"kubernetes.io/config.hash", pod.text}},
                     .labels = {{"component", component}}});
    if (computer_.has_network_pod) all.push_back({.id = kNetworkPod, .name = kNetworkPod});
    return all;
  }

  std::vector<Container> containers() const override {
    const auto held = reconciled();
    std::vector<Container> all;
    for (const auto& entry : computer_.pods) all.push_back(entry.second.container);
    for (auto& each : all)  // etcd exits whenever it finds that its member was removed
      if (each.name == "etcd" && computer_.files->look(kEtcdLog)) {
        each.state = Container::State::exited;
        each.exit_code = 1;
        each.finished = computer_.site.clock.now().time_since_epoch().count();
      }
    if (computer_.has_operator) all.push_back(operator_container());
    return all;
  }

  Container operator_container() const {
    Container container;
    container.pod_namespace = container.pod_name = container.name = container.id = "operator";
    container.state = Container::State::running;
    for (const auto* each : computer_.site.control_planes)
      container.id += std::to_string(std::ranges::count(each->history, "stop kube-apiserver"));
    return container;
  }

  bool has_image(const std::string& image) const override {
    const auto held = reconciled();
    return computer_.images.contains(image);
  }

  Words images() const override {
    const auto held = reconciled();
    return {computer_.images.begin(), computer_.images.end()};
  }

  void pull(const std::string& image) override {
    const auto held = reconciled();
    computer_.images.insert(image);
  }

  void stop(const std::string& id, unsigned) override { remove_pod(id); }

  void remove_pod(const std::string& id) override {
    const auto held = reconciled();
    if (id == kNetworkPod) return computer_.remove_network_pod();
    const auto pod = computer_.pods.find(id.substr(0, id.find('#')));
    if (pod != computer_.pods.end() && pod->second.container.id == id)
      computer_.stop(std::string(pod->first));
  }

 private:
  std::unique_lock<std::recursive_mutex> reconciled() const {
    std::unique_lock held(computer_.site.mutex);
    computer_.reconcile();
    return held;
  }

  Computer& computer_;
};

}  // namespace

std::string StaticPod::flag(const std::string& name) const {
  return flag_value(command, name).value_or("");
}

Computer::Computer(Site& its_site, std::string its_name, std::string its_address)
    : site(its_site),
      name(std::move(its_name)),
      address(std::move(its_address)),
      files(std::make_unique<Disk>(disk_bytes)),
      system(std::make_unique<Systemd>(*this)),
      runtime(std::make_shared<Runtime>(*this)) {
  furnish(*files);
  files->write("/etc/os-release", "ID=debian\nVERSION_ID=12\n", {0644});
  files->write(kCachedProgram, kOwnBuild, {0755});
  files->write(fmt::format("/proc/{}/cmdline", kAgentPid), fmt::format("kcluster{0}agent{0}", '\0'),
               {0444});
  files->write("/proc/sys/kernel/random/boot_id", name + "-0\n", {0644});
}

void Computer::start_kubelet(Time since) {
  const auto access = attempt([&] { return kubelet_access(*files); });
  if (!access || !files->look(paths::kubelet_config) || kubelet_package == broken_kubelet) return;
  const auto version = own_kubelet.empty() ? kubelet_package : own_kubelet;
  if (!last_kubelet_.empty() && last_kubelet_ != version)
    site.require_drained(*this, "got another kubelet");
  last_kubelet_ = version;
  history.push_back("kubelet " + version + " on " + runtime_version);
  kubelet = {version, access->node, access->endpoint.url, since};
  site.require_allowed_skew(*this);
  const Path current = "/var/lib/kubelet/pki/kubelet-client-current.pem";
  if (files->look(current)) return;
  const auto first = current.parent_path() / "kubelet-client-first.pem";
  files->write(first, access->endpoint.client_certificate + access->endpoint.client_key->reveal(),
               {0600});
  files->link(first, current);
}

void Computer::start_pod(const std::string& component, const std::string& text) {
  auto& pod = pods[component] = {text, first_mapping(text, component).value()};
  pod.command = pod_command(pod.manifest, component).value();
  const auto now = site.clock.now();
  pod.ready = now + kPodStart;
  auto& container = pod.container;
  container.created = container.started = now.time_since_epoch().count();
  if (component == "etcd") container.log_path = kEtcdLog;
  container.id = container.pod_id = fmt::format("{}#{}", component, container.created);
  container.name = component;
  container.pod_name = component + "-" + name;
  container.pod_namespace = "kube-system";
  container.image = container.asked_image = pod_image(pod.manifest, component);
  container.state = Container::State::running;
  site.control_planes.insert(this);
  if (component == "kube-apiserver") site.require_allowed_skew(*this);
}

void Computer::reconcile() {
  if (!is_up()) return;
  if (const auto armed = system->running_since(kRecoveryTimer);
      armed && site.clock.now() >= *armed + kRecoveryDelay)
    recover_if_cut_off(*files, *system, {});
  const auto since = system->running_since("kubelet");
  if (kubelet && kubelet->since != since) {
    kubelet.reset();
    kubelet_stopped = site.clock.now();
  }
  if (since && !kubelet) start_kubelet(*since);
  if (!kubelet) return;
  has_network_pod = has_crio();
  for (const std::string component :
       {"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"}) {
    const auto text = files->read(fmt::format("{}/{}.yaml", paths::manifests, component));
    if (pods.contains(component) && pods[component].text != text) stop(component);
    if (text && !pods.contains(component)) start_pod(component, *text);
  }
  if (pods.contains("etcd") && datastore == nullptr) start_etcd(*this);
}

const StaticPod* Computer::serving(const std::string& component) const {
  const auto pod = pods.find(component);
  return pod != pods.end() && site.clock.now() >= pod->second.ready ? &pod->second : nullptr;
}

void Computer::stop(const std::string& component) {
  if (component == "etcd" && datastore != nullptr) datastore->stop_member(*this, true);
  if (pods.contains(component)) history.push_back("stop " + component);
  pods.erase(component);
}

void Computer::remove_network_pod() {
  if (site.api_server(kBalancer, *this) == nullptr)
    site.incidents.push_back(name + " removed a pod of its network while no API server responded");
  history.emplace_back("stop network");
  has_network_pod = false;
}

/// As a CRI-O does that finds the version file of another minor version.
void Computer::wipe_pods() {
  if (kubelet || has_network_pod || !pods.empty())
    site.incidents.push_back("the new CRI-O of " + name + " found a kubelet or pods to remove");
  for (const auto* component :
       {"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"})
    stop(component);
  has_network_pod = false;
  const auto* server = site.api_server(kBalancer, *this);
  if (server != nullptr && site.control_planes.contains(this) &&
      !string_in(server->datastore->objects.find(kLockLease), "/spec/holderIdentity")
           .starts_with(name))
    site.incidents.push_back(name + " got another CRI-O without the cluster lock");
}

void Computer::power_off() {
  pods.clear();
  locks.clear();
  if (std::exchange(kubelet, std::nullopt)) kubelet_stopped = site.clock.now();
  ++boots;
}

void Computer::lose_power() {
  if (datastore != nullptr) datastore->stop_member(*this, false);
  power_off();
  off_until_ = Time::max();
}

void Computer::reboot() {
  site.require_drained(*this, "rebooted");
  stop("etcd");
  power_off();
  off_until_ = site.clock.now() + kBootTime;
}

void Computer::boot() {
  if (!std::exchange(off_until_, std::nullopt)) return;
  files->remove_tree("/run/kcluster");
  files->remove("/run/reboot-required");
  if (const auto kernel = files->read("/boot/default"))  // stands for the boot loader's choice
    dynamic_cast<Systemd&>(*system).machine.facts.kernel = *kernel;
  files->write("/proc/sys/kernel/random/boot_id", fmt::format("{}-{}\n", name, boots), {0644});
  system->unit("kubelet", UnitAction::restart);
}

bool Computer::is_up() {
  if (off_until_ && site.clock.now() >= *off_until_) boot();
  return !off_until_;
}

Words Computer::changes() const {
  Words all;
  for (const auto& each : dynamic_cast<const Disk&>(*files).changes()) all.push_back(each.path);
  for (const auto& each : dynamic_cast<const Systemd&>(*system).changes())
    all.push_back(each.subject);
  return all;
}

std::string Computer::agent_program() const {
  for (const auto* path : kInstallPaths)
    if (const auto build = files->read(path)) return build == kOwnBuild ? path : kCachedProgram;
  return kCachedProgram;
}

void Computer::change_runtime(const Words& argv) {
  if (argv.back() == "--download-only") return;
  site.require_drained(*this, "got another runtime");
  const auto next =
      argv.back() == "--revert" ? previous_runtime_version : argv[2] + "://" + argv[3] + ".1";
  reconcile();
  if (has_crio() && split(next, '.')[1] != split(runtime_version, '.')[1]) wipe_pods();
  history.push_back("install " + next);
  previous_runtime_version = std::exchange(runtime_version, next);
}

Outcome Computer::execute(const Words& argv) {
  const std::lock_guard held(site.mutex);
  const auto line = join(argv, " ");
  if (line == "/usr/bin/kubelet --version") return {0, "Kubernetes " + kubelet_package + "\n"};
  if (line.ends_with("kubelet --version"))
    return {0, "Kubernetes " + (own_kubelet.empty() ? kubelet_package : own_kubelet) + "\n"};
  if (line == "sh -c command -v kcluster") {
    const auto* path = std::ranges::find_if(
        kInstallPaths, [&](const char* each) { return files->look(each).has_value(); });
    return path == std::end(kInstallPaths) ? Outcome{1} : Outcome{0, *path};
  }
  if (argv.size() == 3 && argv.front().ends_with("kcluster") && argv[1] == "version") {
    const auto build = split(*files->read(argv.front()), ' ');  // its version, and maybe its date
    const Json facts{{"buildDate", build.size() > 1 ? build.back() : "2027-01-01T00:00:00Z"}};
    return {
        0, argv.back() == "--output=short" ? build.front() : Json{{"clientVersion", facts}}.dump()};
  }
  if (argv.front() == "sha256sum") return {0, hex(sha256(files->read(argv.back()).value()))};
  if (argv.front() == "systemd-analyze") return {};
  if (argv.front() == "dpkg-query") return {argv.back().starts_with("/usr/bin/") ? 0 : 1};
  if (std::ranges::count(Words{"bash", "env", "systemctl", "tar", "timeout"}, argv.front()) == 0)
    return {127, "", argv.front() + ": no such program"};
  if (const auto scripted = site.note_program(*this, line)) {
    if (line.starts_with("tar --create"))  // the script's output is the archive
      files->write(*(std::ranges::find(argv, "--file") + 1), scripted->out, {0600});
    return *scripted;
  }
  if (line.find("setup-kubetools.sh") != std::string::npos && argv.back() != "--download-only")
    kubelet_package = argv.at(2);
  if (line.find("apt_install haproxy") != std::string::npos)
    files->write(api_balancer::haproxy, "", {0755});
  if (line.find("apt_install libcurl4") != std::string::npos) lacks_libcurl = false;
  if (line.find("upgrade-runtime.sh") != std::string::npos) change_runtime(argv);
  if (line == "systemctl restart kubelet") system->unit("kubelet", UnitAction::restart);
  if (line == "systemctl reboot") reboot();
  return {line.starts_with("systemctl is-failed") ? 1 : 0};
}

}  // namespace kcluster::simulated
