#include "phases/backup/copy/api_server.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "diagnosis/mask.h"
#include "host/await.h"
#include "host/probe.h"
#include "host/random.h"
#include "kube/pod_command.h"
#include "kubernetes/image_name.h"
#include "kubernetes/versions.h"
#include "observe/etcd.h"
#include "phases/backup/copy/image_program.h"
#include "plan/pods/mounts.h"

namespace kcluster {
namespace {

constexpr const char* kApiServer = "kube-apiserver";
constexpr std::uint64_t kMemory = 600 << 20, kProgram = 400 << 20;  // bytes, with a margin
constexpr Millis kFirstAnswer = std::chrono::minutes(3), kReady = Seconds(30);

/// The first process of its PID namespace stays root, and so dies with kcluster, and all with it.
/// Kubernetes' own build needs no libraries; any other gets the node's.
constexpr const char* kStart = R"(read -r pid rest </proc/self/stat; echo "$pid" >"$0/pid"
ip link set lo up || exit
{ ls /lib*/ld-linux*.so.?; ldd "$0/root/kube-apiserver" | grep -o ' /[^ ]*'; } 2>/dev/null |
  sort -u | xargs -r cp -L --parents -t "$0/root"
ln -f "$0/client.sock" "$0/root/etcd.sock"; chown -hR 65534:65534 "$0/root" || exit
echo 1000 >/proc/self/oom_score_adj
nice -n 19 unshare --root="$0/root" --setuid=65534 --setgid=65534 -- "$@" >"$0/server.log" 2>&1
exit)";
/// If kcluster is killed, this removes the copy's keys and data.
constexpr const char* kSweep =
    R"(sweep() { sleep 1; flock -n "$0/lock" rm -rf --one-file-system "$0"; }
trap 'sweep; exit' TERM; while sleep 1; do :; done)";

std::uint64_t first_number(std::string_view text) {
  std::uint64_t number = 0;
  text = trim(text);
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

/// Logs may lie beside the files that it reads.
void copy_small_files(const Path& from, const Path& to, const Files& source, Files& files,
                      int depth = 0) {
  constexpr int kDeepest = 4;
  constexpr std::uint64_t kLargest = 1 << 20;
  const auto real = source.resolved(from);
  const auto stat = source.look(real);
  if (!stat || depth > kDeepest) return;
  if (stat->kind == Stat::Kind::file && stat->size <= kLargest)
    files.write(to, source.read(real).value_or(""), {0600, Secrecy::secret});
  if (stat->kind == Stat::Kind::folder)
    for (const auto& name : source.list(real).value_or(std::vector<std::string>()))
      copy_small_files(real / name, to / name, source, files, depth + 1);
}

/// The system's CAs are many files, and only serve connections that it cannot make.
void copy_mounts(const ApiServerCopy& copy, const Path& root, Files& files) {
  for (const auto& mount : list_in(pod_container(copy.pod, kApiServer), "/volumeMounts")) {
    const auto inside = (Path("/") / string_in(mount, "/mountPath")).lexically_normal();
    const auto outside = host_path(copy.pod, kApiServer, inside);
    if (!outside.empty() && outside != "/etc/ssl/certs" && !outside.ends_with("/ca-certificates"))
      copy_small_files(outside, root / inside.relative_path(), copy.files, files);
  }
}

/// All flags stay that do not say where it listens, or where etcd is.
std::vector<std::string> copy_command(const Json& pod) {
  const auto words = pod_command(pod, kApiServer).value_or(std::vector<std::string>{kApiServer});
  std::vector<std::string> command{"/kube-apiserver"};
  for (std::size_t i = 1; i < words.size(); ++i) {
    const auto& word = words[i];
    const bool is_of_etcd = std::ranges::any_of(
        std::array{"--etcd-servers", "--etcd-cafile", "--etcd-certfile", "--etcd-keyfile"},
        [&](const char* flag) { return word.starts_with(flag); });
    if (!is_of_etcd) command.push_back(word);
    if (is_of_etcd && word.find('=') == std::string::npos) ++i;
  }
  if (!flag_value(words, "advertise-address"))
    command.emplace_back("--advertise-address=192.0.2.1");
  if (flag_value(words, "audit-log-path")) command.emplace_back("--audit-log-path=/audit.log");
  command.insert(command.end(), {"--etcd-servers=unix:///etcd.sock", "--bind-address=127.0.0.1",
                                 "--secure-port=6443", "--token-auth-file=/tokens",
                                 "--endpoint-reconciler-type=none", "--watch-cache=false"});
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
  const auto log = outcome->err + files.read(room.path() / "server.log").value_or("");
  auto lines = split(trim(log), '\n');
  const auto cause = std::ranges::find_if(lines, [](const std::string& line) {
    return line.starts_with("Error") || line.starts_with("panic") || line.starts_with("F") ||
           line.find("command failed") != std::string::npos;
  });
  const auto said = cause != lines.end() ? *cause : lines.empty() ? "" : lines.back();
  throw Error("the copy's API server has stopped: " + mask_text(said).substr(0, kLongest));
}

/// One that cannot read a kind never gets ready, and still serves the others.
void await_server(const Http& http, Program& program, const DrillRoom& room, const Ports& ports) {
  const auto missing = [&](const char* path) -> std::optional<std::string> {
    require_running(program, room, ports.files);
    const auto answer = attempt([&] { return http.get(path); });
    return answer && answer->ok() ? std::nullopt : std::optional("it is starting");
  };
  const auto what = "the copy's API server";
  ports.clock.await(what, kFirstAnswer, [&] { return missing("/api/v1/namespaces?limit=1"); });
  try_await(ports.clock, what, kReady, [&] { return missing("/readyz"); });
  require_running(program, room, ports.files);
}

}  // namespace

/// Large objects make large pages.
void require_memory_for_copy(const Files& files, std::uint64_t database) {
  const auto needed = kMemory + std::min(database, kMemory);
  constexpr std::string_view kField = "MemAvailable:";
  const auto info = files.read("/proc/meminfo").value_or("");
  const auto at = info.find(kField);
  if (at == std::string::npos) return;
  if (const auto free = first_number(std::string_view(info).substr(at + kField.size())) << 10;
      free < needed)
    throw Error(fmt::format("this node has {} MB of memory available, and a copy of the API server "
                            "needs {} MB",
                            free >> 20, needed >> 20),
                "use a control plane that has more, or free some", Exit::preflight);
}

void with_api_server(const ApiServerCopy& copy, const DrillRoom& room, const Ports& ports,
                     const std::function<void(const Client& api)>& work) {
  auto& files = ports.files;
  if (copy.pod.is_null()) throw Error("there is no manifest of the API server");
  require_memory_for_copy(files, files.look(room.data() / "member/snap/db").value_or(Stat()).size);
  room.need_space(kProgram);
  const auto root = room.path() / "root";
  const auto sweeper =
      ports.system.start({"setpriv", "--pdeathsig=TERM", "sh", "-c", kSweep, room.path()});
  files.remove_tree(root);
  files.remove(room.path() / "pid");
  copy_mounts(copy, root, files);
  files.remove(root / kApiServer);
  copy_server_program(copy, root / kApiServer, ports);
  const auto token = std::make_shared<const Secret>(random_text(32, "0123456789abcdef"));
  files.write(root / "tokens", token->reveal() + ",kcluster,0,system:masters\n",
              {0600, Secrecy::secret});

  std::vector<std::string> argv{"setpriv", "--reset-env", "--no-new-privs", "unshare",
                                "--net",   "--pid",       "--fork",         "--kill-child",
                                "sh",      "-c",          kStart,           room.path()};
  std::ranges::move(copy_command(copy.pod), std::back_inserter(argv));
  const auto program = ports.system.start(argv);
  unsigned pid = 0;
  ports.clock.await("the copy's namespaces", kReady, [&]() -> std::optional<std::string> {
    require_running(*program, room, files);
    pid = static_cast<unsigned>(first_number(files.read(room.path() / "pid").value_or("")));
    return pid == 0 ? std::optional("they are not there yet") : std::nullopt;
  });
  in_network_of(pid, [&] {
    const auto http = ports.http({.url = "https://127.0.0.1:6443",
                                  .token = token,
                                  .verify = Endpoint::Verify::no,
                                  .timeout = std::chrono::minutes(1),
                                  .largest_body = 256U << 20});
    await_server(*http, *program, room, ports);
    work(Client(http));
    require_running(*program, room, files);
  });
}

}  // namespace kcluster
