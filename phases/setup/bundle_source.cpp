#include "phases/setup/bundle_source.h"

#include <algorithm>

#include "base/error.h"
#include "base/shell.h"
#include "base/text.h"
#include "phases/images/bundle.h"
#include "phases/setup/inputs.h"
#include "plan/machines/needed_images.h"

namespace kcluster {
namespace {

const BundledDownload* find_download(const std::string& source, const MachinesFile& file) {
  if (!file.is_offline()) return nullptr;
  const auto& downloads = file.opened_bundle->bundle.site.value().downloads;
  const auto found = downloads.find(download_key(source));
  return found == downloads.end() ? nullptr : &found->second;
}

class BundledServer : public Http {
 public:
  BundledServer(std::string origin, const MachinesFile& file)
      : origin_(std::move(origin)), file_(file) {}

  Response get(const std::string& path) const override {
    constexpr int kFound = 200, kNotFound = 404;
    auto body = bundled_download(origin_ + path, file_);
    return {body ? kFound : kNotFound, std::move(body).value_or("")};
  }
  Response send(const Request& request) override { return get(request.path); }

 private:
  std::string origin_;
  const MachinesFile& file_;
};

/// A bundle of an earlier release does not say which of its images came from flags.
void note_bundle_flags(const Bundle& bundle, MachinesFile& file) {
  const auto& site = *bundle.site;
  const auto& settings = file.bundle_settings;
  auto& flags = file.bundle_flags;
  for (const auto& each : file.bundled_images)
    if (!site.extra_images && each.is_for_all) flags.insert(image_flag(each.name));
  for (const auto& each : site.extra_images.value_or(std::vector<std::string>()))
    flags.insert(image_flag(each));
  for (const auto& [name, system] : site.systems) {
    if (std::ranges::count(settings.systems, name) == 0)
      flags.insert("--system " + shell_word(name));
    if (std::ranges::count(system.packages, "cri-o", &BundledPackage::name) > 0 &&
        file.runtime != "cri-o")
      flags.insert("--runtime cri-o");
  }
  if (const auto from = Version::parse(site.upgrades_from);
      from && bundle.about.kubernetes_version == file.version())
    flags.insert("--from " + from->text());
}

}  // namespace

void open_file_bundle(MachinesFile& file, const Ports& ports) {
  if (!ports.files.look(ports.files.resolved(file.bundle)))
    throw Error("there is no file " + file.bundle,
                "create it on a connected computer: " + bundle_command(file), Exit::usage);
  file.opened_bundle = std::make_shared<const OpenBundle>(
      open_bundle_file({file.bundle, file.bundle_settings.public_key}, ports.files));
  const auto& bundle = file.opened_bundle->bundle;
  file.install_packages = bundle.site.has_value();
  for (const char* platform : {"amd64", "arm64"})
    for (const auto& image : bundle.images_for(platform))
      file.bundled_images.push_back(
          {image.name, platform, !bundle.site || !bundle.site->versions.contains(image.name)});
  if (bundle.site) note_bundle_flags(bundle, file);
}

std::string chart_source(const AddonSpec& addon) {
  return (addon.repository.empty() ? "" : addon.repository + " ") + addon.chart +
         (addon.version.empty() ? "" : " " + addon.version);
}

std::optional<std::string> bundled_download(const std::string& source, const MachinesFile& file) {
  const auto* download = find_download(source, file);
  if (download == nullptr) return std::nullopt;
  const auto& [bytes, bundle] = *file.opened_bundle;
  std::string content(download->file.size, '\0');
  blob_bytes(bundle, *bytes, download->file.digest).read(0, content);
  return content;
}

std::vector<std::string> unbundled(const std::vector<ManifestSource>& sources,
                                   const MachinesFile& file) {
  std::vector<std::string> names;
  for (const auto& source : sources)
    if (file.is_offline() && source.is_url() && find_download(source.location, file) == nullptr)
      names.push_back("the manifest " + source.name());
  return names;
}

std::vector<std::string> unbundled(const AddonSpec& addon, const MachinesFile& file) {
  if (addon.chart.empty()) return unbundled(addon.manifests, file);
  if (!file.is_offline() || addon.has_local_chart() || addon.chart.starts_with('~') ||
      find_download(chart_source(addon), file) != nullptr)
    return {};
  return {"the chart of the add-on " + addon.name};
}

Ports with_file_downloads(const MachinesFile& file, Ports ports) {
  if (!file.is_offline()) return with_file_proxy(file, std::move(ports));
  ports.http = [&file](const Endpoint& server) {
    return std::make_shared<BundledServer>(server.url, file);
  };
  return ports;
}

}  // namespace kcluster
