#pragma once
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "archive/archive.h"
#include "base/finding.h"
#include "ports/ports.h"

namespace kcluster {

/// A server that may have a file. `send` adds the path and the login to the request.
struct DownloadSource {
  std::string name;
  std::function<Response(Request)> send;
};
using DownloadSources = std::vector<DownloadSource>;

/// For downloads of any size from that server. `ca` replaces the CAs that are trusted otherwise.
std::shared_ptr<Http> download_server(const std::string& origin, const std::string& ca,
                                      const Ports& ports);

/// Throws Silence if another try may help, and else Error, both with the server's own message.
void require_download_status(const Response& response, const std::string& server = "it");

/// Sends it again after each pause that the server asks for, unless that is long.
Response send_patiently(const std::function<Response()>& send, const Ports& ports);

/// Downloaded files on this computer, each named after its SHA-256. Several threads may use it.
/// The sources of a file are tried in order, and again if one did not respond or was overloaded;
/// then an Error has the reason of each.
class DownloadCache {
 public:
  /// Waits while another process uses the directory. `pace` gets the bytes downloaded and expected.
  DownloadCache(Path directory, Ports& ports, ArchivePace pace);

  const Path& directory() const { return directory_; }
  Path path_of(const Blob& blob) const;
  /// For a small file whose digest is not known beforehand.
  std::string download_text(const DownloadSources& sources) const;
  Blob add(std::string_view bytes, const std::string& media_type = "application/octet-stream");
  /// Adds it to the total of the progress, unless it is there already.
  void expect(const Blob& blob);
  /// Unless it is there already. It continues where an earlier download stopped.
  void download(const Blob& blob, const DownloadSources& sources);

 private:
  bool has(const Blob& blob) const;
  void try_sources(const DownloadSources& sources,
                   const std::function<void(const DownloadSource&)>& work) const;
  void download_from(const DownloadSource& source, const Blob& blob);
  void note_progress(const Blob& blob, std::uint64_t done);

  Path directory_;
  Ports& ports_;
  ArchivePace pace_;
  std::unique_ptr<HeldLock> directory_lock_;
  std::mutex lock_;                                ///< of the following, and of changes to files
  std::map<std::string, std::mutex> downloading_;  ///< by digest
  std::map<std::string, std::uint64_t> progress_;  ///< by digest, of those that are expected
  std::uint64_t done_ = 0, total_ = 0;
};

/// Calls job(0) to job(count - 1) side by side. Returns the failures, each with the name of its
/// job.
std::vector<Finding> download_each(std::size_t count,
                                   const std::function<std::string(std::size_t)>& name,
                                   const std::function<void(std::size_t)>& job);

}  // namespace kcluster
