#include "phases/backup/copy/api_server.h"

#include <algorithm>
#include <array>
#include <charconv>

#include "base/attempt.h"
#include "base/text.h"
#include "diagnosis/mask.h"
#include "host/await.h"
#include "host/probe.h"
#include "host/random.h"
#include "kube/pod_command.h"
#include "kubernetes/image_name.h"
#include "kubernetes/versions.h"
#include "observe/etcd.h"
#include "phases/backup/copy/failures.h"
#include "phases/backup/copy/image_program.h"
#include "phases/backup/copy/memory.h"
#include "phases/backup/copy/named_files.h"
#include "phases/backup/copy/patient_http.h"
#include "plan/pods/mounts.h"

namespace kcluster {
namespace {

constexpr const char* kApiServer = "kube-apiserver";
constexpr std::uint64_t kProgram = 400 << 20;  // bytes, with a margin
constexpr Millis kFirstAnswer = std::chrono::minutes(3), kReady = Seconds(30),
                 kCopyPatience = std::chrono::minutes(3);

/// $0 is the room, $1 the server's user ID, and $2 its limit of memory. The first process of its
/// PID namespace stays root, and so dies with kcluster, and all with it. Kubernetes' own build
/// needs no libraries; any other gets the node's. The server may run its program, but not read it.
/// The kernel then closes its /proc/PID/root and its memory even to processes with the same user
/// ID.
constexpr const char* kStart = R"(read -r pid rest </proc/self/stat; echo "$pid" >"$0/pid"
id=$1; export GOMEMLIMIT=$2; shift 2; ip link set lo up || exit 126
{ ls /lib*/ld-linux*.so.?; ldd "$0/root/kube-apiserver" | grep -o ' /[^ ]*'; } 2>/dev/null |
  sort -u | xargs -r cp -L --parents -t "$0/root"
ln -f "$0/client.sock" "$0/root/etcd.sock" && chown -hR "$id:$id" "$0/root" &&
  chown 0:0 "$0/root/kube-apiserver" && chmod 0711 "$0/root/kube-apiserver" || exit 126
nice -n 19 unshare --root="$0/root" --setuid="$id" --setgid="$id" -- "$@" >"$0/server.log" 2>&1
exit)";

std::uint64_t first_number(std::string_view text) {
  std::uint64_t number = 0;
  text = trim(text);
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

/// A random one from above the ranges of accounts, directory services and the user namespaces of
/// pods. A node that is itself in a user namespace may have only 65,536 IDs. Of those, Debian and
/// systemd leave 65,520 to 65,533 unused.
std::string unused_user_id(const Files& files) {
  const auto map = files.read("/proc/self/uid_map").value_or("");
  const auto number = first_number(random_text(8, "0123456789").reveal());
  const bool has_all_ids = map.find("4294967295") != std::string::npos;
  return std::to_string(has_all_ids ? 2'010'000'000 + number : 65'520 + number % 14);
}

/// All flags stay that do not say where it listens, where etcd is, or where it logs. Without
/// compaction, the pages of a list stay valid however long it takes.
std::vector<std::string> copy_command(const Json& pod) {
  constexpr std::array kReplaced{"--etcd-servers", "--etcd-cafile",    "--etcd-certfile",
                                 "--etcd-keyfile", "--audit-log-path", "--token-auth-file"};
  const auto words = pod_command(pod, kApiServer).value_or(std::vector<std::string>{kApiServer});
  std::vector<std::string> command{"/kube-apiserver"};
  for (std::size_t i = 1; i < words.size(); ++i) {
    const auto& word = words[i];
    const bool is_replaced =
        std::ranges::any_of(kReplaced, [&](const char* flag) { return word.starts_with(flag); });
    if (!is_replaced) command.push_back(word);
    if (is_replaced && word.find('=') == std::string::npos) ++i;
  }
  if (!flag_value(words, "advertise-address"))
    command.emplace_back("--advertise-address=192.0.2.1");
  if (flag_value(words, "audit-log-path")) command.emplace_back("--audit-log-path=/audit.log");
  command.insert(command.end(), {"--etcd-servers=unix:///etcd.sock", "--bind-address=127.0.0.1",
                                 "--secure-port=6443", "--token-auth-file=/tokens",
                                 "--endpoint-reconciler-type=none", "--watch-cache=false",
                                 "--etcd-compaction-interval=0"});
  return command;
}

void copy_server_program(const ApiServerCopy& copy, const Path& target, const Ports& ports) {
  const auto image = pod_image(copy.pod, kApiServer);
  const auto minor = [](const std::string& name) {
    return Version::parse(image_tag(name)).value_or(Version()).minor;
  };
  try {
    copy_image_program(image, kApiServer, target, copy.cri_socket, ports);
  } catch (const Interrupted&) {
    throw;
  } catch (const Error&) {
    const auto running = pod_image(manifest_pod(ports.files, kApiServer), kApiServer);
    if (!copy.accepts_other_patch || running.empty() || minor(running) != minor(image)) throw;
    copy_running_program(kApiServer, target, copy.cri_socket, ports);
    tell(ports.tell, {Event::Kind::notice, "copy", "it runs " + running + " instead of " + image});
  }
}

void require_running(Program& program, const DrillRoom& room, const Files& files) {
  constexpr std::size_t kLongest = 600;
  const auto outcome = program.ended();
  if (!outcome) return;
  const auto log = files.read(room.path() / "server.log");
  const auto lines = split(trim(outcome->err + log.value_or("")), '\n');
  const auto cause = std::ranges::find_if(lines, [](const std::string& line) {
    return line.starts_with("Error") || line.starts_with("panic") || line.starts_with("F") ||
           line.find("command failed") != std::string::npos;
  });
  const auto said = cause != lines.end() ? *cause : lines.empty() ? "" : lines.back();
  const auto last_words = mask_text(said).substr(0, kLongest);
  if (!log || last_words.starts_with("unshare: "))
    throw CopyStopped("cannot isolate the copy's API server: " + last_words,
                      "run the command as root, with iproute2 and util-linux installed");
  throw_program_ended("API server", *outcome, last_words);
}

/// One that cannot read a kind never gets ready, and still serves the others.
void await_server(const Http& http, const Clock& clock, const std::function<void()>& check) {
  const auto missing = [&](const char* path) -> std::optional<std::string> {
    check();
    const auto answer = attempt([&] { return http.get(path); });
    return answer && answer->ok() ? std::nullopt : std::optional("it is starting");
  };
  const auto what = "the copy's API server";
  clock.await(what, kFirstAnswer, [&] { return missing("/api/v1/namespaces?limit=1"); });
  try_await(clock, what, kReady, [&] { return missing("/readyz"); });
  check();
}

void require_resources(const std::vector<std::string>& command, const DrillRoom& room,
                       const Ports& ports) {
  const auto definitions = Path("/") / flag_value(command, "etcd-prefix").value_or("/registry") /
                           "apiextensions.k8s.io/customresourcedefinitions/";
  require_memory_for_copy(ports.files,
                          ports.files.look(room.data() / "member/snap/db").value_or(Stat()).size,
                          static_cast<std::uint64_t>(etcd_in(room, ports)->count(definitions)));
  room.need_space(kProgram);
}

std::unique_ptr<Program> start_server(const ApiServerCopy& copy, const Secret& token,
                                      const DrillRoom& room, const Ports& ports) {
  auto& files = ports.files;
  const auto command = copy_command(copy.pod);
  const auto root = room.path() / "root";
  files.remove_tree(root);
  files.remove(room.path() / "pid");
  files.remove(room.path() / "server.log");
  require_resources(command, room, ports);
  copy_named_files(command, copy.pod, copy.files, root, files);
  copy_server_program(copy, root / kApiServer, ports);
  files.write(root / "tokens", token.reveal() + ",kcluster,0,system:masters\n",
              {0600, Secrecy::secret});
  std::vector<std::string> argv{"setpriv", "--reset-env", "--no-new-privs", "unshare",
                                "--net",   "--pid",       "--fork",         "--kill-child",
                                "sh",      "-c",          kStart,           room.path()};
  argv.push_back(unused_user_id(files));
  argv.push_back(go_memory_limit(files));
  argv.insert(argv.end(), command.begin(), command.end());
  return ports.system.start(argv);
}

}  // namespace

void with_api_server(const ApiServerCopy& copy, const DrillRoom& room, Program& etcd,
                     const Ports& ports, const std::function<void(const Client& api)>& work) {
  const auto& files = ports.files;
  if (copy.pod.is_null()) throw Error("there is no manifest of the API server");
  const auto token = std::make_shared<const Secret>(random_text(32, "0123456789abcdef"));
  const auto server = start_server(copy, *token, room, ports);
  const auto check = [&] {
    require_etcd_running(etcd, room, files);
    require_running(*server, room, files);
    require_memory_reserve(files);
  };
  unsigned pid = 0;
  ports.clock.await("the copy's namespaces", kReady, [&]() -> std::optional<std::string> {
    check();
    pid = static_cast<unsigned>(first_number(files.read(room.path() / "pid").value_or("")));
    return pid == 0 ? std::optional("they are not there yet") : std::nullopt;
  });
  in_network_of(pid, [&] {
    const auto http = ports.http({.url = "https://127.0.0.1:6443",
                                  .token = token,
                                  .verify = Endpoint::Verify::no,
                                  .timeout = std::chrono::minutes(1),
                                  .largest_body = 256U << 20});
    await_server(*http, ports.clock, check);
    work(Client(patient_http(http, ports.clock, kCopyPatience, check)));
    require_running(*server, room, files);
  });
}

}  // namespace kcluster
