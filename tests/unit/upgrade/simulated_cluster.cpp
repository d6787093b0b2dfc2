#include "tests/unit/upgrade/simulated_cluster.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "host/memory_time.h"
#include "host/rfc3339.h"
#include "kube/kubeconfig.h"
#include "kube/renamed_host.h"
#include "kubernetes/image_name.h"
#include "manifest/encryption.h"
#include "manifest/static_pod.h"
#include "phases/encryption/change.h"
#include "phases/init/workflow.h"
#include "plan/pods/mounts.h"
#include "snapshot/message.h"
#include "snapshot/verify.h"
#include "tests/support/living_cri.h"
#include "tests/support/memory_runner.h"
#include "tests/support/mortal_ports.h"
#include "tests/support/snapshot_maker.h"
#include "tests/support/sound_machine.h"

namespace kcluster {
namespace {

constexpr const char* kSimulatedConfig = R"(apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
nodeRegistration: {criSocket: unix:///nonexistent/cri.sock}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.35.4
encryptionAlgorithm: ECDSA-P256
)";
constexpr const char* kSimulatedDatabase = "/var/lib/etcd/member/snap/db";
constexpr std::string_view kIndexMark = "saved data #";

/// What the kubelet and the controllers of a real cluster would have created.
std::map<std::string, Json> first_objects() {
  const Json pod{
      {"name", "kube-apiserver-node-1"},
      {"labels", {{"component", "kube-apiserver"}, {"tier", "control-plane"}}},
      {"annotations",
       {{"kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint", "192.168.1.20:6443"}}}};
  const Json node{{"name", "node-1"}, {"labels", {{"kubernetes.io/hostname", "node-1"}}}};
  const Json ready{{"conditions", Json::array({{{"type", "Ready"}, {"status", "True"}}})}};
  return {{"/api/v1/namespaces/kube-system", {{"metadata", {{"uid", "this-one"}}}}},
          {"/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication",
           {{"metadata", {{"name", "extension-apiserver-authentication"}}}}},
          {"/api/v1/nodes/node-1", {{"kind", "Node"}, {"metadata", node}, {"status", ready}}},
          {"/api/v1/namespaces/kube-system/pods/kube-apiserver-node-1",
           {{"metadata", pod}, {"spec", {{"nodeName", "node-1"}}}}}};
}

std::string etcd_key(const std::string& api_path) {
  const auto path = ApiPath::parse(api_path).value();
  return "/registry/" + path.resource + "/" + path.namespace_ + "/" + path.name;
}

Response json_response(const Json& body) { return {200, body.dump(), {}}; }

}  // namespace

class SimulatedCluster::ApiServer : public Http {
 public:
  explicit ApiServer(SimulatedCluster& cluster) : cluster_(cluster) {}

  Response get(const std::string& path) const override {
    const std::lock_guard guard(cluster_.mutex_);
    if (path == "/healthz") return {200, "ok", {}};  // the kubelet's, too
    cluster_.require_api_server();
    if (path == "/metrics") return {200, metrics(), {}};
    if (path == "/version")
      return json_response({{"gitVersion", image_tag(pod_image(pod(), "kube-apiserver"))}});
    if (path.ends_with("kube-node-lease/leases/node-1"))
      return json_response({{"spec", {{"renewTime", rfc3339(cluster_.clock.now())}}}});
    if (path.find("kube-node-lease/leases") != path.npos) return json_response(node_leases());
    if (path == "/readyz" || path.find("/secrets") != path.npos)
      for (const auto& [secret, form] : cluster_.data_.secrets)
        if (std::ranges::count(forms(), form) == 0)
          return {500, Json{{"message", "no key for " + secret}}.dump(), {}};
    if (path == "/readyz" || path == "/livez") return {200, "ok", {}};
    return cluster_.store_->get(path);
  }

  Response send(const Request& request) override {
    const std::lock_guard guard(cluster_.mutex_);
    cluster_.require_api_server();
    auto response = cluster_.store_->send(request);
    auto path = ApiPath::parse(request.path).value();
    if (path.name.empty()) path.name = string_in(Json::parse(request.body), "/metadata/name");
    if (response.ok() && !path.name.empty())
      cluster_.remember(path.object(), path.resource == "secrets" ? forms().front() : "");
    return response;
  }

 private:
  Json pod() const {
    return one_mapping(cluster_.files.read(manifest_path("kube-apiserver")).value(), "it").value();
  }

  /// Parsing the manifest is slow, and a connection serves many requests.
  const std::vector<std::string>& forms() const {
    auto texts = cluster_.files.read(manifest_path("kube-apiserver")).value_or("") +
                 cluster_.files.read(paths::encryption_config).value_or("");
    if (std::exchange(texts_, texts) != texts) forms_ = cluster_.known_forms();
    return forms_;
  }

  std::string metrics() const {
    if (present_encryption(cluster_.files).empty()) return "";
    return "apiserver_encryption_config_controller_last_config_info{id=\"1\",hash=\"" +
           encryption_digest(*cluster_.files.read(paths::encryption_config)) + "\"} 1\n";
  }

  Json node_leases() const {
    const auto now = std::to_string(cluster_.clock.now().time_since_epoch().count());
    const Json lease{{"metadata", {{"name", cluster_.node_name()}}},
                     {"spec", {{"renewTime", now}}}};
    return {{"items", Json::array({lease})}};
  }

  SimulatedCluster& cluster_;
  mutable std::string texts_;
  mutable std::vector<std::string> forms_;
};

class SimulatedCluster::EtcdServer : public MemoryEtcd {
 public:
  explicit EtcdServer(SimulatedCluster& simulated) : simulated_(simulated) {}

  EtcdStatus status(const std::string&) const override {
    if (!simulated_.etcd_runs()) throw Silence("etcd is not running");
    return MemoryEtcd::status(endpoints().front());
  }
  EtcdHash hash_kv(const std::string&, std::int64_t revision) const override {
    const auto wanted = revision == 0 ? cluster.revision : revision;  // 0 asks for the newest.
    return {simulated_.hash_kv_[wanted], wanted, -1};  // its database files record no compaction
  }
  SnapshotEnd snapshot(const std::string& endpoint, const Sink& sink) const override {
    auto& state = simulated_.etcd_->cluster;
    state.database = simulated_.save_database();
    state.digest = sha256(state.database);
    return MemoryEtcd::snapshot(endpoint, sink);
  }

 private:
  SimulatedCluster& simulated_;
};

class SimulatedCluster::Runtime : public LivingCri {
 public:
  explicit Runtime(SimulatedCluster& cluster)
      : LivingCri(cluster.files, cluster.clock), cluster_(cluster) {}

  void remove_pod(const std::string& id) override {
    if (id == "pod-etcd") cluster_.stop_etcd();
    LivingCri::remove_pod(id);
  }

  RuntimeVersion version() const override {
    if (const auto& file = cluster_.breaks_runtime; !file.empty() && cluster_.files.look(file))
      throw Silence("invalid " + file);
    return LivingCri::version();
  }

  std::vector<Container> containers() const override {
    auto all = LivingCri::containers();
    if (all.empty()) return all;
    const auto node = cluster_.node_name();
    for (auto& each : all) each.pod_name = each.name + "-" + node;
    return all;
  }

  std::optional<unsigned> process(const std::string& container) const override {
    const auto found = cluster_.processes.find(container.substr(container.find('-') + 1));
    if (found == cluster_.processes.end()) return std::nullopt;
    const auto id = 100 + static_cast<unsigned>(std::distance(cluster_.processes.begin(), found));
    cluster_.files.write(fmt::format("/proc/{}/cmdline", id),
                         join(found->second, std::string(1, '\0')), {0444});
    return id;
  }

 private:
  SimulatedCluster& cluster_;
};

// Files and units in memory carry the real time, which must not be in this clock's future.
SimulatedCluster::SimulatedCluster()
    : system(sound_machine()),
      clock(memory_time() + std::chrono::hours(24)),
      etcd_(std::make_shared<EtcdServer>(*this)),
      runtime_(std::make_shared<Runtime>(*this)) {
  furnish(files);
  system.machine.facts.addresses.push_back({"eth1", kSpareAddress, 24, true, false});
  files.write("/root/cluster.yaml", kSimulatedConfig, {0644});
  etcd_->cluster.members.front().name = "node-1";
  serve({first_objects()});
  InitOptions options{.flags = {.config = "/root/cluster.yaml"}};
  options.flags.skip_phases = {"preflight", "kubelet-finalize"};
  run("init", [&](Runner& runner) {
    run_whole_init(begin_init(options, "", runner), options, runner, [] {});
  });
}

SimulatedCluster::SimulatedCluster(const SimulatedCluster* parent)
    : files(&parent->files),
      system(&parent->system),
      clock(parent->clock.now() + std::chrono::minutes(1)),
      saved_(parent->saved_),
      etcd_running_(parent->etcd_running_),
      hash_kv_(parent->hash_kv_),
      etcd_(std::make_shared<EtcdServer>(*this)),
      runtime_(std::make_shared<Runtime>(*this)) {
  serve(parent->data_);
  etcd_->cluster = parent->etcd_->cluster;
}

SimulatedCluster::SimulatedCluster(const SimulatedCluster& lost, const std::string& backup,
                                   const std::string& host, const std::string& address)
    : system(sound_machine()),
      clock(lost.clock.now() + std::chrono::minutes(1)),
      saved_(lost.saved_),
      etcd_running_(false),
      etcd_(std::make_shared<EtcdServer>(*this)),
      runtime_(std::make_shared<Runtime>(*this)) {
  furnish(files);
  files.write(backup, lost.files.read(backup).value(), {0600});
  auto& facts = system.machine.facts;
  facts.hostname = host;
  for (auto& each : facts.addresses)
    if (!each.loopback) each.ip = address;
  serve({});
}

Report SimulatedCluster::run(const std::string& name, const Command& command,
                             const std::shared_ptr<Life>& life) {
  clock.advance(std::chrono::minutes(1));
  runtime_->containers();  // they run already
  clock.advance(Seconds(1));
  Report report;
  warnings.clear();
  if (!stored_identity.empty()) store_identity();
  const auto keep_warning = [this](const Event& event) {
    if (event.kind != Event::Kind::warning) return;
    const std::lock_guard guard(mutex_);
    warnings.push_back(event);
  };
  MortalFiles mortal(*disk, life);
  MortalSystem machine(system, life);
  auto server = std::make_shared<MortalHttp>(api(), life);
  auto runner =
      runner_over({mortal, machine, clock, report, [&](const Endpoint&) { return server; },
                   [this](const std::string&) { return runtime_; },
                   [](const std::string&) { return std::nullopt; }, keep_warning,
                   [this](const EtcdAccess&) { return etcd_; }},
                  name);
  command(runner);
  return report;
}

std::shared_ptr<Http> SimulatedCluster::api() { return std::make_shared<ApiServer>(*this); }

void SimulatedCluster::serve(const Data& data) {
  data_ = data;
  store_ = std::make_shared<MemoryHttp>();
  etcd_->cluster.keys.clear();
  etcd_->cluster.values.clear();
  for (const auto& [path, object] : data.objects) store_->put(path, object);
  for (const auto& [path, form] : data.secrets) {
    etcd_->cluster.keys.insert(etcd_key(path));
    etcd_->cluster.values[etcd_key(path)] = form + "data";
  }
}

void SimulatedCluster::store_identity() {
  const std::string key = "/registry/namespaces/kube-system";
  const auto object = MessageWriter().bytes(1, MessageWriter().bytes(5, stored_identity).text());
  etcd_->cluster.keys.insert(key);
  etcd_->cluster.values[key] =
      std::string("k8s\0", 4) + MessageWriter().bytes(2, object.text()).text();
}

void SimulatedCluster::remember(const std::string& path, const std::string& form) {
  auto& etcd = etcd_->cluster;
  ++etcd.revision;
  const auto object = store_->object(path);
  if (!object) {
    data_.objects.erase(path);
    data_.secrets.erase(path);
    etcd.keys.erase(etcd_key(path));
    return;
  }
  data_.objects[path] = *object;
  if (path.find("/secrets/") == path.npos) return;
  data_.secrets[path] = form;
  etcd.keys.insert(etcd_key(path));
  etcd.values[etcd_key(path)] = form + "data";
}

std::string SimulatedCluster::save_database() {
  auto& etcd = etcd_->cluster;
  ++etcd.revision;  // the index is a write, too
  std::vector<BoltEntry> entries{
      put_entry("/index", fmt::format("{}{};", kIndexMark, saved_.size()), etcd.revision)};
  for (const auto& key : etcd.keys)
    entries.push_back(put_entry(key, etcd.values.at(key), etcd.revision, std::ssize(entries)));
  auto buckets = etcd_buckets(entries);
  const auto& member = etcd.members.front();
  const Json stored{{"id", member.id}, {"peerURLs", member.peer_urls}, {"name", member.name}};
  buckets["members"] = {{member_id_text(member.id), stored.dump(), 0}};
  saved_.push_back(data_);
  auto database = make_database(buckets);
  MemoryFiles scratch;
  scratch.write("/db", database, {});
  hash_kv_[etcd.revision] = examine_database(*scratch.open("/db")).contents.hash_kv;
  return database;
}

void SimulatedCluster::load_database() {
  const auto text = files.read(kSimulatedDatabase).value();
  serve(saved_.at(std::stoul(text.substr(text.find(kIndexMark) + kIndexMark.size(), 9))));
  const auto contents = examine_database(*files.open(kSimulatedDatabase)).contents;
  auto& etcd = etcd_->cluster;
  hash_kv_[contents.revision] = contents.hash_kv;
  register_node();
  etcd.revision = contents.revision;
  etcd.leader = etcd.members.front().id = contents.members.at(0).id;
  etcd.members.front().peer_urls = contents.members.at(0).peer_urls;
}

void SimulatedCluster::register_node() {
  const auto name = node_name();
  const Json metadata{{"name", name}, {"labels", {{"kubernetes.io/hostname", name}}}};
  if (const auto path = "/api/v1/nodes/" + name; !store_->object(path))
    store_->put(path, {{"kind", "Node"}, {"metadata", metadata}});
}

std::string SimulatedCluster::node_name() const {
  return registered_name(files).value_or("node-1");
}

void SimulatedCluster::stop_etcd() {
  const std::lock_guard guard(mutex_);
  if (std::exchange(etcd_running_, false)) files.write(kSimulatedDatabase, save_database(), {0600});
}

bool SimulatedCluster::etcd_runs() {
  const std::lock_guard guard(mutex_);
  if (!etcd_running_ && files.look(manifest_path("etcd")) && system.active("kubelet")) {
    load_database();
    etcd_running_ = true;
  }
  return etcd_running_;
}

void SimulatedCluster::require_api_server() {
  if (!etcd_runs() || !files.look(manifest_path("kube-apiserver")))
    throw Silence("the API server is not running");
}

std::vector<std::string> SimulatedCluster::known_forms() const {
  std::vector<std::string> forms;
  for (const auto& provider : present_encryption(files)) forms.push_back(stored_form(provider));
  if (forms.empty()) forms.emplace_back();
  return forms;
}

}  // namespace kcluster
