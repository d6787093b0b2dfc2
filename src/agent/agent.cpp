#include "agent/agent.h"

#include <fmt/format.h>
#include <algorithm>

#include "agent/facts.h"
#include "base/attempt.h"
#include "base/json_in.h"
#include "base/parallel.h"
#include "base/text.h"
#include "etcd/memory_etcd.h"
#include "host/await.h"
#include "host/probe.h"
#include "host/rfc3339.h"
#include "host/scratch_folder.h"
#include "kube/kubelet_flag.h"
#include "kubernetes/paths.h"
#include "machines/transport/protocol.h"
#include "manifest/static_pod.h"
#include "manifest/template.h"
#include "node/api.h"
#include "node/api_shutdown.h"
#include "node/endpoint/virtual_ip.h"
#include "node/etcd/spare.h"
#include "node/rest.h"
#include "observe/etcd_restore.h"
#include "observe/node.h"
#include "observe/services.h"
#include "phases/check/agent_calls.h"
#include "phases/check/objects.h"
#include "phases/check/on_node.h"
#include "phases/images/receive.h"
#include "phases/init/agent_calls.h"
#include "phases/init/upload_certs.h"
#include "phases/join/download_certs.h"
#include "phases/network/virtual_ip_commands.h"
#include "phases/repair/kubelet_credentials.h"
#include "phases/restore/agent_calls.h"
#include "phases/restore/lost_writes.h"
#include "phases/restore/notes.h"
#include "phases/restore/pod_addresses.h"
#include "phases/restore/survivor.h"
#include "phases/restore/table.h"
#include "phases/setup/kernel_settings.h"
#include "phases/setup/write_file_set.h"
#include "phases/upgrade/notes.h"
#include "plan/restore/plan.h"
#include "status/leftovers.h"
#include "status/responding.h"
#include "workflow/history.h"
#include "workflow/node_lock.h"
#include "workflow/own_control_plane.h"
#include "workloads/kube_proxy.h"

namespace kcluster {
namespace {

constexpr std::size_t kProbesAtOnce = 64, kRequestsAtOnce = 8;

class NodeAgent : public Agent {
 public:
  NodeAgent(AgentHost& host, Ports& ports)
      : host_(host), ports_(ports), program_(ports.system.facts().program) {}

  NodeAgent(const NodeAgent&) = delete;
  NodeAgent& operator=(const NodeAgent&) = delete;
  ~NodeAgent() override {
    try {
      end_check({});  // of a driver that was interrupted
    } catch (...) {
      return;  // their deadline removes its objects
    }
  }

  Json answer(const Json& request, std::string& bytes) override {
    received_ = std::exchange(bytes, "");
    try {
      Json response{{"result", (this->*operation(request.at("op")))(request)}};
      bytes = std::exchange(sent_, "");
      return response;
    } catch (const Interrupted&) {
      throw;
    } catch (const Error& error) {
      return {{"error", error.what()},
              {"remedy", error.remedy},
              {"silence", dynamic_cast<const Silence*>(&error) != nullptr}};
    } catch (const std::exception& error) {
      return {{"error", error.what()}};
    }
  }

 private:
  /// Passes them on to the driver, and notices too.
  Tell warnings() const {
    return [this](const Event& event) {
      if (event.kind == Event::Kind::warning || event.kind == Event::Kind::notice)
        host_.say({{"event", event.kind == Event::Kind::warning ? "warning" : "notice"},
                   {"subject", event.subject},
                   {"text", event.text}});
    };
  }

  using Operation = Json (NodeAgent::*)(const Json&);
  using NamedOperation = std::pair<std::string_view, Operation>;

  static Operation operation(const std::string& name) {
    const auto* found = std::ranges::find(kOperations, name, &NamedOperation::first);
    if (found == std::end(kOperations)) throw Error("the agent has no operation " + name);
    return found->second;
  }

  /// Waits a moment, for the agent of a driver that has only just ended.
  Json lock(const Json& request) {
    if (lock_) return {};
    const auto who = string_in(request, "/who");
    const auto note = fmt::format("{} has been working on this machine since {}", who,
                                  rfc3339(ports_.clock.now()));
    const auto holder = [&] { return ports_.files.read(kFleetLock).value_or(""); };
    const auto taken = [&] {
      return (lock_ = host_.lock(note)) ? std::nullopt : std::optional(holder());
    };
    if (!try_await(ports_.clock, "the lock", Seconds(3), taken)) {
      fleet_run_ = who;
      remove_leftovers(ports_.files, ports_.system, ports_.clock.now(), warnings());
      return {};
    }
    throw Error(holder(), fmt::format("wait for that run; the lock ends {} s after its connection",
                                      kDriverGone.count()));
  }

  Json leftovers(const Json&) {
    announce_leftovers(ports_.files, ports_.system, ports_.clock.now(), warnings());
    return {};
  }

  Json record(const Json& request) {
    auto run = parse_history_entry(request.at("run")).value();
    run.pid = host_.pid();
    record_fleet_run(run, ports_.files);
    return {};
  }

  Json facts(const Json&) {
    auto facts = observe_machine(ports_.files, ports_.system, ports_.clock.now(), program_);
    facts.lacks_libcurl = !host_.has_libcurl();
    for (const auto& socket : facts.cri_sockets)
      if (const auto images = attempt([&] { return ports_.cri(socket)->images(); }))
        facts.images.insert(facts.images.end(), images->begin(), images->end());
    return facts;
  }

  /// Those of the images that no runtime of this machine has, under any spelling of their names.
  Json missing_images(const Json& request) {
    std::vector<std::string> images = request.at("images");
    for (const auto& socket : cri_sockets(ports_.files))
      attempt([&, runtime = ports_.cri(socket)] {
        std::erase_if(images, [&](const std::string& image) { return runtime->has_image(image); });
      });
    return images;
  }

  /// By ID: "NAMESPACE/POD/CONTAINER".
  Json running_containers(const Json&) {
    auto found = Json::object();
    for (const auto& each : ports_.cri(kubelet_socket(ports_.files))->containers())
      if (each.state == Container::State::running)
        found[each.id] = each.pod_namespace + "/" + each.pod_name + "/" + each.name;
    return found;
  }

  Json lacking_images(const Json& request) {
    auto answer = answer_lacking_images(request, ports_);
    if (request.contains("own")) attempt([&] { answer["saved"] = rollback_images(ports_.files); });
    return answer;
  }

  Json receive_image(const Json& request) {
    receive_bundled_image(request, ports_);
    return {};
  }

  Json pin_images(const Json& request) {
    Ports ports = ports_;
    ports.tell = warnings();
    pin_received_images(request, ports);
    return {};
  }

  /// Null while it does not run.
  Json kubelet_start(const Json&) {
    const auto since = ports_.system.running_since("kubelet");
    return since ? Json(since->time_since_epoch().count()) : Json();
  }

  Json kube_proxy_rules(const Json& request) {
    const auto metrics = attempt([&] { return ports_.http({request.at("url")})->get("/metrics"); });
    return metrics && has_written_rules(metrics->body);
  }

  Json export_cas(const Json& request) {
    return seal_shared_files({request.at("files").get<std::vector<SharedFile>>()},
                             Secret(string_in(request, "/key")), ports_.files);
  }

  Json import_cas(const Json& request) {
    DownloadCertsPlan plan;
    request.at("files").get_to(plan.files);
    plan.key = std::make_shared<const Secret>(string_in(request, "/key"));
    plan.sealed.data = request.at("sealed");
    download_certs(plan, ports_.files);
    return {};
  }

  Json kubelet_certificate(const Json& request) {
    replace_kubelet_certificate(request.at("chain"), Secret(string_in(request, "/key")), ports_);
    return {};
  }

  Json identity(const Json&) {
    const auto host = ports_.system.facts();
    return {
        {"hostname", host.hostname},
        {"defaultAddress", default_address(ports_.files, host)},
        {"diskSize", attempt([&] { return ports_.files.space("/var").total; }).value.value_or(0)}};
  }

  Json send_pod_packets(const Json& request) {
    for (const auto& target : request.at("targets"))
      host_.send_pod_packet(request.at("own"), target);
    return {};
  }

  Json pod_packet_senders(const Json&) { return host_.pod_packet_senders(); }

  Json time(const Json&) {
    return std::chrono::duration_cast<Millis>(ports_.clock.now().time_since_epoch()).count();
  }

  /// Those of the targets that do not answer.
  Json probe(const Json& request) {
    const std::vector<TcpTarget> targets = request.at("targets");
    std::vector<char> answered(targets.size());
    in_parallel(targets.size(), kProbesAtOnce,
                [&](std::size_t i) { answered[i] = host_.answers_tcp(targets[i]) ? 1 : 0; });
    Json silent = Json::array();
    for (std::size_t i = 0; i < targets.size(); ++i)
      if (answered[i] == 0) silent.push_back(targets[i]);
    return silent;
  }

  Json udp_listen(const Json& request) {
    listener_.reset();
    const unsigned port = request.at("port");
    if (const auto tunnel = ports_.system.tunnel(); tunnel && tunnel->port == port) return false;
    listener_.emplace(string_in(request, "/own"), port);
    return true;
  }

  Json udp_send(const Json& request) {
    for (const auto& target : request.at("targets"))
      send_udp(request.at("own"), target, request.at("port"));
    return {};
  }

  Json udp_senders(const Json&) { return listener_ ? Json(listener_->senders()) : Json::array(); }

  Json udp_close(const Json&) {
    listener_.reset();
    return {};
  }

  Json virtual_ip(const Json& request) {
    if (request.at("new")) check_virtual_ip(request.at("address"), request.at("own"), ports_);
    return virtual_ip_interface(request.at("address"), request.at("own"), ports_.system);
  }

  Json begin_check(const Json& request) {
    check_.emplace(string_in(request, "/run"));
    return {};
  }

  Json probe_from_pod(const Json& request) { return run_probes(request.at("task"), ports_); }

  Json network(const Json& request) {
    return describe_network(request.at("address"), request.at("destinations"), ports_);
  }

  Json end_check(const Json&) {
    if (const auto objects = std::exchange(check_, std::nullopt)) {
      auto api = own_client(ports_);
      objects->remove(api);
    }
    return {};
  }

  /// "kcluster" is this build, and its installed copy if there is one: units and timers that a
  /// command writes name the program that ran.
  Launch launch_of(const Json& request) const {
    Launch launch{string_in(request, "/summary"), request.at("argv"),
                  Secret(unbase64(string_in(request, "/input")).value_or("")), fleet_run_};
    launch.packages = string_in(request, "/packages");
    launch.is_kcluster = launch.argv.at(0) == "kcluster";
    if (launch.is_kcluster) launch.argv[0] = program_;
    return launch;
  }

  Json run(const Json& request) { return host_.run(launch_of(request)); }
  Json follow(const Json&) { return host_.follow_step(); }

  Json begin_step(const Json& request) {
    host_.start_step(launch_of(request));
    return {};
  }

  Json is_step_running(const Json&) { return host_.running_step().has_value(); }
  Json step(const Json& request) { return follow(begin_step(request)); }
  Json etcd_members(const Json&) { return known_members(ports_); }

  Json etcd_data(const Json&) {
    const auto now = read_live_data(*own_etcd(ports_)());
    if (!now.revision || !now.objects) return {};
    return {{"revision", *now.revision}, {"objects", *now.objects}};
  }

  Json copy_etcd(const Json& request) {
    const auto path = spool(request).get<std::string>() + "/member.db";
    return {{"path", path}, {"revision", copy_member_database(path, ports_)}};
  }

  Json etcd_revision(const Json&) { return member_revision(ports_); }

  std::string last_restore() const {
    const auto begun = read_begun_restore(ports_.files);
    if (!begun) throw Error("this machine has no record of a restore");
    return begun->spec.id;
  }

  /// How many of each kind the backup had.
  Json restored_objects(const Json&) {
    return read_built(last_restore(), ports_.files).value().objects;
  }

  Json data_set_aside(const Json&) {
    const auto begun =
        required(read_begun_restore(ports_.files), "this machine has no record of a restore");
    const auto plan =
        plan_restore(begun.spec, observe_restore(ports_.files, ports_.system, ports_.etcd), {});
    return ports_.files.look(plan.old).has_value();
  }

  Json pod_addresses(const Json&) {
    auto api = own_client(ports_);
    recreate_misaddressed_pods(last_restore(), kRestartedKubeletReports, ports_.files, api,
                               ports_.clock, warnings());
    return {};
  }

  Json responding(const Json& request) {
    return responding_servers(request.at("urls"), request.at("ca"), ports_.http);
  }

  Json check_quorum(const Json&) {
    if (!ports_.files.look(manifest_path("etcd"))) return {};
    MemoryEtcd unchanged(own_etcd(ports_)());
    spare_member_if_running(unchanged, {});
    return {};
  }

  /// Throws if etcd would lose its quorum.
  Json prepare_reboot(const Json&) {
    const auto node_lock = hold_node(ports_, std::chrono::minutes(5));
    if (ports_.files.look(manifest_path("etcd")))
      spare_member_if_running(*own_etcd(ports_)(), warnings());
    if (shutdown_seconds(ports_.files) == 0) {
      hand_over_virtual_ip(ports_.files, ports_.system, warnings());
      return {};
    }
    const AsidePlan plan{{"etcd", "kube-apiserver"},
                         paths::restart_aside,
                         kubelet_socket(ports_.files),
                         ports_.system.facts().program};
    const auto runtime = [&] { return ports_.cri(plan.cri_socket); };
    stop_for_reboot(plan, runtime, ports_.files, ports_.system, warnings());
    return {};
  }

  Json attach(const Json&) {
    const auto summary = host_.running_step();
    if (!summary) return {};
    host_.say({{"event", "notice"}, {"subject", "still running from before"}, {"text", *summary}});
    return follow({});
  }

  std::shared_ptr<Http> own_api(const Json& request) const {
    auto server = own_endpoint(ports_.files);
    server.timeout = Millis(request.at("timeout").get<Millis::rep>());
    return ports_.http(server);
  }

  static Response forward(const Json& request, Http& server) {
    const auto websocket = string_in(request, "/websocket"), accept = string_in(request, "/accept");
    if (request.at("method") == "GET" && websocket.empty() && accept.empty())
      return server.get(request.at("path"));
    return server.send({request.at("method"), request.at("path"), request.at("body"),
                        request.at("type"), Secrecy::secret, websocket, accept});
  }

  Json api(const Json& request) {
    const auto response = forward(request, *own_api(request));
    return {{"status", response.status}, {"body", response.body}};
  }

  Json api_batch(const Json& batch) {
    const auto& requests = batch.at("requests");
    const auto server = own_api(requests.at(0));
    std::vector<Response> responses(requests.size());
    in_parallel(requests.size(), kRequestsAtOnce, [&](std::size_t i) {
      auto response = attempt([&] { return forward(requests[i], *server); });
      responses[i] = response ? *std::move(response.value) : Response{0, response.why};
    });
    Json result = Json::array();
    for (const auto& response : responses) {
      result.push_back({{"status", response.status}, {"size", response.body.size()}});
      sent_ += response.body;
    }
    return result;
  }

  Json preview_files(const Json& request) {
    return preview_file_set(parse_file_set(request.at("set")), ports_);
  }

  Json check_kernel(const Json& request) {
    check_kernel_settings(parse_file_set(request.at("set")), ports_);
    return {};
  }

  Json write_files(const Json& request) {
    Ports ports = ports_;
    ports.tell = warnings();
    write_file_set(parse_file_set(request.at("set")), ports);
    return {};
  }

  /// How a registry or a proxy responds to this machine.
  Json fetch(const Json& request) {
    Endpoint server{request.at("url"), string_in(request, "/ca")};
    if (request.contains("proxy"))
      server.proxy = std::make_shared<const Secret>(string_in(request, "/proxy"));
    else
      server.location = Endpoint::Location::internet;
    auto response = attempt([&] {
      return ports_.http(server)->send(
          {.path = request.at("path"),
           .secrecy = Secrecy::secret,
           .accept = string_in(request, "/accept"),
           .headers = request.value("headers", std::vector<std::string>())});
    });
    if (!response) return {{"failure", response.why}, {"unreachable", response.silence}};
    return {{"status", response->status},
            {"body", response->body.substr(0, kTransferPiece)},
            {"challenge", response.value->headers["www-authenticate"]}};
  }

  /// A directory on disk that ends with the connection.
  Json spool(const Json&) {
    spool_.emplace(ports_.files, agent_directory(kAgentCache, host_.pid()));
    return spool_->path().string();
  }

  Json read(const Json& request) {
    const std::string path = request.at("path");
    const std::uint64_t offset = request.at("offset");
    const auto file = ports_.files.open(path);
    if (!file) throw Error(path + " does not exist");
    std::string piece(std::min(file->size() - std::min(offset, file->size()), kTransferPiece),
                      '\0');
    file->read(offset, piece);
    sent_ = std::move(piece);
    return {};
  }

  Json read_whole(const Json& request) {
    sent_ = ports_.files.read(string_in(request, "/path")).value_or("");
    return {};
  }

  Json has(const Json& request) {
    return ports_.files.look(string_in(request, "/path")).has_value();
  }

  Json list(const Json& request) {
    return ports_.files.list(string_in(request, "/path")).value_or(std::vector<std::string>{});
  }

  Json remove(const Json& request) {
    for (const auto& path : request.at("paths")) ports_.files.remove(path.get<std::string>());
    return {};
  }

  Json make_directory(const Json& request) {
    if (has(request) == false) ports_.files.make_dir(string_in(request, "/path"), 0700);
    return {};
  }

  Json journal(const Json& request) {
    constexpr unsigned kLines = 12;
    return ports_.system.journal(request.at("unit"), kLines);
  }

  /// In pieces; an empty one ends the file, which is only kept if it is complete.
  Json write(const Json& request) {
    const auto path = string_in(request, "/path");
    const std::uint64_t offset = request.at("offset");
    if (std::exchange(upload_path_, path) != path || offset == 0) upload_.reset();
    if (!upload_) upload_ = ports_.files.create(path, {0600});
    auto file = std::exchange(upload_, nullptr);  // a failure must not leave it for the next file
    if (file->size() != offset)
      throw Error("a part of " + path + " did not arrive", "run the same command again");
    if (received_.empty()) return file->keep(), Json();
    file->append(received_);
    upload_ = std::move(file);
    return {};
  }

  void write_scripts(const Path& directory) {
    for (const auto* name :
         {"setup-common.sh", "setup-container.sh", "setup-kubetools.sh", "upgrade-runtime.sh"})
      ports_.files.write(directory / name, find_template(name).text, {0755});
  }

  /// What kcluster's package would bring: the program, its scripts and the kubelet's drop-in.
  Json install(const Json& request) {
    auto& files = ports_.files;
    write_scripts(kAgentCache);
    // The manual names them there. The run uses the copies above, so /usr may be read-only.
    if (!belongs_to_package(paths::scripts, ports_.system))
      attempt([&] { write_scripts(paths::scripts); });
    // The drop-in replaces the unit's command line, so a node that has one of its own gets none.
    const bool has_own_flags = files.look(paths::kubelet_conf) &&
                               (!kubelet_flag(files, "--kubeconfig").path.empty() ||
                                !wrapped_kubelet_arguments(files, ports_.system).empty());
    if (!has_own_flags && kubelet_flag(files, "--bootstrap-kubeconfig").path.empty())
      files.write(Path(paths::systemd_units) / "kubelet.service.d/10-kcluster.conf",
                  find_template("10-kcluster.conf").text, {0644});
    files.write(string_in(request, "/program"), files.read(program_).value(), {0755});
    program_ = string_in(request, "/program");
    return {};
  }

  static constexpr NamedOperation kOperations[] = {
      {"lock", &NodeAgent::lock},
      {"record", &NodeAgent::record},
      {"facts", &NodeAgent::facts},
      {"identity", &NodeAgent::identity},
      {"time", &NodeAgent::time},
      {"missing-images", &NodeAgent::missing_images},
      {"running-containers", &NodeAgent::running_containers},
      {"lacking-images", &NodeAgent::lacking_images},
      {"receive-image", &NodeAgent::receive_image},
      {"pin-images", &NodeAgent::pin_images},
      {"kubelet-start", &NodeAgent::kubelet_start},
      {"kube-proxy-rules", &NodeAgent::kube_proxy_rules},
      {"probe", &NodeAgent::probe},
      {"udp-listen", &NodeAgent::udp_listen},
      {"udp-send", &NodeAgent::udp_send},
      {"udp-senders", &NodeAgent::udp_senders},
      {"udp-close", &NodeAgent::udp_close},
      {"pod-packets-send", &NodeAgent::send_pod_packets},
      {"pod-packets-senders", &NodeAgent::pod_packet_senders},
      {"virtual-ip", &NodeAgent::virtual_ip},
      {"export-cas", &NodeAgent::export_cas},
      {"import-cas", &NodeAgent::import_cas},
      {"kubelet-certificate", &NodeAgent::kubelet_certificate},
      {"run", &NodeAgent::run},
      {"step", &NodeAgent::step},
      {"step-begin", &NodeAgent::begin_step},
      {"step-running", &NodeAgent::is_step_running},
      {"step-end", &NodeAgent::follow},
      {"leftovers", &NodeAgent::leftovers},
      {"attach", &NodeAgent::attach},
      {"etcd-members", &NodeAgent::etcd_members},
      {"etcd-data", &NodeAgent::etcd_data},
      {"etcd-copy", &NodeAgent::copy_etcd},
      {"etcd-revision", &NodeAgent::etcd_revision},
      {"restored-objects", &NodeAgent::restored_objects},
      {"data-set-aside", &NodeAgent::data_set_aside},
      {"pod-addresses", &NodeAgent::pod_addresses},
      {"responding", &NodeAgent::responding},
      {"check-quorum", &NodeAgent::check_quorum},
      {"prepare-reboot", &NodeAgent::prepare_reboot},
      {"api", &NodeAgent::api},
      {"api-batch", &NodeAgent::api_batch},
      {"read", &NodeAgent::read},
      {"read-whole", &NodeAgent::read_whole},
      {"write", &NodeAgent::write},
      {"has", &NodeAgent::has},
      {"list", &NodeAgent::list},
      {"remove", &NodeAgent::remove},
      {"make-directory", &NodeAgent::make_directory},
      {"spool", &NodeAgent::spool},
      {"journal", &NodeAgent::journal},
      {"install", &NodeAgent::install},
      {"preview-files", &NodeAgent::preview_files},
      {"check-kernel", &NodeAgent::check_kernel},
      {"write-files", &NodeAgent::write_files},
      {"fetch", &NodeAgent::fetch},
      {"check-begin", &NodeAgent::begin_check},
      {"check-probe", &NodeAgent::probe_from_pod},
      {"check-network", &NodeAgent::network},
      {"check-end", &NodeAgent::end_check}};

  AgentHost& host_;
  Ports& ports_;
  std::string program_;
  std::string fleet_run_;  ///< who holds the lock through this agent
  std::optional<ScratchFolder> spool_;
  std::unique_ptr<HeldLock> lock_;
  std::string received_, sent_;  ///< the bytes that go with the current request and its response
  std::unique_ptr<NewFile> upload_;
  std::string upload_path_;  ///< an upload that was never ended must not get the next file's pieces
  std::optional<CheckObjects> check_;
  std::optional<UdpListener> listener_;
};

}  // namespace

std::unique_ptr<Agent> make_agent(AgentHost& host, Ports& ports) {
  return std::make_unique<NodeAgent>(host, ports);
}

}  // namespace kcluster
