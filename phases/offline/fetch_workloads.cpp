#include "phases/offline/fetch_workloads.h"

#include <fmt/format.h>
#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/yaml.h"
#include "kubernetes/firewall.h"
#include "phases/addons/content.h"
#include "phases/addons/helm.h"
#include "phases/addons/sources.h"
#include "phases/network/read_manifests.h"
#include "phases/setup/bundle_source.h"
#include "phases/setup/inputs.h"
#include "plan/network_release.h"
#include "plan/pod_images.h"

namespace kcluster {
namespace {

/// Hands over the body of each successful GET, with its URL.
class RecordingServer : public Http {
 public:
  using Record = std::function<void(const std::string& url, const std::string& body)>;
  RecordingServer(std::shared_ptr<Http> server, std::string origin, Record record)
      : server_(std::move(server)), origin_(std::move(origin)), record_(std::move(record)) {}

  Response get(const std::string& path) const override {
    auto response = server_->get(path);
    if (response.ok()) record_(origin_ + path, response.body);
    return response;
  }
  Response send(const Request& request) override { return server_->send(request); }

 private:
  std::shared_ptr<Http> server_;
  std::string origin_;
  Record record_;
};

/// Operators come with those, and name their images only at run time.
bool defines_resources(const Json& object) {
  return string_in(object, "/kind") == "CustomResourceDefinition";
}

class WorkloadFetch {
 public:
  WorkloadFetch(const MachinesFile& file, Ports& ports, DownloadCache& cache,
                SiteContents& contents)
      : file_(file), ports_(ports), recording_(ports), cache_(cache), contents_(contents) {
    recording_.http = [this](const Endpoint& server) {
      return std::make_shared<RecordingServer>(
          ports_.http(server), server.url, [this](const std::string& url, const std::string& body) {
            add_download(url, ManifestSource{url, ""}.name(), body);
          });
    };
  }

  /// A network that is chosen by its name stays at the release that fitted when it was installed.
  void add_network(const std::set<Version>& versions) {
    if (file_.has_bridge() && file_.pod_network.network_policies != false)
      images.insert(firewall::image);
    const auto downloads = with_file_proxy(file_, recording_);
    const auto network = read_pod_network(file_.pod_network, downloads);
    for (const auto& manifest : network.manifests) add_objects(manifest.objects, manifest.name);
    if (network.choice.named.empty()) return;
    std::set<const NetworkRelease*> releases;
    for (const auto& version : versions) {
      if (!network.choice.release.empty() && version != *versions.rbegin()) continue;
      auto chosen = network;
      choose_release(chosen, {}, version.minor);
      releases.insert(chosen.release);
    }
    for (const auto* release : releases) add_release(*release, downloads);
  }

  void add_addons() {
    for (const auto& addon : read_addons(file_, recording_)) {
      const auto& spec = addon.spec;
      const auto content = read_content(addon, nullptr, nullptr, file_, ports_);
      const auto name = "the add-on " + spec.name;
      std::set<Path> visited;
      for (const auto& source : spec.manifests)
        if (!source.is_url()) warn_of_remote_parts(source.location, visited);
      const bool runs_pods = std::ranges::any_of(
          content.objects, [](auto& each) { return !pod_images(each.object).empty(); });
      if (!spec.is_by_name && runs_pods &&
          (!content.definitions.empty() || std::ranges::any_of(content.objects, [](auto& each) {
            return defines_resources(each.object);
          })))
        warn(name +
             " defines custom resources; if its operator starts pods, list their images in "
             "bundle.images");
      for (const auto& each : content.objects) add_objects({each.object}, name);
      add_objects(content.rendered.hooks, name);
      if (!spec.chart.empty()) add_upgrade_of(addon, name);
      if (content.render_failure)
        warn(name + " cannot be rendered without a cluster, so list its images in bundle.images: " +
             content.render_failure->what());
      if (!spec.chart.empty() && !spec.has_local_chart())
        add_download(chart_source(spec), chart_source(spec), *addon.archive);
    }
  }

  std::set<std::string> images;

 private:
  void warn(const std::string& text) {
    if (warned_.insert(text).second) tell(ports_.tell, {Event::Kind::warning, "bundle", text});
  }

  void add_download(const std::string& source, const std::string& name, const std::string& bytes) {
    contents_.downloads[download_key(source)] = {name, cache_.add(bytes)};
  }

  void add_release(const NetworkRelease& release, const Ports& downloads) {
    for (const auto& each : {release.programs, release.settings, release.definitions})
      if (!each.name.empty())
        add_objects(
            read_manifest({release.url_of(each), std::string(each.sha256)}, downloads).objects,
            std::string(release.title));
    for (const auto& image : release.operator_images()) images.insert(image);
  }

  /// A chart may have other hooks and objects for an upgrade. If it needs the cluster to render
  /// them, `apply` names their images before it changes anything.
  void add_upgrade_of(const ListedAddon& addon, const std::string& owner) {
    const auto upgrade =
        attempt([&] { return Helm(addon, file_, ports_).render_templates(Release()); });
    if (!upgrade) return;
    add_objects(upgrade->objects, owner);
    add_objects(upgrade->hooks, owner);
  }

  void add_objects(const std::vector<Json>& objects, const std::string& owner) {
    for (const auto& object : objects)
      for (const auto& image : pod_images(object)) {
        images.insert(image.name);
        if (image.is_always_pulled && !file_.bundle_settings.excludes(image.name))
          warn(owner + ": " + always_pulled_warning(object, image));
      }
  }

  /// kubectl downloads what it names, and builds it again at every `apply`.
  void warn_of_remote_parts(const Path& directory, std::set<Path>& visited) {
    if (!visited.insert(ports_.files.resolved(directory)).second) return;
    for (const auto* name : {"kustomization.yaml", "kustomization.yml", "Kustomization"}) {
      const auto read = attempt([&] {
        return one_mapping(ports_.files.read(directory / name).value_or(""), name).value_or(Json());
      });
      if (!read) continue;
      for (const auto* key : {"/resources", "/bases", "/components", "/crds"})
        for (const auto& each : list_in(*read, key)) {
          const auto part = (directory / string_in(each, "")).lexically_normal();
          if (attempt([&] { return ports_.files.look(part).has_value(); }).value == true)
            warn_of_remote_parts(part, visited);
          else
            warn(fmt::format(
                "{0} downloads {1}, which no bundle can carry; run `kubectl kustomize {0} "
                ">FILE` here, and name that file instead",
                directory.string(), ManifestSource{string_in(each, ""), ""}.name()));
        }
    }
  }

  const MachinesFile& file_;
  Ports& ports_;
  Ports recording_;
  DownloadCache& cache_;
  SiteContents& contents_;
  std::set<std::string> warned_;
};

}  // namespace

std::set<std::string> fetch_workloads(const MachinesFile& file, const std::set<Version>& versions,
                                      Ports& ports, DownloadCache& cache, SiteContents& contents) {
  WorkloadFetch fetch(file, ports, cache, contents);
  fetch.add_network(versions);
  fetch.add_addons();
  return std::move(fetch.images);
}

}  // namespace kcluster
