#include "observe/user_kubeconfig.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/host_port.h"
#include "base/net.h"
#include "base/shell.h"
#include "base/text.h"
#include "base/timed_out.h"
#include "base/yaml.h"
#include "kube/kubeconfig.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

struct Caller {
  std::string owner;  ///< "UID:GID"; "": root
  std::string home;
};

Caller find_caller(const ReadPorts& ports) {
  constexpr std::size_t kUid = 2, kGid = 3, kHome = 5;
  Caller own{"", ports.environment("HOME").value_or("")};
  // After `sudo -i`, kubectl reads root's.
  if (!own.home.empty() && ports.files.look(Path(own.home) / ".kube/config")) return own;
  if (const auto user = ports.environment("SUDO_USER"); user && *user != "root")
    if (const auto entry = split(ports.system.ask({"getent", "passwd", "--", *user}).out, ':');
        entry.size() > kHome)
      return {entry[kUid] + ":" + entry[kGid], entry[kHome]};
  return own;
}

std::string copy_command(const Path& path, const Caller& caller) {
  const auto directory = shell_word(path.parent_path().string()), file = shell_word(path.string());
  const auto* sudo = caller.owner.empty() ? "" : "sudo ";
  return fmt::format("`mkdir -p {} && {}install --backup=numbered -m 600 {} {}{}`", directory, sudo,
                     paths::admin_conf, file,
                     caller.owner.empty() ? "" : " && sudo chown " + caller.owner + " " + file);
}

bool is_for_this_cluster(const std::string& server, const Kubeconfig& admin,
                         const ReadPorts& ports) {
  const auto host = url_host(server);
  return host == url_host(admin.server) ||
         std::ranges::any_of(ports.system.facts().addresses, [&](const Facts::Address& each) {
           return each.ip == host && !each.loopback;  // a loopback port may be a tunnel to another
         });
}

/// "": it works, or kubectl may know more about it, as about a plugin that gets its credentials.
std::string fault_of(const Path& path, const ReadPorts& ports) {
  constexpr int kUnauthorized = 401;
  const auto text = ports.files.read(path).value_or("");
  if (const auto root = attempt([&] { return one_mapping(text, path.string()); }); !root || !*root)
    return root ? "it is not a kubeconfig" : root.why;
  const auto own = attempt([&] { return read_kubeconfig(path, ports.files); });
  const auto admin = read_kubeconfig(paths::admin_conf, ports.files);
  if (!own || !is_for_this_cluster(own->server, admin, ports)) return "";
  const auto ask = [&](const Kubeconfig& user) {
    auto peer = endpoint(user);
    peer.timeout = ports.patience;
    return attempt_in_time([&] { return ports.http(peer)->get("/api"); });
  };
  const auto answer = ask(*own);
  if (answer.late || (!answer && !ask(admin))) return "";  // then the server is at fault
  if (!answer) return answer.why;
  const bool has_credentials = own->key || own->token;
  return answer->status == kUnauthorized && has_credentials
             ? own->server + " answers 401 Unauthorized"
             : "";
}

std::optional<Finding> look_at_user_kubeconfig(const ReadPorts& ports) {
  const auto caller = find_caller(ports);
  auto listed = split(ports.environment("KUBECONFIG").value_or(""), ':');
  std::erase(listed, "");
  if (listed.size() > 1 || (listed.empty() && caller.home.empty())) return std::nullopt;
  const auto path = listed.empty() ? Path(caller.home) / ".kube/config"
                                   : std::filesystem::absolute(listed.front());
  if (ports.files.resolved(path) == paths::admin_conf) return std::nullopt;
  const auto remedy = listed.empty() ? copy_command(path, caller)
                                     : fmt::format("`export KUBECONFIG={}`", paths::admin_conf);
  const bool exists = ports.files.look(ports.files.resolved(path)).has_value();
  // People set up kubectl where they ran init, and seldom on further control planes.
  if (!exists && listed.empty() && !ports.files.look(paths::super_admin_conf)) return std::nullopt;
  if (!exists)
    return Finding{listed.empty() ? Finding::Weight::warning : Finding::Weight::error, path, "",
                   "there is no such file, so kubectl tries localhost:8080", remedy};
  const auto fault = fault_of(path, ports);
  if (fault.empty()) return std::nullopt;
  return Finding{Finding::Weight::error, path, "",
                 "kubectl cannot reach the cluster with it: " + fault, remedy};
}

}  // namespace

std::optional<Finding> user_kubeconfig_fault(const ReadPorts& ports) {
  if (!ports.environment || !ports.files.look(paths::admin_conf)) return std::nullopt;
  return attempt([&] { return look_at_user_kubeconfig(ports); }).value.value_or(std::nullopt);
}

}  // namespace kcluster
