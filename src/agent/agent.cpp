#include "agent/agent.h"

#include <fmt/format.h>
#include <algorithm>
#include <functional>
#include <map>

#include "agent/facts.h"
#include "agent/pods.h"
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
#include "machines/transport/agent_calls.h"
#include "manifest/static_pod.h"
#include "manifest/template.h"
#include "node/api.h"
#include "node/api_shutdown.h"
#include "node/certs/personal_certificate.h"
#include "node/endpoint/virtual_ip.h"
#include "node/etcd/spare.h"
#include "node/rest.h"
#include "observe/etcd_restore.h"
#include "observe/node.h"
#include "observe/services.h"
#include "phases/check/agent_calls.h"
#include "phases/check/objects.h"
#include "phases/check/on_node.h"
#include "phases/init/agent_calls.h"
#include "phases/init/upload_certs.h"
#include "phases/join/download_certs.h"
#include "phases/network/agent_calls.h"
#include "phases/network/virtual_ip_commands.h"
#include "phases/repair/agent_calls.h"
#include "phases/repair/kubelet_credentials.h"
#include "phases/restore/agent_calls.h"
#include "phases/restore/lost_writes.h"
#include "phases/restore/notes.h"
#include "phases/restore/pod_addresses.h"
#include "phases/restore/survivor.h"
#include "phases/restore/table.h"
#include "phases/setup/agent_calls.h"
#include "phases/setup/kernel_settings.h"
#include "phases/setup/write_file_set.h"
#include "phases/upgrade/notes.h"
#include "plan/restore/plan.h"
#include "status/leftovers.h"
#include "status/responding.h"
#include "workflow/fleet_lock_note.h"
#include "workflow/healthy_record_keeper.h"
#include "workflow/history.h"
#include "workflow/node_lock.h"
#include "workflow/own_control_plane.h"
#include "workflow/transact.h"
#include "workloads/kube_proxy.h"

namespace kcluster {
namespace {

using agent::Nothing;

constexpr std::size_t kProbesAtOnce = 64, kRequestsAtOnce = 8;
constexpr Seconds kEndpointKept{1};

class NodeAgent : public Agent {
 public:
  NodeAgent(AgentHost& host, Ports& ports)
      : host_(host),
        files_below_(ports.files),
        healthy_record_(ports.files, ports.clock),
        ports_{healthy_record_, ports.system,      ports.clock, ports.report, ports.http,
               ports.cri,       ports.environment, ports.tell,  ports.etcd,   ports.images},
        program_(ports.system.facts().program) {}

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
      Json response{{"result", handle(request)}};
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

  using Handler = std::function<Json(NodeAgent&, const Json& request)>;
  using Routes = std::map<std::string_view, Handler>;
  static const Routes kRoutes;

  /// It only compiles if the member takes the operation's request and returns its result.
  template <class In, class Out>
  static Routes::value_type route(agent::Operation<In, Out> operation,
                                  Out (NodeAgent::*member)(const In&)) {
    return {operation.name, [member](NodeAgent& self, const Json& request) {
              if constexpr (std::is_void_v<Out>)
                return (self.*member)(request.get<In>()), Json();
              else
                return agent::Wire<Out>::encode((self.*member)(request.get<In>()));
            }};
  }

  static const Handler& handler(const std::string& name) {
    const auto found = kRoutes.find(name);
    if (found == kRoutes.end()) throw Error("the agent has no operation " + name);
    return found->second;
  }

  /// Each operation is a change of its own for the record of healthy files.
  Json handle(const Json& request) {
    if (!string_in(request, "/op").starts_with(agent::api.name)) endpoint_.reset();
    Json result;
    transact([&] { result = handler(request.at("op"))(*this, request); },
             [&] { healthy_record_.end(false); });
    healthy_record_.end(true);
    return result;
  }

  /// Waits a moment, for the agent of a driver that has only just ended.
  void lock(const agent::LockRequest& request) {
    if (lock_) return;
    const auto note = fleet_lock_note({request.who, rfc3339(ports_.clock.now())});
    const auto holder = [&] { return ports_.files.read(kFleetLock).value_or(""); };
    const auto taken = [&] {
      return (lock_ = host_.lock(note)) ? std::nullopt : std::optional(holder());
    };
    if (try_await(ports_.clock, "the lock", Seconds(3), taken))
      throw Error(holder(),
                  fmt::format("wait for that run; the lock ends {} s after its connection",
                              kDriverGone.count()));
    fleet_run_ = request.who;
    remove_leftovers(ports_.files, ports_.system, ports_.clock.now(), warnings());
  }

  void leftovers(const Nothing&) {
    announce_leftovers(ports_.files, ports_.system, ports_.clock.now(), warnings());
  }

  void record(const agent::RecordRequest& request) {
    auto run = request.run;
    run.pid = host_.pid();
    record_fleet_run(run, ports_.files);
  }

  MachineFacts facts(const Nothing&) {
    auto facts = observe_machine(ports_.files, ports_.system, ports_.clock.now(), program_);
    facts.lacks_libcurl = !host_.has_libcurl();
    for (const auto& socket : facts.cri_sockets)
      if (const auto images = attempt([&] { return ports_.cri(socket)->images(); }))
        facts.images.insert(facts.images.end(), images->begin(), images->end());
    return facts;
  }

  agent::Words missing_images(const agent::ImagesRequest& request) {
    auto images = request.images;
    for (const auto& socket : cri_sockets(ports_.files))
      attempt([&, runtime = ports_.cri(socket)] {
        std::erase_if(images, [&](const std::string& image) { return runtime->has_image(image); });
      });
    return images;
  }

  agent::PullResult pull_image(const agent::PullRequest& request) {
    return pull_for_pod(request, ports_);
  }

  void stop_pods(const agent::StopPodsRequest& request) { stop_kubelet_and_pods(request, ports_); }

  agent::RunningContainers running_containers(const Nothing&) {
    agent::RunningContainers found;
    for (const auto& each : ports_.cri(kubelet_socket(ports_.files))->containers())
      if (each.state == Container::State::running)
        found[each.id] = each.pod_namespace + "/" + each.pod_name + "/" + each.name;
    return found;
  }

  ImageReport lacking_images(const ImageQuery& query) {
    auto report = report_images(query, ports_);
    if (query.with_own)
      attempt([&] {
        for (const auto& image : rollback_images(ports_.files)) report.images.saved.insert(image);
      });
    return report;
  }

  void receive_image(const UploadedImage& uploaded) { receive_bundled_image(uploaded, ports_); }

  void pin_images(const PinRequest& request) {
    Ports ports = ports_;
    ports.tell = warnings();
    pin_received_images(request, ports);
  }

  std::optional<std::int64_t> kubelet_start(const Nothing&) {
    const auto since = ports_.system.running_since("kubelet");
    return since ? std::optional(since->time_since_epoch().count()) : std::nullopt;
  }

  bool has_kube_proxy_rules(const agent::MetricsRequest& request) {
    const auto metrics = attempt([&] { return ports_.http({request.url})->get("/metrics"); });
    return metrics && has_written_rules(metrics->body);
  }

  agent::EncryptedFiles export_cas(const agent::ExportCasRequest& request) {
    return seal_shared_files({request.files}, Secret(request.key), ports_.files);
  }

  void import_cas(const agent::ImportCasRequest& request) {
    DownloadCertsPlan plan;
    plan.files = request.files;
    plan.key = std::make_shared<const Secret>(request.key);
    plan.sealed.data = request.sealed;
    download_certs(plan, ports_.files);
  }

  void kubelet_certificate(const agent::KubeletCertificate& certificate) {
    replace_kubelet_certificate(certificate.chain, Secret(certificate.key), ports_);
  }

  std::string sign_personal(const agent::SignRequest& wanted) {
    return sign_personal_certificate(wanted.request, Seconds(wanted.seconds), ports_.files,
                                     ports_.clock.now());
  }

  agent::Identity identity(const Nothing&) {
    const auto host = ports_.system.facts();
    return {host.hostname, default_address(ports_.files, host),
            attempt([&] { return ports_.files.space("/var").total; }).value.value_or(0)};
  }

  void send_pod_packets(const agent::PodPacketsRequest& request) {
    for (const auto& target : request.targets) host_.send_pod_packet(request.own, target);
  }

  std::set<std::string> pod_packet_senders(const Nothing&) { return host_.pod_packet_senders(); }

  std::int64_t time(const Nothing&) {
    return std::chrono::duration_cast<Millis>(ports_.clock.now().time_since_epoch()).count();
  }

  std::vector<TcpTarget> blocked_targets(const agent::ProbeRequest& request) {
    const auto& targets = request.targets;
    std::vector<char> answered(targets.size());
    in_parallel(targets.size(), kProbesAtOnce,
                [&](std::size_t i) { answered[i] = host_.answers_tcp(targets[i]) ? 1 : 0; });
    std::vector<TcpTarget> blocked;
    for (std::size_t i = 0; i < targets.size(); ++i)
      if (answered[i] == 0) blocked.push_back(targets[i]);
    return blocked;
  }

  bool udp_listen(const agent::UdpListenRequest& request) {
    listener_.reset();
    if (const auto tunnel = ports_.system.tunnel(); tunnel && tunnel->port == request.port)
      return false;
    listener_.emplace(request.own, request.port);
    return true;
  }

  void udp_send(const agent::UdpSendRequest& request) {
    for (const auto& target : request.targets) send_udp(request.own, target, request.port);
  }

  std::set<std::string> udp_senders(const Nothing&) {
    return listener_ ? listener_->senders() : std::set<std::string>();
  }

  void udp_close(const Nothing&) { listener_.reset(); }

  std::string virtual_ip(const agent::VirtualIpRequest& request) {
    if (request.is_new) check_virtual_ip(request.address, request.own, ports_);
    return virtual_ip_interface(request.address, request.own, ports_.system);
  }

  void begin_check(const agent::BeginCheckRequest& request) { check_.emplace(request.run); }

  NodeProbes probe_from_pod(const agent::PodProbeRequest& request) {
    return run_probes(request.task, ports_);
  }

  NodeNetwork network(const agent::NetworkRequest& request) {
    return describe_network(request.address, request.destinations, ports_);
  }

  void end_check(const Nothing&) {
    if (const auto objects = std::exchange(check_, std::nullopt)) {
      auto api = own_client(ports_);
      objects->remove(api);
    }
  }

  /// "kcluster" is this build, and its installed copy if there is one: units and timers that a
  /// command writes name the program that ran.
  Launch launch_of(const agent::LaunchRequest& request) const {
    Launch launch{request.summary, request.argv, Secret(request.input), fleet_run_};
    launch.packages = request.packages;
    launch.is_kcluster = launch.argv.at(0) == "kcluster";
    if (launch.is_kcluster) launch.argv[0] = program_;
    return launch;
  }

  Ending run(const agent::LaunchRequest& request) { return host_.run(launch_of(request)); }
  bool is_step_running(const Nothing&) { return host_.running_step().has_value(); }

  /// A step of kcluster itself keeps the record of healthy files through its own runner.
  void begin_step(const agent::LaunchRequest& request) {
    const auto launch = launch_of(request);
    script_record_.reset();
    if (!launch.is_kcluster) script_record_.emplace(files_below_, ports_.clock).follow_programs();
    host_.start_step(launch);
  }

  Ending end_step(const Nothing&) {
    auto ending = host_.follow_step();
    if (script_record_) script_record_->end(ending.exit == 0);
    return ending;
  }

  Ending step(const agent::LaunchRequest& request) {
    begin_step(request);
    return end_step({});
  }

  KnownMembers etcd_members(const Nothing&) { return known_members(ports_); }

  std::optional<agent::EtcdData> etcd_data(const Nothing&) {
    const auto now = read_live_data(*own_etcd(ports_)());
    if (!now.revision || !now.objects) return std::nullopt;
    return agent::EtcdData{*now.revision, *now.objects};
  }

  agent::EtcdCopy copy_etcd(const Nothing&) {
    const auto path = spool({}) + "/member.db";
    return {path, copy_member_database(path, ports_)};
  }

  std::int64_t etcd_revision(const Nothing&) { return member_revision(ports_); }

  BegunRestore last_restore() const {
    return required(read_begun_restore(ports_.files), "this machine has no record of a restore");
  }

  agent::ObjectCounts restored_objects(const Nothing&) {
    return read_built(last_restore().spec.id, ports_.files).value().objects;
  }

  bool has_data_set_aside(const Nothing&) {
    const auto plan = plan_restore(last_restore().spec,
                                   observe_restore(ports_.files, ports_.system, ports_.etcd), {});
    return ports_.files.look(plan.old).has_value();
  }

  void pod_addresses(const Nothing&) {
    auto api = own_client(ports_);
    recreate_misaddressed_pods(last_restore().spec.id, kRestartedKubeletReports, ports_.files, api,
                               ports_.clock, warnings());
  }

  agent::Words responding(const agent::RespondingRequest& request) {
    return responding_servers(request.urls, request.ca, ports_.http);
  }

  void check_quorum(const Nothing&) {
    if (!ports_.files.look(manifest_path("etcd"))) return;
    MemoryEtcd unchanged(own_etcd(ports_)());
    spare_member_if_running(unchanged, ports_.clock, {});
  }

  /// Throws if etcd would lose its quorum.
  void prepare_reboot(const Nothing&) {
    const auto node_lock = hold_node(ports_, std::chrono::minutes(5));
    if (ports_.files.look(manifest_path("etcd")))
      spare_member_if_running(*own_etcd(ports_)(), ports_.clock, warnings());
    if (shutdown_seconds(ports_.files) == 0) {
      hand_over_virtual_ip(ports_.files, ports_.system, warnings());
      return;
    }
    const AsidePlan plan{{"etcd", "kube-apiserver"},
                         paths::restart_aside,
                         kubelet_socket(ports_.files),
                         ports_.system.facts().program};
    const auto runtime = [&] { return ports_.cri(plan.cri_socket); };
    stop_for_reboot(plan, runtime, ports_.files, ports_.system, warnings());
  }

  std::optional<Ending> attach(const Nothing&) {
    const auto summary = host_.running_step();
    if (!summary) return std::nullopt;
    host_.say({{"event", "notice"}, {"subject", "still running from before"}, {"text", *summary}});
    return host_.follow_step();
  }

  /// Reading the endpoint takes longer than most requests, so a row of them shares it.
  std::shared_ptr<Http> own_api(const agent::ApiRequest& request) {
    const auto now = ports_.clock.now();
    if (!endpoint_ || std::chrono::abs(now - endpoint_read_) > kEndpointKept) {
      endpoint_ = own_endpoint(ports_.files);
      endpoint_read_ = now;
    }
    auto server = *endpoint_;
    server.timeout = Millis(request.timeout);
    return ports_.http(server);
  }

  static Response forward(const agent::ApiRequest& request, Http& server) {
    if (request.method == "GET" && request.websocket.empty() && request.accept.empty())
      return server.get(request.path);
    return server.send({request.method, request.path, request.body, request.type, Secrecy::secret,
                        request.websocket, request.accept});
  }

  agent::ApiResponse api(const agent::ApiRequest& request) {
    auto response = forward(request, *own_api(request));
    return {response.status, std::move(response.body)};
  }

  std::vector<agent::BatchResponse> api_batch(const agent::ApiBatch& batch) {
    const auto& requests = batch.requests;
    const auto server = own_api(requests.at(0));
    std::vector<Response> responses(requests.size());
    in_parallel(requests.size(), kRequestsAtOnce, [&](std::size_t i) {
      auto response = attempt([&] { return forward(requests[i], *server); });
      responses[i] = response ? *std::move(response.value) : Response{0, response.why};
    });
    std::vector<agent::BatchResponse> result;
    for (const auto& response : responses) {
      result.push_back({response.status, response.body.size()});
      sent_ += response.body;
    }
    return result;
  }

  FileSetPreview preview_files(const agent::FileSetRequest& request) {
    return preview_file_set(request.set, ports_);
  }

  void check_kernel(const agent::FileSetRequest& request) {
    check_kernel_settings(request.set, ports_);
  }

  void write_files(const agent::FileSetRequest& request) {
    Ports ports = ports_;
    ports.tell = warnings();
    write_file_set(request.set, ports);
  }

  agent::Fetched fetch(const agent::FetchRequest& request) {
    Endpoint server{request.url, request.ca};
    server.proxy = request.proxy;
    if (!request.proxy) server.location = Endpoint::Location::internet;
    auto response = attempt([&] {
      return ports_.http(server)->send({.path = request.path,
                                        .secrecy = Secrecy::secret,
                                        .accept = request.accept,
                                        .headers = request.headers});
    });
    if (!response) return {.failure = response.why, .unreachable = response.silence};
    return {response->status, response->body.substr(0, kTransferPiece),
            response.value->headers["www-authenticate"]};
  }

  /// A directory on disk that ends with the connection.
  std::string spool(const Nothing&) {
    spool_.emplace(ports_.files, agent_directory(kAgentCache, host_.pid()));
    return spool_->path();
  }

  void read_piece(const agent::PieceRequest& request) {
    const auto& [path, offset] = request;
    const auto file = ports_.files.open(path);
    if (!file) throw Error(path + " does not exist");
    std::string piece(std::min(file->size() - std::min(offset, file->size()), kTransferPiece),
                      '\0');
    file->read(offset, piece);
    sent_ = std::move(piece);
  }

  void read_whole(const agent::PathRequest& request) {
    sent_ = ports_.files.read(request.path).value_or("");
  }

  bool has(const agent::PathRequest& request) {
    return ports_.files.look(request.path).has_value();
  }

  agent::Words list(const agent::PathRequest& request) {
    return ports_.files.list(request.path).value_or(agent::Words());
  }

  void remove(const agent::RemoveRequest& request) {
    for (const auto& path : request.paths) ports_.files.remove(path);
  }

  void make_directory(const agent::PathRequest& request) {
    if (!has(request)) ports_.files.make_dir(request.path, 0700);
  }

  agent::Words journal(const agent::JournalRequest& request) {
    constexpr unsigned kLines = 12;
    return ports_.system.journal(request.unit, kLines);
  }

  void write_piece(const agent::PieceRequest& request) {
    const auto& [path, offset] = request;
    if (std::exchange(upload_path_, path) != path || offset == 0) upload_.reset();
    if (!upload_) upload_ = ports_.files.create(path, {0600});
    auto file = std::exchange(upload_, nullptr);  // a failure must not leave it for the next file
    if (file->size() != offset)
      throw Error("a part of " + path + " did not arrive", "run the same command again");
    if (received_.empty()) return file->keep();
    file->append(received_);
    upload_ = std::move(file);
  }

  void write_scripts(const Path& directory) {
    for (const auto* name :
         {"setup-common.sh", "setup-container.sh", "setup-kubetools.sh", "upgrade-runtime.sh"})
      ports_.files.write(directory / name, find_template(name).text, {0755});
  }

  /// What kcluster's package would bring: the program, its scripts and the kubelet's drop-in.
  void install(const agent::InstallRequest& request) {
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
    files.write(request.program, files.read(program_).value(), {0755});
    program_ = request.program;
  }

  AgentHost& host_;
  Files& files_below_;
  HealthyRecordKeeper healthy_record_;
  std::optional<HealthyRecordKeeper>
      script_record_;  ///< a step outlasts the operation that begins it
  Ports ports_;
  std::string program_;
  std::string fleet_run_;             ///< who holds the lock through this agent
  std::optional<Endpoint> endpoint_;  ///< any other operation may change it
  Time endpoint_read_;
  std::optional<ScratchFolder> spool_;
  std::unique_ptr<HeldLock> lock_;
  std::string received_, sent_;  ///< the bytes that go with the current request and its response
  std::unique_ptr<NewFile> upload_;
  std::string upload_path_;  ///< an upload that was never ended must not get the next file's pieces
  std::optional<CheckObjects> check_;
  std::optional<UdpListener> listener_;
};

const NodeAgent::Routes NodeAgent::kRoutes = {
    route(agent::lock, &NodeAgent::lock),
    route(agent::record, &NodeAgent::record),
    route(agent::announce_leftovers, &NodeAgent::leftovers),
    route(agent::facts, &NodeAgent::facts),
    route(agent::identity, &NodeAgent::identity),
    route(agent::time, &NodeAgent::time),
    route(agent::install, &NodeAgent::install),
    route(agent::check_quorum, &NodeAgent::check_quorum),
    route(agent::prepare_reboot, &NodeAgent::prepare_reboot),
    route(agent::run, &NodeAgent::run),
    route(agent::step, &NodeAgent::step),
    route(agent::begin_step, &NodeAgent::begin_step),
    route(agent::is_step_running, &NodeAgent::is_step_running),
    route(agent::end_step, &NodeAgent::end_step),
    route(agent::attach, &NodeAgent::attach),
    route(agent::journal, &NodeAgent::journal),
    route(agent::read_piece, &NodeAgent::read_piece),
    route(agent::read_whole, &NodeAgent::read_whole),
    route(agent::write_piece, &NodeAgent::write_piece),
    route(agent::has, &NodeAgent::has),
    route(agent::list, &NodeAgent::list),
    route(agent::remove, &NodeAgent::remove),
    route(agent::make_directory, &NodeAgent::make_directory),
    route(agent::spool, &NodeAgent::spool),
    route(agent::preview_files, &NodeAgent::preview_files),
    route(agent::write_files, &NodeAgent::write_files),
    route(agent::missing_images, &NodeAgent::missing_images),
    route(agent::pull_image, &NodeAgent::pull_image),
    route(agent::stop_pods, &NodeAgent::stop_pods),
    route(agent::running_containers, &NodeAgent::running_containers),
    route(agent::kubelet_start, &NodeAgent::kubelet_start),
    route(agent::has_kube_proxy_rules, &NodeAgent::has_kube_proxy_rules),
    route(agent::blocked_targets, &NodeAgent::blocked_targets),
    route(agent::responding, &NodeAgent::responding),
    route(agent::api, &NodeAgent::api),
    route(agent::api_batch, &NodeAgent::api_batch),
    route(agent::listen_for_tunnel, &NodeAgent::udp_listen),
    route(agent::send_udp, &NodeAgent::udp_send),
    route(agent::udp_senders, &NodeAgent::udp_senders),
    route(agent::stop_listening, &NodeAgent::udp_close),
    route(agent::send_pod_packets, &NodeAgent::send_pod_packets),
    route(agent::pod_packet_senders, &NodeAgent::pod_packet_senders),
    route(agent::check_virtual_ip, &NodeAgent::virtual_ip),
    route(agent::fetch, &NodeAgent::fetch),
    route(agent::check_kernel, &NodeAgent::check_kernel),
    route(agent::lacking_images, &NodeAgent::lacking_images),
    route(agent::receive_image, &NodeAgent::receive_image),
    route(agent::pin_images, &NodeAgent::pin_images),
    route(agent::export_cas, &NodeAgent::export_cas),
    route(agent::import_cas, &NodeAgent::import_cas),
    route(agent::replace_kubelet_certificate, &NodeAgent::kubelet_certificate),
    route(agent::sign_personal, &NodeAgent::sign_personal),
    route(agent::etcd_members, &NodeAgent::etcd_members),
    route(agent::etcd_data, &NodeAgent::etcd_data),
    route(agent::etcd_revision, &NodeAgent::etcd_revision),
    route(agent::copy_etcd, &NodeAgent::copy_etcd),
    route(agent::restored_objects, &NodeAgent::restored_objects),
    route(agent::has_data_set_aside, &NodeAgent::has_data_set_aside),
    route(agent::recreate_misaddressed_pods, &NodeAgent::pod_addresses),
    route(agent::begin_check, &NodeAgent::begin_check),
    route(agent::probe_from_pod, &NodeAgent::probe_from_pod),
    route(agent::describe_network, &NodeAgent::network),
    route(agent::end_check, &NodeAgent::end_check)};

}  // namespace

std::unique_ptr<Agent> make_agent(AgentHost& host, Ports& ports) {
  return std::make_unique<NodeAgent>(host, ports);
}

}  // namespace kcluster
