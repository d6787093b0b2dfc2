#include "phases/offline/fetch_workloads.h"

#include <fmt/format.h>

#include "base/json_in.h"
#include "phases/addons/content.h"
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
      for (const auto& each : content.objects) add_objects({each.object}, name);
      add_objects(content.rendered.hooks, name);
      if (content.render_failure)
        warn(name + " cannot be rendered without a cluster, so list its images in bundle.images: " +
             content.render_failure->what());
      if (!spec.chart.empty() && !spec.has_local_chart())
        add_download(chart_source(spec), chart_source(spec), *addon.archive);
    }
  }

  std::set<std::string> images;

 private:
  void warn(const std::string& text) const {
    tell(ports_.tell, {Event::Kind::warning, "bundle", text});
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

  void add_objects(const std::vector<Json>& objects, const std::string& owner) {
    for (const auto& object : objects)
      for (const auto& [name, is_always_pulled] : pod_images(object))
        if (images.insert(name).second && is_always_pulled && !file_.bundle_settings.excludes(name))
          warn(
              fmt::format("{} pulls {} at every start, which fails without a registry; set its "
                          "imagePullPolicy to IfNotPresent",
                          owner, name));
  }

  const MachinesFile& file_;
  Ports& ports_;
  Ports recording_;
  DownloadCache& cache_;
  SiteContents& contents_;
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
