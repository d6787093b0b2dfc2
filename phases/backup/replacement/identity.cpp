#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/host_port.h"
#include "base/replace_address.h"
#include "base/text.h"
#include "config/syntax.h"
#include "kube/kubeconfig.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "manifest/pod_items.h"
#include "manifest/static_pod.h"
#include "node/edit_files.h"
#include "phases/backup/replacement/draft.h"

namespace kcluster {
namespace replacement {
namespace {

using Words = std::vector<std::string>;

constexpr const char* kServer = "kube-apiserver";
constexpr const char* kPeerUrls = "initial-advertise-peer-urls";
constexpr const char* kIssuer = "service-account-issuer";
constexpr const char* kAudiences = "api-audiences";
/// All API servers of a cluster need the same value, or one rejects the tokens of another.
constexpr const char* kSharedFlags[] = {kIssuer, kAudiences, "service-account-jwks-uri",
                                        "oidc-issuer-url", "external-hostname"};
constexpr const char* kEtcdUrlFlags[] = {"listen-client-urls",
                                         "listen-client-http-urls",
                                         "listen-peer-urls",
                                         "listen-metrics-urls",
                                         kPeerUrls,
                                         "advertise-client-urls"};

Words list_of(const std::string& value) { return value.empty() ? Words{} : split(value, ','); }

Words without_repeats(const Words& all) {
  Words kept;
  for (const auto& each : all)
    if (std::ranges::count(kept, each) == 0) kept.push_back(each);
  return kept;
}

/// All values of a flag that may be repeated.
Words values_of(const Json& pod, const std::string& component, const std::string& name) {
  Words values;
  for (const auto& flag : flags_of(pod_command(pod, component).value_or(Words{})))
    if (flag.name == name) values.push_back(flag.value);
  return values;
}

/// No values remove the flag.
void set_flag(Json& pod, const std::string& component, const std::string& name,
              const Words& values) {
  if (values_of(pod, component, name) == values) return;
  if (const auto items = pod_items(pod, component);
      !item_value(items, ManualChange::Kind::other, whole_command).is_null())
    return;  // a script, whose text has had the substitution
  put_item(pod, component,
           {ManualChange::Kind::flag, name, values.empty() ? Json() : Json(values)});
}

/// A manifest that is invalid is generated later.
void edit_valid_pod(Files& files, const std::string& component,
                    const std::function<void(Json&)>& edit) {
  if (attempt([&] { return read_pod(files, component); })) edit_pod(files, component, edit);
}

/// Every address at which the archived node listened, or that it told others.
Words addresses_of_node(const Draft& draft) {
  Words all{draft.before.init.local_api.advertise_address};
  for (const char* flag : kEtcdUrlFlags)
    for (const auto& url : list_of(component_flag(draft.files, "etcd", flag)))
      all.push_back(url_host(url));
  for (const char* component : kKubernetesComponents)
    all.push_back(component_flag(draft.files, component, "bind-address"));
  std::ranges::copy(
      list_of(running_kubelet_flag(draft.files, draft.plan.kubelet_command, "node-ip")),
      std::back_inserter(all));
  return without_repeats(all);
}

Substitution substitution_for(const Draft& draft) {
  const auto& machine = draft.machine;
  const auto& advertised = draft.before.init.local_api.advertise_address;
  const auto family = required(parse_ip(machine.address), "the machine has no address").family;
  if (const auto old = parse_ip(advertised); old && old->family != family)
    throw Error(fmt::format("{} is not of the same IP family as the archived address {}",
                            machine.address, advertised),
                "set localAPIEndpoint.advertiseAddress in the InitConfiguration", Exit::usage);
  const auto is_lost = [&](const std::string& address) {
    return machine.addresses.empty() ? machine.address != advertised
                                     : std::ranges::count(machine.addresses, address) == 0;
  };
  Substitution made{{}, machine.address, draft.before.init.node.name, machine.name};
  for (const auto& old : addresses_of_node(draft))
    if (const auto ip = parse_ip(old); ip && ip->global_unicast() && ip->family == family &&
                                       old != machine.address &&
                                       (old == advertised || is_lost(old)))
      made.old_addresses.push_back(old);
  return made;
}

/// An image keeps its name even if its registry ran on the lost machine: that name is also in the
/// runtime's settings, in bundles and in the cluster's data.
std::string around_images(std::string text, const Words& images,
                          const std::function<std::string(const std::string&)>& substitute) {
  const auto placeholder = [](std::size_t index) { return fmt::format("\x01{}\x01", index); };
  for (std::size_t i = 0; i < images.size(); ++i)
    text = replace_text(text, images[i], placeholder(i));
  text = substitute(text);
  for (std::size_t i = 0; i < images.size(); ++i)
    text = replace_text(text, placeholder(i), images[i]);
  return text;
}

bool is_administrators(const Path& path) {
  return path == paths::admin_conf || path == paths::super_admin_conf;
}

/// The node's own files get its own address. Other files, which all control planes share, name the
/// successor of the archived node.
void substitute_in_files(const Substitution& shared, Draft& draft) {
  Words edited;
  const auto edit = [&](const Path& path, const auto& substitute) {
    if (draft.edit(path, [&](const std::string& text) {
          return text.find('\0') == std::string::npos ? substitute(text) : text;
        })) {
      edited.push_back(path.filename());
      if (!draft.own.old_addresses.empty()) draft.explain(path);
    }
  };
  const auto& own = draft.own;
  for (const auto& path : draft.paths_of(FileRole::static_pod))
    edit(path, [&](const std::string& text) {
      return around_images(text, draft.seen.images,
                           [&](const std::string& rest) { return own.in_manifest(rest); });
    });
  for (const auto role : {FileRole::kubelet, FileRole::unit, FileRole::cluster})
    for (const auto& path : draft.paths_of(role)) {
      const bool is_own = role != FileRole::cluster ||
                          (std::ranges::count(kControlPlaneKubeconfigs, path.string()) > 0 &&
                           !is_administrators(path));
      edit(path, [&](const auto& text) { return (is_own ? own : shared).addresses_in(text); });
    }
  for (auto& word : draft.plan.kubelet_command) word = own.addresses_in(word);
  if (!own.old_addresses.empty())
    draft.change(fmt::format("{} becomes {} in {}", join(own.old_addresses, " and "), own.address,
                             join(edited, ", ")));
  if (own.renames() && !own.old_name.empty())
    draft.change(fmt::format("the node {} becomes {}", own.old_name, own.name));
}

/// Tokens in running pods and in Secrets name the old issuer and audience, so both stay accepted.
void substitute_shared_flags(const Json& archived, const Substitution& shared, Draft& draft) {
  edit_valid_pod(draft.files, kServer, [&](Json& pod) {
    Words names(std::begin(kSharedFlags), std::end(kSharedFlags));
    if (draft.before.cluster.external_etcd) names.emplace_back(flag_names::etcd_servers);
    for (const auto& name : names) {
      const auto old = values_of(archived, kServer, name);
      auto values = old;
      for (auto& value : values) value = shared.in_manifest(value);
      if (values != old && (name == kIssuer || name == kAudiences)) {
        values.insert(values.end(), old.begin(), old.end());
        values = name == kIssuer ? without_repeats(values)
                                 : Words{join(without_repeats(list_of(join(values, ","))), ",")};
        draft.change(fmt::format("--{} keeps {} too, so that existing tokens stay valid", name,
                                 join(old, ", ")));
      }
      set_flag(pod, kServer, name, values);
    }
  });
}

void set_etcd_members(Draft& draft) {
  const auto& members = draft.machine.members;
  edit_valid_pod(draft.files, "etcd", [&](Json& pod) {
    const auto last = [&](const char* name) {
      const auto values = values_of(pod, "etcd", name);
      return values.empty() ? "" : values.back();
    };
    const auto set = [&](const char* name, const std::string& value) {
      if (last(name) != value) set_flag(pod, "etcd", name, value.empty() ? Words{} : Words{value});
    };
    for (const char* name : kEtcdUrlFlags)
      set(name, join(without_repeats(list_of(last(name))), ","));
    const auto old = last("initial-cluster");
    if (!members.empty() || last("name") == draft.own.old_name) set("name", draft.machine.name);
    Words all;
    for (const auto& each : members) all.push_back(each.name + "=" + each.peer_url);
    if (members.empty())
      for (const auto& url : list_of(last(kPeerUrls))) all.push_back(last("name") + "=" + url);
    if (!old.empty() || !members.empty()) set("initial-cluster", join(all, ","));
    if (last("initial-cluster") !=
        replace_text(old, draft.own.old_name + "=", draft.own.name + "="))
      draft.change("--initial-cluster in etcd.yaml becomes " + last("initial-cluster"),
                   {manifest_path("etcd")});
    if (!last("wal-dir").empty())
      draft.gap(
          "etcd.yaml loses its --wal-dir, because a restore builds the log in the data directory",
          {manifest_path("etcd")});
    set("wal-dir", "");
    if (members.empty()) return;
    set("initial-cluster-state", "existing");
    put_item(pod, "etcd", {ManualChange::Kind::flag, "force-new-cluster", nullptr});
  });
}

/// A lost member that comes back has the old data, and the same CA.
void drop_lost_etcd_servers(Draft& draft) {
  if (draft.before.cluster.external_etcd) return;
  auto hosts = addresses_of_node(draft);
  hosts.insert(hosts.end(), {draft.machine.address, draft.machine.name, draft.machine.hostname});
  for (const auto& each : draft.machine.members) hosts.push_back(url_host(each.peer_url));
  const auto old = list_of(component_flag(draft.files, kServer, flag_names::etcd_servers));
  auto kept = without_repeats(old);
  std::erase_if(kept, [&](const std::string& url) {
    return !is_loopback_host(url_host(url)) && std::ranges::count(hosts, url_host(url)) == 0;
  });
  if (kept == old) return;
  if (kept.empty())
    return draft.gap(fmt::format(
        "the API server uses the etcd at {}, but the backup has the data of this node's own etcd",
        join(old, ",")));
  edit_valid_pod(draft.files, kServer, [&](Json& pod) {
    set_flag(pod, kServer, flag_names::etcd_servers, {join(kept, ",")});
  });
  draft.change("--etcd-servers in kube-apiserver.yaml becomes " + join(kept, ","),
               {manifest_path(kServer)});
}

void set_port(Draft& draft) {
  const auto old = draft.before.init.local_api.bind_port, port = draft.machine.port.value_or(old);
  if (port == old) return;
  draft.edit(manifest_path(kServer), [&](std::string text) {
    for (const char* before : {"--secure-port=", "ort: ", "ort\": "})
      text = replace_text(text, before + std::to_string(old), before + std::to_string(port));
    return text;
  });
  Words files(std::begin(kControlPlaneKubeconfigs), std::end(kControlPlaneKubeconfigs));
  files.push_back(manifest_path(kServer));
  for (const auto& path : files)
    draft.edit(path, [&](const std::string& text) {
      return replace_text(text, host_port(draft.machine.address, old),
                          host_port(draft.machine.address, port));
    });
  draft.change(fmt::format("the API server's port {} becomes {}", old, port));
}

void set_endpoint(const Substitution& shared, Draft& draft) {
  if (draft.machine.endpoint.empty()) return;
  auto endpoint = parse_host_port(shared.addresses_in(draft.machine.endpoint));
  if (!endpoint)
    throw Error(fmt::format("invalid endpoint \"{}\"", draft.machine.endpoint),
                "use HOST or HOST:PORT", Exit::usage);
  const auto port = draft.machine.port.value_or(draft.before.init.local_api.bind_port);
  if (endpoint->port.empty()) endpoint->port = std::to_string(port);
  const auto url = "https://" + endpoint->text();
  if (!point_kubeconfigs_to(url, "https://" + host_port(draft.machine.address, port), draft.files))
    return;
  draft.new_endpoint_host = endpoint->host;
  draft.change("the kubeconfigs get the endpoint " + endpoint->text());
}

}  // namespace

std::string Substitution::addresses_in(std::string text) const {
  for (const auto& old : old_addresses) text = replace_address(std::move(text), old, address);
  return text;
}

std::string Substitution::in_manifest(const std::string& text) const {
  auto edited = addresses_in(text);
  if (old_name.empty() || !renames()) return edited;
  for (const char* after : {":", "/"})
    edited = replace_text(edited, "://" + old_name + after, "://" + name + after);
  return edited;
}

void substitute_identity(Draft& draft) {
  draft.own = substitution_for(draft);
  auto shared = draft.own;
  shared.address = successor_address(draft.archived, draft.machine);
  for (const auto& each : draft.machine.members)
    if (url_host(each.peer_url) == shared.address) shared.name = each.name;
  const auto server = attempt([&] { return read_pod(draft.files, kServer); });
  substitute_in_files(shared, draft);
  substitute_shared_flags(server.value.value_or(Json()), shared, draft);
  set_etcd_members(draft);
  drop_lost_etcd_servers(draft);
  set_port(draft);
  set_endpoint(shared, draft);
}

}  // namespace replacement

std::string peer_url_at(const ArchivedNode& archived, const std::string& address) {
  const auto urls = component_flag(*archived.files(), "etcd", replacement::kPeerUrls);
  const auto first = urls.substr(0, urls.find(','));
  const auto scheme = url_scheme(first);
  return scheme ? *scheme + "://" + host_port(address, url_port(first)) : etcd_peer_url(address);
}

bool point_kubeconfigs_to(const std::string& url, const std::string& local_url, Files& files) {
  bool has_changed = false;
  for (const char* path : kControlPlaneKubeconfigs)
    edit_file(files, path, [&](const std::string& text) {
      const auto is_at = [&](const std::string& server) {
        return with_server(text, path, server) == text;
      };
      const auto port = url_port(local_url);
      const bool is_local = is_at(local_url) || is_at("https://" + host_port("127.0.0.1", port)) ||
                            is_at("https://" + host_port("localhost", port));
      if (is_at(url) || (is_local && !replacement::is_administrators(path))) return text;
      has_changed = true;
      return with_server(text, path, url);
    });
  return has_changed;
}

}  // namespace kcluster
