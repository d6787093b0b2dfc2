#include "phases/backup/open_backup.h"

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>
#include <utility>

#include "archive/archive.h"
#include "archive/sealed_file.h"
#include "archive/unpack.h"
#include "base/attempt.h"
#include "base/error.h"
#include "base/shell.h"
#include "base/text.h"
#include "host/fault.h"
#include "host/fd.h"
#include "host/temporary_file.h"
#include "node/reach.h"
#include "phases/backup/archive.h"
#include "pki/age.h"
#include "report/template.h"
#include "snapshot/verify.h"

namespace kcluster {
namespace {

using namespace std::string_view_literals;

struct Packing {
  std::string_view magic, name, command;
};
constexpr Packing kNotRead[] = {{"PK\3\4", "zip", "unzip"},
                                {"\3757zXZ", "xz", "unxz -k"},
                                {"\x28\xb5\x2f\xfd", "zstd", "unzstd"},
                                {"BZh", "bzip2", "bunzip2 -k"}};

bool has_at(std::string_view head, std::size_t at, std::string_view magic) {
  return head.size() > at && head.substr(at).starts_with(magic);
}

/// Ours begins with the snapshot, and unlike other writers of POSIX tar has no device numbers.
bool is_own_archive(std::string_view head) {
  return head.starts_with(archive::snapshot_name) && has_at(head, 257, "ustar\0"sv) &&
         has_at(head, 329, "\0"sv);
}

bool is_armored_age(std::string_view head) {
  return trim(head).starts_with("-----BEGIN AGE ENCRYPTED FILE-----");
}

bool is_database(std::string_view head) { return has_at(head, 16, "\xed\xda\x0c\xed"); }

bool is_backup(std::string_view head) {
  return is_database(head) || head.starts_with(sealed::magic) || head.starts_with(age::magic) ||
         is_armored_age(head) || is_own_archive(head);
}

void refuse_directory(const Path& path, const Files& files) {
  const auto stat = files.look(files.resolved(path));
  if (!stat || stat->kind != Stat::Kind::folder) return;
  for (const auto* below : {"member/snap/db", "snap/db", "db"})
    if (files.look(path / below))
      throw Error(path.string() + " is etcd's data directory, not a backup",
                  fmt::format("if that etcd runs, take a backup: `kcluster etcd backup`; if not, "
                              "copy {} and specify the copy with --skip-hash-check",
                              (path / below).string()),
                  Exit::usage);
  throw Error(path.string() + " is a directory", "specify a backup file in it", Exit::usage);
}

std::unique_ptr<FileBytes> temporary(const std::function<void(const TakeBytes&)>& fill,
                                     const Ports& ports, const std::stop_token& stop) {
  auto file = std::make_unique<TemporaryFile>(temporary_directory(ports));
  fill([&](std::string_view piece) {
    if (stop.stop_requested()) throw Interrupted();
    file->append(piece);
  });
  return file;
}

/// What is no backup is refused by its first bytes, however much would follow.
void gunzip_backup(const FileBytes& file, const std::string& path, const TakeBytes& take) {
  bool is_first = true;
  gunzip(file, path, [&](std::string_view piece) {
    if (std::exchange(is_first, false) && !is_backup(piece) && !has_at(piece, 257, "ustar"))
      throw Error(path + " contains neither an etcd snapshot nor a tar file",
                  "to see what it is: zcat " + shell_quoted(path) + " | file -");
    take(piece);
  });
}

/// The first kilobyte of what a gzip file holds; "" if it is damaged.
std::string gunzipped_head(const FileBytes& file, const std::string& path) {
  std::string head;
  attempt([&] {
    gunzip(file, path, [&](std::string_view piece) {
      head = piece;
      throw Error("the rest is not needed");
    });
  });
  return head;
}

/// Signals come as a stop, which does not end a read: so an empty piece comes now and then.
void read_standard_input(const TakeBytes& take) {
  if (::isatty(STDIN_FILENO) != 0)
    throw Error("standard input is a terminal", "pipe the backup into the command", Exit::usage);
  std::string piece(1 << 20, '\0');
  for (pollfd input{STDIN_FILENO, POLLIN, 0};; take({})) {
    if (::poll(&input, 1, 100) <= 0) continue;
    const auto count = naming("read", kStandardInput, [&] {
      return checked(static_cast<int>(::read(STDIN_FILENO, piece.data(), piece.size())));
    });
    if (count == 0) return;
    take({piece.data(), static_cast<std::size_t>(count)});
  }
}

void extract_backup(const FileBytes& tar, const std::string& path, const TakeBytes& take) {
  std::optional<std::string> found;
  const auto wants = [&](const std::string& name, std::string_view head) {
    if (!is_backup(head)) return false;
    if (found)
      throw Error(fmt::format("the tar file {} contains several snapshots, such as {} and {}", path,
                              json_text(*found), json_text(name)),
                  "extract the one you want, and specify that", Exit::usage);
    found = name;
    return true;
  };
  untar(tar, path, wants, take);
  if (!found)
    throw Error("the tar file " + path + " contains no etcd snapshot",
                "to list its files: tar -tf " + shell_quoted(path), Exit::usage);
}

}  // namespace

std::string head_of(const FileBytes& bytes) { return first_bytes(bytes, tar::block); }

OutputKind backup_output() {
  const auto recognizes = [](const FileBytes& bytes) {
    // A crash can leave a file of zeros. Disk images begin with fewer of them.
    if (first_bytes(bytes, 1 << 20).find_first_not_of('\0') == std::string::npos) return true;
    const auto head = head_of(bytes);
    if (is_database(head)) return digest_bytes(bytes.size()) > 0;  // A member's own has none.
    return is_backup(head) && !is_armored_age(head);               // kcluster never writes that
  };
  return {"a backup",
          recognizes,
          {0600, Secrecy::secret},
          "choose another name for the backup, or - for standard output; a Machines file needs "
          "--file before it, and a key needs --key-file"};
}

bool is_saved_backup(const FileBytes& bytes, const std::string& name) {
  // People also encrypt passwords with age, but no cluster's data is that small.
  constexpr std::uint64_t kSmallestCluster = 256U << 10U;
  const auto head = head_of(bytes);
  if (head.starts_with("\x1f\x8b")) {
    const auto inner = gunzipped_head(bytes, name);
    return is_own_archive(inner) || is_database(inner) || inner.starts_with(sealed::magic);
  }
  if (head.starts_with(age::magic))
    return name.ends_with(age_names.end) || bytes.size() >= kSmallestCluster;
  if (is_database(head)) return digest_bytes(bytes.size()) > 0;
  return head.starts_with(sealed::magic) || is_own_archive(head);
}

std::unique_ptr<FileBytes> open_backup(const std::string& path, const Ports& ports,
                                       const std::stop_token& stop) {
  if (path == kStandardInput)
    return unpack_backup(temporary(read_standard_input, ports, stop), path, ports, stop);
  refuse_directory(path, ports.files);
  auto file = ports.files.open(path);
  if (!file) throw Error("there is no file " + path, "specify a backup", Exit::usage);
  return unpack_backup(std::move(file), path, ports, stop);
}

std::unique_ptr<FileBytes> unpack_backup(std::unique_ptr<FileBytes> file, const std::string& path,
                                         const Ports& ports, const std::stop_token& stop) {
  if (head_of(*file).starts_with("\x1f\x8b")) {
    tell(ports.tell, {Event::Kind::notice, path, "compressed with gzip; unpacking it"});
    file = temporary([&](const TakeBytes& take) { gunzip_backup(*file, path, take); }, ports, stop);
  }
  if (is_archive(*file) && !is_own_archive(head_of(*file))) {
    tell(ports.tell, {Event::Kind::notice, path, "a tar file; extracting the snapshot"});
    file =
        temporary([&](const TakeBytes& take) { extract_backup(*file, path, take); }, ports, stop);
  }
  for (const auto& [magic, name, command] : kNotRead)
    if (head_of(*file).starts_with(magic))
      throw Error(fmt::format("{} is compressed with {}", path, name),
                  fmt::format("unpack it first: {} {}", command, shell_quoted(path)), Exit::usage);
  if (is_armored_age(head_of(*file)))
    throw Error(path + " is an ASCII-armored age file, and kcluster reads only age's binary format",
                "pipe `age --decrypt --identity KEY FILE` into this command, with - as the backup",
                Exit::usage);
  return file;
}

}  // namespace kcluster
