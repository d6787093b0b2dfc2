#include "host/output_file.h"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "host/fault.h"
#include "host/mounts.h"

namespace kcluster {
namespace {

/// It can only be read by setting it. A file that is made in between is merely more private.
unsigned read_umask() {
  const auto mask = ::umask(077);
  ::umask(mask);
  return mask;
}

Mode masked_mode(Mode mode) { return {mode.bits & ~read_umask(), mode.secrecy}; }

/// Otherwise whoever can write to a directory could have root write anywhere.
void require_trusted_link(const Path& link, const Stat& stat, const Path& target,
                          const Files& files) {
  if (stat.uid == 0 || stat.uid == ::geteuid()) return;
  const auto directory = files.look(files.resolved(target.parent_path()));
  if (directory && directory->uid == stat.uid) return;
  throw Error(fmt::format("{} is another user's link to {}, where that user does not own the "
                          "directory",
                          link.string(), target.string()),
              "if that is the right place, name it instead of the link", Exit::usage);
}

Path follow_links(const Path& named, const OutputKind& kind, const Files& files) {
  constexpr int kMostLinks = 40;
  Path path = named;
  for (int links = 0; links < kMostLinks; ++links) {
    const auto directory = files.resolved(path.parent_path());
    // As /dev/stdout and /dev/fd/3 do, which stand for an open file whatever its name is.
    if (lies_in(directory, "/proc"))
      throw Error(named.string() + " is not a regular file", kind.remedy, Exit::usage);
    const auto stat = files.look(path);
    if (!stat && links > 0 && !files.look(directory))
      throw Error(fmt::format("{} is a link to {}, whose directory does not exist", named.string(),
                              path.string()),
                  "mount or create that directory", Exit::usage);
    if (!stat || stat->kind != Stat::Kind::link) return path;
    const auto next = (directory / files.link_target(path).value_or("")).lexically_normal();
    require_trusted_link(path, *stat, next, files);
    path = next;
  }
  file_fault("write", named, ELOOP);
}

/// A file there can replace the live database, and `reset` deletes it.
void refuse_etcd_directory(const Path& given, const Path& path, const Files& files) {
  auto existing = path.parent_path();
  while (existing.has_filename() && !files.look(existing)) existing = existing.parent_path();
  for (auto above = files.resolved(existing); above.has_filename(); above = above.parent_path())
    if (attempt([&] { return files.look(above / "member/snap/db").has_value(); }).value == true)
      throw Error(fmt::format("{} is in etcd's data directory {}", given.string(), above.string()),
                  "choose a directory outside of it, such as /var/backups", Exit::usage);
}

}  // namespace

Path output_path(const Path& named, const OutputKind& kind, const Files& files) {
  const auto given = std::filesystem::absolute(named).lexically_normal();
  const auto refusal = [&](const std::string& why) {
    return Error(given.string() + " " + why, kind.remedy, Exit::usage);
  };
  auto path = follow_links(given, kind, files);
  refuse_etcd_directory(given, path, files);
  const auto stat = files.look(path);
  if (!path.has_filename() || (stat && stat->kind == Stat::Kind::folder))
    throw refusal("is a directory");
  if (stat && stat->kind != Stat::Kind::file) throw refusal("is not a regular file");
  if (const auto bytes = files.open(path); bytes && bytes->size() > 0 && !kind.recognizes(*bytes))
    throw refusal(fmt::format("exists, and is not {}", kind.name));
  return path;
}

Path prepare_output(const Path& named, const OutputKind& kind, Files& files) {
  auto path = output_path(named, kind, files);
  if (!files.look(path.parent_path())) files.make_dir(path.parent_path(), masked_mode({0755}).bits);
  return path;
}

std::unique_ptr<NewFile> create_output(const Path& named, const OutputKind& kind, Files& files) {
  const auto path = prepare_output(named, kind, files);
  auto file = files.create(path, masked_mode(kind.mode));
  output_path(path, kind, files);  // Another writer may have finished just before.
  return file;
}

void write_output(const Path& named, const OutputKind& kind, std::string_view text, Files& files) {
  files.write(prepare_output(named, kind, files), text, masked_mode(kind.mode));
}

std::string first_bytes(const FileBytes& bytes, std::size_t count) {
  std::string head(std::min<std::uint64_t>(bytes.size(), count), '\0');
  bytes.read(0, head);
  return head;
}

}  // namespace kcluster
