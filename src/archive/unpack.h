#pragma once
#include <functional>
#include <string>
#include <vector>

#include "host/stream.h"

/// What other programs packed. Nothing is ever written under a name that an archive gives.
namespace kcluster {

/// Of one file. etcd advises at most 8 GiB.
inline constexpr std::uint64_t kLargestUnpacked = 64ULL << 30;

using TakeBytes = std::function<void(std::string_view)>;
/// Gets a file's name and its first kilobyte.
using Wants = std::function<bool(const std::string& name, std::string_view head)>;

/// Both throw Error, naming `path`, for a damaged or truncated file.
void gunzip(const FileBytes& bytes, const std::string& path, const TakeBytes& take);
void untar(const FileBytes& bytes, const std::string& path, const Wants& wants,
           const TakeBytes& take);

/// The first `size` bytes, or all if there are fewer. The rest is not unpacked, so gzip's checksum
/// is not compared.
std::string gunzip_head(const FileBytes& bytes, const std::string& path, std::size_t size);

std::string gzipped(std::string_view bytes);

/// Throws Error, naming `source`, unless the tar file has only regular files and directories, each
/// at or below one of these absolute paths.
void require_only_paths(const FileBytes& tar, const std::string& source,
                        const std::vector<std::string>& paths);

}  // namespace kcluster
