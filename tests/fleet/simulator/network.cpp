#include "tests/fleet/simulator/network.h"

#include <fmt/format.h>
#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "host/rfc3339.h"
#include "http/memory_http.h"
#include "kubernetes/image_name.h"
#include "manifest/encryption.h"
#include "phases/encryption/change.h"
#include "tests/fleet/simulator/controllers.h"
#include "tests/fleet/simulator/daemon_sets.h"
#include "tests/fleet/simulator/site.h"

namespace kcluster::simulated {
namespace {

/// Lets a MemoryHttp work out what a request does to one object.
class StoreView : public Http {
 public:
  explicit StoreView(const ObjectStore& objects) : objects_(objects) {}
  Response get(const std::string& path) const override {
    return objects_.get(ApiPath::parse(path).value());
  }
  Response send(const Request&) override { throw Error("the view is read-only"); }

 private:
  const ObjectStore& objects_;
};

/// It reloads the file at once; "" if it does not encrypt.
std::string encryption_config(const Computer& server) {
  const auto path = server.pods.at("kube-apiserver").flag("encryption-provider-config");
  return path.empty() ? "" : server.files->read(path).value_or("");
}

/// The form in which it writes Secrets, then the others that it reads.
Words secret_forms(const Computer& server) {
  const auto text = encryption_config(server);
  if (text.empty()) return {""};
  Words forms;
  for (const auto& each : read_encryption(text, "its file")) forms.push_back(stored_form(each));
  return forms;
}

Response get_other(const std::string& path, const Computer& server) {
  const auto& image = server.pods.at("kube-apiserver").container.image;
  if (path == "/version") return {200, Json{{"gitVersion", image_tag(image)}}.dump()};
  if (path == "/readyz" || path == "/livez" || path == "/healthz") return {200, "ok"};
  if (path != "/metrics") return {404, "{}"};
  const auto text = encryption_config(server);
  auto metrics = R"(apiserver_longrunning_requests{resource="endpointslices",verb="WATCH"} )" +
                 std::to_string(count_watchers(*server.datastore, server.site)) + "\n";
  if (!text.empty())
    metrics += "apiserver_encryption_config_controller_last_config_info{id=\"1\",hash=\"" +
               encryption_digest(text) + "\"} 1\n";
  return {200, metrics};
}

Response get_from(const std::string& path, const Computer& server) {
  auto& store = *server.datastore;
  if (path.ends_with("/proxy/pods"))
    return get_from("/api/v1/pods?fieldSelector=spec.nodeName%3D" + split(path, '/').at(4), server);
  if (path.ends_with("/proxy/configz")) {
    const auto& node = server.site.named(split(path, '/').at(4));
    const auto text = node.files->read("/var/lib/kubelet/config.yaml").value_or("");
    return {200, Json{{"kubeletconfig", one_mapping(text, path).value_or(Json())}}.dump()};
  }
  if (path.find("/proxy/") != std::string::npos) return {200, "ok"};
  const auto parsed = ApiPath::parse(path);
  if (!parsed) return get_other(path.substr(0, path.find('?')), server);
  if (parsed->resource == "secrets")
    for (const auto forms = secret_forms(server); const auto& [key, form] : store.secret_forms)
      if (key.starts_with(etcd_key(*parsed)) && std::ranges::count(forms, form) == 0)
        return {500, Json{{"message", "no key opens " + key}}.dump()};
  catch_up(*parsed, store, server.site);
  return store.objects.get(*parsed);
}

Response send_to(const Request& request, const Computer& server) {
  auto& store = *server.datastore;
  auto path = ApiPath::parse(request.path).value();
  if (!path.name.empty()) catch_up(path, store, server.site);
  MemoryHttp rules(std::make_shared<StoreView>(store.objects));
  auto response = rules.send(request);
  const auto sent = rules.sent().back();
  if (!response.ok() || path.query.contains("dryRun") || (!sent.before && !sent.changed))
    return response;
  if (sent.after.empty()) {
    store.objects.erase(path.object());
    store.secret_forms.erase(etcd_key(path));
    const auto deleted = Json::parse(*sent.before);
    if (path.subresource == "eviction") check_eviction(deleted, store, server.site);
    react_to_deletion(path, deleted, store, server.site.clock.now());
    return response;
  }
  auto object = Json::parse(sent.after);
  path.name = string_in(object, "/metadata/name");
  if (!sent.before) object["metadata"]["creationTimestamp"] = rfc3339(server.site.clock.now());
  if (path.resource == "secrets") store.secret_forms[etcd_key(path)] = secret_forms(server).front();
  react_to_write(path, object, server);
  response.body = store.objects.put(path.object(), std::move(object)).dump();
  return response;
}

class Peer : public Http {
 public:
  Peer(Computer& from, std::string url) : from_(from), url_(std::move(url)) {}

  Response get(const std::string& path) const override { return respond({"GET", path}); }
  Response send(const Request& request) override { return respond(request); }

 private:
  Response respond(const Request& request) const {
    auto& site = from_.site;
    const std::lock_guard held(site.mutex);
    from_.reconcile();
    site.reconcile_control_planes();
    if ((url_.ends_with(":10248") && from_.kubelet) ||
        (url_.ends_with(":2381") && from_.serving("etcd")) ||
        (url_.ends_with(":10257") && from_.serving("kube-controller-manager")) ||
        (url_.ends_with(":10259") && from_.serving("kube-scheduler")))
      return {200, "ok"};
    if (url_.ends_with(":10249")) return proxy_metrics();
    if (const auto* peer = site.addressed(url_, from_);
        peer != nullptr && peer->serving("etcd") &&
        (url_.ends_with(":2379") || url_.ends_with(":2380")))
      return {200, "{}"};
    const auto* server = site.api_server(url_, from_);
    if (server == nullptr) throw Silence(url_ + ": connection refused");
    auto response =
        request.method == "GET" ? get_from(request.path, *server) : send_to(request, *server);
    ++site.api_requests;
    site.api_bytes += response.body.size();
    return response;
  }

  Response proxy_metrics() const {
    auto& stores = from_.site.datastores;
    const bool works = std::ranges::any_of(stores, [this](const auto& entry) {
      return reports_to(from_, entry.second) && has_working_proxy(from_, entry.second);
    });
    return {200,
            fmt::format("kubeproxy_sync_proxy_rules_last_timestamp_seconds {}\n", works ? 1 : 0)};
  }

  Computer& from_;
  std::string url_;
};

}  // namespace

std::shared_ptr<Http> dial(Computer& from, const std::string& url) {
  return std::make_shared<Peer>(from, url);
}

}  // namespace kcluster::simulated
