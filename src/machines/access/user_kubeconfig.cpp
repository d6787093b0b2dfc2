#include "machines/access/user_kubeconfig.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/secret.h"
#include "base/text.h"
#include "base/yaml.h"
#include "host/memory_files.h"
#include "kube/client.h"
#include "kube/kubeconfig.h"
#include "kube/merge_kubeconfig.h"
#include "kubernetes/paths.h"
#include "machines/access/fleet_access.h"
#include "machines/access/own_credential.h"
#include "machines/access/user_access.h"
#include "node/home.h"
#include "node/reach.h"
#include "pki/certificate.h"
#include "plan/machines/recovery.h"

namespace kcluster {
namespace {

/// The files that kubectl merges, in its order.
std::vector<Path> user_kubeconfigs(const std::string& chosen, const Ports& ports) {
  std::vector<Path> paths;
  const auto add = [&](const std::string& name) {
    const auto path = ports.files.resolved(absolute(name));
    if (std::ranges::count(paths, path) == 0) paths.push_back(path);
  };
  for (const auto& name : split(ports.environment("KUBECONFIG").value_or(""), ':'))
    if (!name.empty()) add(name);
  if (!chosen.empty()) {
    const auto named = ports.files.resolved(absolute(chosen));
    if (std::erase(paths, named) == 0) paths.clear();
    paths.insert(paths.begin(), named);
  }
  if (paths.empty()) add(home_directory(ports) + "/.kube/config");
  return paths;
}

/// The node's own commands keep it up to date, under the node's lock.
Result nodes_own_kubeconfig(const Path& path, const Json& document, const Kubeconfig& admin) {
  const bool is_this_cluster = string_in(document, "/clusters/0/cluster/server") == admin.server;
  return {"kubeconfig",
          {{"file", path.string()}, {"context", string_in(document, "/current-context")}},
          is_this_cluster ? ""
                          : path.string() +
                                " belongs to this node, and was not changed; to save "
                                "the cluster's credentials, add --kubeconfig FILE\n"};
}

ClusterOrigin origin_of_cluster(const MachinesFile& file, Remote& leader) {
  const auto space = Client(leader.api()).get("/api/v1/namespaces/kube-system").value_or(Json());
  return {string_in(space, "/metadata/uid"), file.source == "-" ? "" : absolute(file.source),
          is_rehearsal(leader.read(kRecoveryJournal))};
}

std::string access_words(const UserAccess& access, const std::string& context) {
  if (!access.warning.empty()) return access.warning + "\n";
  std::vector<std::string> others;
  for (const auto& [node, config] : access.control_planes)
    if (config.server != access.kubeconfig.server) others.push_back(context + "@" + node);
  if (others.empty()) return {};
  return fmt::format("it uses {}; while that is down, use the context {}\n",
                     access.kubeconfig.server, join(others, " or "));
}

}  // namespace

void check_user_kubeconfig(const std::string& chosen, const Ports& ports) {
  read_user_kubeconfig(user_kubeconfigs(chosen, ports).front(), ports.files);
}

/// Takes only certificates and keys from the machine: a kubeconfig can name files and programs.
Kubeconfig admin_kubeconfig(Remote& leader) {
  std::string text;
  leader.download(paths::admin_conf, [&](std::string_view piece) { text += piece; });
  return parse_kubeconfig(one_mapping(text, paths::admin_conf).value_or(Json()), paths::admin_conf,
                          MemoryFiles());
}

std::map<Path, Time> saved_admin_certificates(const std::string& ca, const MachinesFile& file,
                                              const Ports& ports) {
  constexpr std::chrono::years kFarAway{100};
  const auto limit = std::chrono::floor<Seconds>(ports.clock.now()) + kFarAway;
  std::map<Path, Time> found;
  for (const auto& path : user_kubeconfigs("", ports))
    attempt([&] {
      const auto document = read_user_kubeconfig(path, ports.files);
      for (const auto& pem : refreshed_certificates(document, ca, absolute(file.source))) {
        const Time expires(
            std::min<Moment>(Certificate::parse(pem, "").front().not_after(), limit));
        auto& first = found.try_emplace(path, expires).first->second;
        first = std::min(first, expires);
      }
    });
  return found;
}

SavedKubeconfig save_kubeconfig(const std::string& chosen, const MachinesFile& file, Fleet& fleet,
                                Remote& leader, Ports& ports) {
  const auto admin = admin_kubeconfig(leader);
  auto access = find_user_access(admin, file, ports);
  const auto origin = origin_of_cluster(file, leader);
  const auto paths = user_kubeconfigs(chosen, ports);
  std::vector<Json> documents;
  for (const auto& path : paths)  // the first was checked before the run; the others are only read
    documents.push_back(
        attempt([&] { return read_user_kubeconfig(path, ports.files); }).value.value_or(Json()));
  const auto own = std::ranges::find_if(
      documents, [&](const Json& each) { return has_own_entry(each, access.kubeconfig, origin); });
  const auto& path = own == documents.end() || !chosen.empty()
                         ? paths.front()
                         : *(paths.begin() + (own - documents.begin()));
  const auto before = read_user_kubeconfig(path, ports.files);
  if (path.parent_path() == ports.files.resolved(Path(paths::admin_conf).parent_path()) &&
      before.contains("current-context"))
    return {nodes_own_kubeconfig(path, before, admin)};
  auto keeper = fleet_access_keeper(file, fleet, leader, ports);
  const auto credential =
      own_credential(own_entry_user(before, access.kubeconfig, origin), admin, keeper);
  access.kubeconfig.certificate = credential.user.certificate;
  access.kubeconfig.key = credential.user.key;
  auto merged = before;
  refresh_copies(merged, admin);
  const auto context = merge_kubeconfig(merged, access.kubeconfig, origin, documents);
  merge_control_plane_contexts(merged, context, access.control_planes);
  Result result{"kubeconfig", {{"file", path.string()}, {"context", context}}, ""};
  if (merged == before) return {result};
  ports.files.write(path, write_yaml(merged), {0600, Secrecy::secret});
  const bool selected =
      string_in(merged, "/current-context") != string_in(before, "/current-context");
  result.words = fmt::format("saved as context {} in {}{}\n", context, path.string(),
                             selected ? ", now your current context" : "") +
                 access_words(access, context) +
                 (credential.warning.empty() ? "" : "warning: " + credential.warning + "\n");
  return {result, credential.change};
}

}  // namespace kcluster
