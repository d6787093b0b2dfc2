#include "machines/agent.h"

#include <fmt/format.h>
#include <algorithm>
#include <future>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/parallel.h"
#include "base/text.h"
#include "host/dialog.h"
#include "host/fd.h"
#include "host/lock.h"
#include "host/probe.h"
#include "host/process.h"
#include "host/random.h"
#include "host/rfc3339.h"
#include "host/scratch_folder.h"
#include "kube/kubelet_flag.h"
#include "kubernetes/paths.h"
#include "machines/facts.h"
#include "machines/original_cluster.h"
#include "machines/protocol.h"
#include "machines/step.h"
#include "machines/write_file_set.h"
#include "manifest/static_pod.h"
#include "manifest/template.h"
#include "phases/check/objects.h"
#include "phases/check/on_node.h"
#include "phases/etcd/spare.h"
#include "phases/init/upload_certs.h"
#include "phases/join/download_certs.h"
#include "phases/network/virtual_ip.h"
#include "phases/network/virtual_ip_commands.h"
#include "phases/reconfigure/table.h"
#include "phases/restore/lost_writes.h"
#include "phases/restore/notes.h"
#include "phases/restore/pod_addresses.h"
#include "phases/restore/survivor.h"
#include "workflow/own_control_plane.h"

namespace kcluster {
namespace {

constexpr const char* kLock = "/run/kcluster/apply.lock";
constexpr Seconds kProbe{3};
constexpr std::size_t kProbesAtOnce = 64, kRequestsAtOnce = 4;

Json outcome_json(const Outcome& outcome) {
  return {{"exit", outcome.exit}, {"out", outcome.out}, {"err", outcome.err}};
}

std::string bytes_in(const Json& request, const char* pointer) {
  return unbase64(string_in(request, pointer)).value_or("");
}

class Agent {
 public:
  Agent(int input, int output, Ports& ports)
      : requests_(input),
        output_(output),
        ports_(ports),
        scratch_(ports.files, "/run/kcluster/agent-" + hex(random_bytes(4))) {}

  Agent(const Agent&) = delete;
  Agent& operator=(const Agent&) = delete;
  ~Agent() {
    try {
      end_check({});  // of a driver that was interrupted
    } catch (...) {
      return;  // their deadline removes its objects
    }
  }

  void serve() {
    write_all(output_, std::string(kAgentReady) + "\n");
    while (const auto line = requests_.next(kDriverGone)) {
      if (line->empty()) continue;
      const auto request = Json::parse(*line, nullptr, false);
      received_ = request.contains("bytes")
                      ? requests_.take(request["bytes"].get<std::size_t>(), kDriverGone)
                      : "";
      if (!received_) return;
      say(answer(request));
    }
  }

 private:
  void say(const Json& message) const { write_all(output_, message_line(message)); }

  /// Passes them on to the driver, and notices too.
  Tell warnings() const {
    return [this](const Event& event) {
      if (event.kind == Event::Kind::warning || event.kind == Event::Kind::notice)
        say({{"event", event.kind == Event::Kind::warning ? "warning" : "notice"},
             {"subject", event.subject},
             {"text", event.text}});
    };
  }

  using Operation = Json (Agent::*)(const Json&);

  static Operation operation(const std::string& name) {
    static const std::map<std::string, Operation> operations{
        {"lock", &Agent::lock},
        {"facts", &Agent::facts},
        {"export-cas", &Agent::export_cas},
        {"import-cas", &Agent::import_cas},
        {"time", &Agent::time},
        {"probe", &Agent::probe},
        {"virtual-ip", &Agent::virtual_ip},
        {"run", &Agent::run},
        {"step", &Agent::step},
        {"step-begin", &Agent::begin_step},
        {"step-running", &Agent::is_step_running},
        {"step-end", &Agent::follow},
        {"etcd-members", &Agent::etcd_members},
        {"etcd-data", &Agent::etcd_data},
        {"etcd-copy", &Agent::copy_etcd},
        {"etcd-revision", &Agent::etcd_revision},
        {"restored-objects", &Agent::restored_objects},
        {"pod-addresses", &Agent::pod_addresses},
        {"responding", &Agent::responding},
        {"hand-over", &Agent::hand_over},
        {"attach", &Agent::attach},
        {"api", &Agent::api},
        {"api-batch", &Agent::api_batch},
        {"read", &Agent::read},
        {"write", &Agent::write},
        {"install", &Agent::install},
        {"preview-files", &Agent::preview_files},
        {"write-files", &Agent::write_files},
        {"fetch", &Agent::fetch},
        {"spool", &Agent::spool},
        {"check-begin", &Agent::begin_check},
        {"check-probe", &Agent::probe_from_pod},
        {"check-network", &Agent::network},
        {"check-end", &Agent::end_check}};
    return operations.at(name);
  }

  Json answer(const Json& request) {
    try {
      return {{"result", (this->*operation(request.at("op")))(request)}};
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

  /// Waits a moment, for the agent of a driver that has only just ended.
  Json lock(const Json& request) {
    if (lock_) return {};
    const auto note = fmt::format("{} has been working on this machine since {}",
                                  string_in(request, "/who"), rfc3339(ports_.clock.now()));
    const auto taken = [&] {
      return (lock_ = lock_file(kLock, note)) ? std::nullopt : ports_.files.read(kLock);
    };
    if (attempt([&] { return ports_.clock.await("the lock", kProbe, taken), true; })) return {};
    throw Error(ports_.files.read(kLock).value_or(""),
                fmt::format("wait for that run; the lock ends {} s after its connection",
                            kDriverGone.count()));
  }

  Json facts(const Json&) {
    auto facts = observe_machine(ports_.files, ports_.system);
    for (const auto& socket : facts.cri_sockets)
      if (const auto images = attempt([&] { return ports_.cri(socket)->images(); }))
        facts.images.insert(facts.images.end(), images->begin(), images->end());
    return facts;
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

  Json time(const Json&) {
    return std::chrono::duration_cast<Millis>(ports_.clock.now().time_since_epoch()).count();
  }

  /// Those of the targets that do not answer.
  Json probe(const Json& request) {
    const auto& targets = request.at("targets");
    std::vector<char> answered(targets.size());
    in_parallel(targets.size(), kProbesAtOnce, [&](std::size_t i) {
      answered[i] = answers_tcp(targets[i].at("address"), targets[i].at("port"), kProbe) ? 1 : 0;
    });
    Json silent = Json::array();
    for (std::size_t i = 0; i < targets.size(); ++i)
      if (answered[i] == 0) silent.push_back(targets[i]);
    return silent;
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

  /// "kcluster" is this program, with admin.conf whatever root's own kubeconfig is.
  Json run(const Json& request) {
    ports_.files.write(scratch_.path() / "input", bytes_in(request, "/input"),
                       {0600, Secrecy::secret});
    std::vector<std::string> argv = request.at("argv");
    if (argv.at(0) == "kcluster") {
      argv[0] = ports_.system.facts().program;
      argv.insert(argv.begin(), {"env", "-u", "HOME", "-u", "KUBECONFIG"});
    }
    argv.insert(argv.begin(),
                {"sh", "-c", R"(cd "$0" && exec "$@" <input)", scratch_.path().string()});
    std::stop_source stop;
    auto running =
        std::async(std::launch::async, [&] { return run_program(argv, {}, stop.get_token()); });
    while (running.wait_for(Millis(100)) != std::future_status::ready)
      if (requests_.hangs_up()) stop.request_stop();
    const auto outcome = running.get();
    ports_.files.remove(scratch_.path() / "input");
    return outcome_json(outcome);
  }

  Json follow(const Json&) {
    auto heard = std::chrono::steady_clock::now();
    const auto pause = [&] {
      const auto now = std::chrono::steady_clock::now();
      if (requests_.next(Millis(100))) heard = now;
      if (requests_.ended() || now - heard > kDriverGone) throw Interrupted();
    };
    return outcome_json(follow_step(
        ports_, [this](const Json& event) { say(event); }, pause));
  }

  Json begin_step(const Json& request) {
    start_step({request.at("summary"), request.at("argv"), Secret(bytes_in(request, "/input"))},
               ports_);
    return {};
  }

  Json is_step_running(const Json&) { return running_step(ports_).has_value(); }

  Json step(const Json& request) { return follow(begin_step(request)); }

  Json etcd_members(const Json&) {
    const auto known = known_members(ports_);
    return {{"all", known.all}, {"responding", known.responding}, {"hasQuorum", known.has_quorum}};
  }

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

  Json pod_addresses(const Json&) {
    auto api = own_client(ports_);
    recreate_misaddressed_pods(last_restore(), kRestartedKubeletReports, ports_.files, api,
                               ports_.clock, warnings());
    return {};
  }

  Json responding(const Json& request) {
    return responding_servers(request.at("urls"), request.at("ca"), ports_);
  }

  /// Before a control plane stops. Throws if etcd would lose its quorum.
  Json hand_over(const Json&) {
    const auto warn = warnings();
    if (ports_.files.look(manifest_path("etcd")))
      spare_member_if_running(*own_etcd(ports_)(), warn);
    hand_over_virtual_ip(ports_.files, ports_.system, warn);
    return {};
  }

  Json attach(const Json&) {
    const auto summary = running_step(ports_);
    if (!summary) return {};
    say({{"event", "notice"}, {"subject", "still running from before"}, {"text", *summary}});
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
    std::string bodies;
    for (const auto& response : responses) {
      result.push_back({{"status", response.status}, {"size", response.body.size()}});
      bodies += response.body;
    }
    write_all(output_, message_line({{"bytes", bodies.size()}}) + bodies);
    return result;
  }

  Json preview_files(const Json& request) {
    return preview_file_set(parse_file_set(request.at("set")), ports_);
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
    return spool_.emplace(ports_.files, kAgentCache / scratch_.path().filename()).path().string();
  }

  Json read(const Json& request) {
    const std::string path = request.at("path");
    const std::uint64_t offset = request.at("offset");
    const auto file = ports_.files.open(path);
    if (!file) throw Error(path + " does not exist");
    std::string piece(std::min(file->size() - std::min(offset, file->size()), kTransferPiece),
                      '\0');
    file->read(offset, piece);
    write_all(output_, message_line({{"bytes", piece.size()}}) + piece);
    return {};
  }

  /// In pieces; an empty one ends the file.
  Json write(const Json& request) {
    if (!upload_) upload_ = ports_.files.create(string_in(request, "/path"), {0600});
    auto file = std::exchange(upload_, nullptr);  // a failure must not leave it for the next file
    if (received_->empty()) return file->keep(), Json();
    file->append(*received_);
    upload_ = std::move(file);
    return {};
  }

  /// What kcluster's package would bring: the program, its scripts and the kubelet's drop-in.
  Json install(const Json& request) {
    auto& files = ports_.files;
    for (const auto* name : {"setup-common.sh", "setup-container.sh", "setup-kubetools.sh"})
      files.write(Path(kAgentCache) / name, find_template(name).text, {0755});
    if (kubelet_flag(files, "--bootstrap-kubeconfig").path.empty())
      files.write(Path(paths::systemd_units) / "kubelet.service.d/10-kcluster.conf",
                  find_template("10-kcluster.conf").text, {0644});
    files.write(string_in(request, "/program"), files.read(ports_.system.facts().program).value(),
                {0755});
    return {};
  }

  LineReader requests_;
  int output_;
  Ports& ports_;
  ScratchFolder scratch_;
  std::optional<ScratchFolder> spool_;
  std::unique_ptr<HeldLock> lock_;
  std::optional<std::string> received_;  ///< the bytes that came with the current request
  std::unique_ptr<NewFile> upload_;
  std::optional<CheckObjects> check_;
};

}  // namespace

void serve_driver(int input, int output, Ports& ports) { Agent(input, output, ports).serve(); }

}  // namespace kcluster
