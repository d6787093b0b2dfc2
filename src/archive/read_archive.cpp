#include <fmt/format.h>

#include <algorithm>
#include <mutex>
#include <thread>

#include "archive/archive.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/parallel.h"
#include "base/text.h"

namespace kcluster {
namespace {

using archive::Kind;
using archive::mebibyte;

constexpr std::uint64_t kLargestSignature = 64 << 10;
/// A new backup has at most 10,000, but version 0.4.0 wrote any number.
constexpr std::size_t kMostFilesOfBackup = 100'000;

std::string text_of(const FileBytes& bytes, const tar::Entry& entry, std::uint64_t most,
                    const Kind& kind) {
  if (entry.size > most)
    throw Error(entry.name + " is larger than " + size_limit_text(most), kind.remedy);
  std::string made(entry.size, '\0');
  bytes.read(entry.offset, made);
  return made;
}

void take_signature(ArchiveSeen& seen, const FileBytes& bytes, const Kind& kind) {
  auto& files = seen.files;
  if (!kind.signable || files.empty() || files.back().name != archive::signature_name) return;
  seen.signature = text_of(bytes, files.back(), kLargestSignature, kind);
  files.pop_back();
}

void take_manifest(ArchiveSeen& seen, const FileBytes& bytes, const Kind& kind) {
  auto& files = seen.files;
  const auto count = files.size();
  if (count < 2 || files[count - 2].name != archive::manifest_name ||
      files[count - 1].name != archive::sum_name)
    throw Error(
        "the archive does not end with a manifest: kcluster did not create it, or it is incomplete",
        kind.remedy);
  const auto most = kind.largest_manifest;
  seen.manifest_text = text_of(bytes, files[count - 2], most, kind);
  if (text_of(bytes, files[count - 1], most, kind) != archive::sum_line(seen.manifest_text))
    throw Error("the archive's manifest or its checksum is damaged", kind.remedy);
  files.resize(count - 2);
}

Json parse_manifest(const std::string& text, const Kind& kind) {
  auto manifest = parse_json(text);
  if (manifest.is_discarded())
    throw Error(fmt::format("the archive's manifest is not JSON of at most {} levels and {} values",
                            kDeepestJson, kMostJsonValues),
                kind.remedy);
  if (!manifest.is_object() || string_in(manifest, "/kind") != kind.name)
    throw Error("the archive is not a " + std::string(kind.name), kind.remedy);
  if (const auto& version = value_in(manifest, "/version");
      !version.is_number_unsigned() || version < 1 || version > kind.version)
    throw Error("the archive was created by a newer kcluster", "use that version");
  return manifest;
}

class Check {
 public:
  Check(const FileBytes& bytes, const Kind& kind, const ArchivePace& pace)
      : bytes_(bytes), kind_(kind), pace_(pace) {}

  /// May be called from several threads, if the bytes can be shared.
  std::vector<Finding> file(const tar::Entry& entry, const Json& said) {
    const bool same = string_in(said, "/name") == entry.name &&
                      value_in(said, "/size") == entry.size &&
                      string_in(said, "/mode") == fmt::format("{:04o}", entry.mode);
    if (!same) return {damage(entry.name, "it does not match the manifest")};
    const auto& sums = list_in(said, "/mebibytes");
    const auto count = (entry.size + mebibyte - 1) / mebibyte;
    if (kind_.has_mebibytes && sums.size() != count)
      return {damage(entry.name, "the manifest lacks checksums for it")};
    std::vector<Finding> found;
    Sha256 whole;
    std::string block;
    for (std::size_t i = 0; i < count; ++i) {
      const auto from = i * mebibyte;
      block.resize(std::min(mebibyte, entry.size - from));
      bytes_.read(entry.offset + from, block);
      whole.add(block);
      if (kind_.has_mebibytes && sums[i] != hex(sha256(block)))
        found.push_back(
            damage(fmt::format("{}, bytes {} to {}", entry.name, from, from + block.size() - 1),
                   "it was changed"));
      advance(block.size());
    }
    if (hex(whole.finish()) != string_in(said, "/sha256"))
      found.push_back(damage(entry.name, "its SHA-256 does not match the manifest"));
    return found;
  }

 private:
  static Finding damage(std::string place, std::string what) {
    return {Finding::Weight::error, "archive", std::move(place), std::move(what), {}};
  }

  void advance(std::uint64_t size) {
    const std::lock_guard held(telling_);
    if (pace_) pace_(done_ += size, bytes_.size());
  }

  const FileBytes& bytes_;
  const Kind& kind_;
  const ArchivePace& pace_;
  std::mutex telling_;
  std::uint64_t done_ = 0;
};

}  // namespace

ArchiveSeen open_archive(const FileBytes& bytes, const Kind& kind) {
  ArchiveSeen made;
  const bool is_backup = std::string_view(kind.name) == archive::backup.name;
  made.files = is_backup ? tar::list(bytes, kMostFilesOfBackup) : tar::list(bytes);
  take_signature(made, bytes, kind);
  take_manifest(made, bytes, kind);
  made.manifest = parse_manifest(made.manifest_text, kind);
  return made;
}

void check_archive(const ArchiveSeen& seen, const FileBytes& bytes, const Kind& kind,
                   const ArchivePace& pace) {
  const auto& said = list_in(seen.manifest, "/files");
  if (said.size() != seen.files.size()) throw Error("the manifest lists other files", kind.remedy);
  Error error("the archive is damaged", kind.remedy);
  Check check(bytes, kind, pace);
  std::vector<std::vector<Finding>> found(said.size());
  const auto check_file = [&](std::size_t i) { found[i] = check.file(seen.files[i], said[i]); };
  if (bytes.is_shareable() && !kind.has_mebibytes)
    in_parallel(found.size(), std::max(1U, std::thread::hardware_concurrency()), check_file);
  else
    for (std::size_t i = 0; i < found.size(); ++i) check_file(i);
  for (auto& each : found) std::ranges::move(each, std::back_inserter(error.findings));
  if (!error.findings.empty()) throw error;
}

ArchiveSeen read_archive(const FileBytes& bytes, const ArchivePace& pace, const Kind& kind) {
  auto made = open_archive(bytes, kind);
  check_archive(made, bytes, kind, pace);
  return made;
}

}  // namespace kcluster
