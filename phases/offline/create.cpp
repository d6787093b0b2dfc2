#include "phases/offline/create.h"

#include <future>

#include "base/platform.h"
#include "host/rfc3339.h"
#include "kubernetes/image_name.h"
#include "kubernetes/systems.h"
#include "machines/transport/login.h"
#include "node/advance.h"
#include "node/home.h"
#include "phases/images/bundle.h"
#include "phases/images/report/bundle.h"
#include "phases/offline/fetch_images.h"
#include "phases/offline/fetch_packages.h"
#include "phases/offline/fetch_workloads.h"
#include "phases/offline/image_archive.h"
#include "phases/setup/inputs.h"

namespace kcluster {
namespace {

Path cache_directory(const Ports& ports) {
  const Path chosen = ports.environment("XDG_CACHE_HOME").value_or("");
  return (chosen.is_absolute() ? chosen : Path(home_directory(ports)) / ".cache") / "kcluster";
}

/// Otherwise that would only show on the other side of the gap.
void require_fitting_signer(const Signer* signer, const MachinesFile& file, const Files& files) {
  const auto& path = file.bundle_settings.public_key;
  if (path.empty()) return;
  if (signer == nullptr)
    throw Error("the file has a bundle.publicKey, so apply would refuse an unsigned bundle",
                "add --sign-key with the private key", Exit::usage);
  if (!read_bundle_key(path, files).fits(signer->sign(path), path))
    throw Error("the key of --sign-key does not belong to " + path,
                "use that key's private half, or change bundle.publicKey", Exit::usage);
}

Path bundle_path(const SiteBundleRequest& request, const MachinesFile& file, const Files& files) {
  if (request.output.empty() && file.bundle.empty())
    throw Error(file.source + " names no bundle", "add `install: bundle site.tar` to it",
                Exit::usage);
  auto path = std::filesystem::absolute(request.output.empty() ? file.bundle : request.output);
  output_path(path, bundle_output(), files);
  return path;
}

void warn_of_latest(const std::string& image, const Ports& ports) {
  if (image_tag(image) == "latest")
    tell(ports.tell, {Event::Kind::warning, "bundle",
                      "a pod that names " + image +
                          " pulls it at every start, which fails without a "
                          "registry; use another tag, or set its imagePullPolicy to IfNotPresent"});
}

/// Adds the workloads' downloads and the archives' images, and returns the images to download.
std::vector<std::string> choose_images(const BundleScope& scope, const MachinesFile& file,
                                       Ports& ports, DownloadCache& cache, SiteContents& contents) {
  auto wanted = scope.images;
  for (const auto& image : file.bundle_settings.images)
    warn_of_latest(stored_image_name(image), ports);
  for (const auto& image : fetch_workloads(file, scope.versions, ports, cache, contents))
    wanted[image].clear();
  auto& extras = contents.extra_images.emplace(scope.archives.begin(), scope.archives.end());
  for (const auto& image : scope.extra_images) {
    if (!wanted.emplace(image, "").second) continue;
    extras.push_back(image);
    warn_of_latest(image, ports);
  }
  for (const auto& path : scope.archives)
    for (const auto& image :
         add_image_archive(path, scope.architectures, ports.files, cache, contents))
      if (wanted.erase(image) == 0) warn_of_latest(image, ports);
  std::vector<std::string> names;
  for (const auto& [name, version] : wanted) {
    if (file.bundle_settings.excludes(name)) continue;
    names.push_back(name);
    if (!version.empty()) contents.versions[name] = version;
  }
  return names;
}

SiteContents fetch_contents(const BundleScope& scope, const MachinesFile& file, Ports& ports,
                            DownloadCache& cache) {
  SiteContents contents;
  if (scope.versions.size() > 1) contents.upgrades_from = scope.versions.begin()->text();
  const auto names = choose_images(scope, file, ports, cache, contents);
  auto downloads = with_file_proxy(file, ports);
  auto packages = std::async(std::launch::async, [&] {
    for (const auto& system : scope.systems)
      contents.systems[system] = fetch_packages(system, scope.packages, file, downloads, cache);
  });
  Error error("some images could not be downloaded",
              "correct their names, or give the file's `registries` credentials or a mirror, which "
              "also helps against a rate limit; bundle.excludeImages leaves an "
              "image out. The next run keeps what this one has downloaded");
  error.findings = fetch_images(names, scope.architectures, file, downloads, cache, contents);
  packages.get();
  if (!error.findings.empty()) throw error;
  for (const auto& [platform, images] : contents.images)
    for (const auto& image : images)
      if (!image.warning.empty())
        tell(ports.tell,
             {Event::Kind::warning, "bundle",
              "by its own configuration, " + image.warning + "; it is bundled as its index says"});
  return contents;
}

/// With the build for the other architecture, if machines need that and this computer has it.
void add_programs(const BundleScope& scope, const Ports& ports, ArchiveWriter& writer) {
  auto platforms = scope.architectures;
  platforms.insert(architecture);
  for (const auto& platform : platforms) {
    const auto path = program_for(platform, ports);
    const auto program = ports.files.open(path);
    if (!program) {
      tell(ports.tell, {Event::Kind::warning, "bundle",
                        "there is no " + path.string() + ", which apply needs for such machines"});
      continue;
    }
    writer.begin(bundle_names::program + (platform == architecture ? "" : "-" + platform), 0755,
                 program->size());
    read_pieces(*program, 0, program->size(),
                [&](std::string_view piece) { writer.append(piece); });
  }
}

void add_contents(const SiteContents& contents, const DownloadCache& cache, Files& files,
                  const ArchivePace& pace, ArchiveWriter& writer) {
  std::uint64_t done = 0, total = 0;
  for (const auto& blob : contents.blobs()) total += blob.size;
  const auto damaged = [&](const Blob& blob) {
    files.remove(cache.path_of(blob));
    throw Error(cache.path_of(blob).string() + " was damaged or removed",
                "run the same command again, which downloads it again");
  };
  const auto copy = [&](const Blob& blob, const TakeBytes& take) {
    const auto file = files.open(cache.path_of(blob));
    if (!file) damaged(blob);
    read_pieces(*file, 0, blob.size, [&](std::string_view piece) {
      take(piece);
      pace(done += piece.size(), total);
    });
  };
  write_site(contents, copy, damaged, writer);
}

Bundle describe(SiteContents contents, const BundleScope& scope, const Clock& clock) {
  Bundle bundle{{rfc3339(clock.now()), "kcluster " KCLUSTER_VERSION,
                 scope.versions.rbegin()->text(), *scope.architectures.begin()}};
  bundle.site = std::move(contents);
  bundle.prefer(bundle.about.architecture);
  bundle.prefer(architecture);
  return bundle;
}

}  // namespace

void create_site_bundle(const SiteBundleRequest& request, MachinesFile file, Ports ports,
                        const std::stop_token& stop) {
  const auto own_system =
      system_name(ports.files.read("/etc/os-release").value_or(""), architecture);
  const auto scope = plan_bundle_scope(file, request.extras, own_system);
  const auto path = bundle_path(request, file, ports.files);
  require_fitting_signer(request.signer, file, ports.files);
  for (const auto& system : scope.systems) distribution_keyring(system, file, ports.files);
  read_download_logins(file, ports);

  DownloadCache cache(cache_directory(ports), ports, told_advance("download", ports.tell, stop));
  const auto output = create_output(path, bundle_output(), ports.files);
  auto bundle = describe(fetch_contents(scope, file, ports, cache), scope, ports.clock);
  ArchiveWriter writer(*output, std::chrono::system_clock::to_time_t(ports.clock.now()),
                       archive::site_bundle);
  add_programs(scope, ports, writer);
  add_contents(*bundle.site, cache, ports.files, told_advance("bundle", ports.tell, stop), writer);
  auto manifest = bundle_manifest(bundle.about, {});
  manifest.update(site_manifest(*bundle.site));
  ArchiveWriter::Sign sign;
  if (request.signer != nullptr) sign = std::bind_front(&Signer::sign, request.signer);
  writer.finish(manifest, sign);
  open_archive(*output, archive::site_bundle);  // it may exceed what a reader takes
  bundle.size = output->size();
  bundle.is_signed = sign ? Signed::yes : Signed::no;
  output->keep();
  ports.report.results.push_back(bundle_result(bundle, path));
}

}  // namespace kcluster
