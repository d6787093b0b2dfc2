#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "archive/archive.h"
#include "bundle/layout.h"

/// Version 2 of a bundle. The archive is itself an OCI image layout: `oci-layout`, `index.json` and
/// `blobs/sha256/…`, beside the program. Packages, manifests and charts are blobs too, and the
/// archive's manifest says which is what.
namespace kcluster {

struct BundledPackage {
  std::string name, version;
  Blob file;
};

/// The packages for one release of a distribution on one architecture.
struct BundledSystem {
  Blob index;  ///< apt's Packages file, in which each package's file is named HEX.deb
  std::vector<BundledPackage> packages;
};

/// A manifest or a chart.
struct BundledDownload {
  std::string name;  ///< for people
  Blob file;
};

struct SiteContents {
  std::string upgrades_from;  ///< the oldest Kubernetes version in it; "": it has only one
  std::map<std::string, std::vector<ImageTree>> images;  ///< by architecture
  /// By image: the newest Kubernetes version that consists of it. Workloads' images are not listed.
  std::map<std::string, std::string> versions;
  std::map<std::string, BundledSystem> systems;      ///< by name: "debian-12/amd64"
  std::map<std::string, BundledDownload> downloads;  ///< by download_key()
  /// The values of --image that the file does not imply; nullopt: an earlier release has made it.
  std::optional<std::vector<std::string>> extra_images = {};

  /// Each once.
  std::vector<Blob> blobs() const;
};

/// A URL may hold a token, so a bundle has only its SHA-256.
std::string download_key(std::string_view source);

/// The fields that the archive's manifest has for them.
Json site_manifest(const SiteContents& contents);
/// Adds the layout's own files and all blobs. `damaged` is called for a blob that does not have its
/// digest, and has to throw.
void write_site(const SiteContents& contents, const CopyBlob& copy,
                const std::function<void(const Blob&)>& damaged, ArchiveWriter& writer);

/// By digest. Throws Error for a file that does not belong there, or is not named after its sum.
std::map<std::string, tar::Entry> site_blobs(const ArchiveSeen& seen);
/// Throws Error unless the archive has just the blobs that its manifest refers to.
SiteContents read_site_contents(const ArchiveSeen& seen,
                                const std::map<std::string, tar::Entry>& blobs,
                                const FileBytes& bytes);

}  // namespace kcluster
