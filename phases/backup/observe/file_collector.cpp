#include "phases/backup/observe/file_collector.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "archive/tar.h"
#include "base/attempt.h"
#include "base/text.h"
#include "host/mounts.h"
#include "phases/backup/archive.h"
#include "phases/backup/open_backup.h"
#include "report/printable.h"

namespace kcluster {
namespace {

// Sizes are in bytes. A restore takes a little more than kLargestTotal (archive/archive.h).
constexpr std::uint64_t kLargestFile = 16U << 20U;
constexpr std::uint64_t kLargestTotal = 500U << 20U;
constexpr std::uint64_t kLargestConfiguration = 1U << 20U;
constexpr std::size_t kMostEntries = 2000;  // of one directory tree
constexpr std::size_t kLongestName = 245;   // tar has room for 255 characters, with "files"
constexpr std::size_t kMostFiles = 9990;    // Version 0.4.0 reads 10,000, with the archive's own.
constexpr const char* kOddName = "an archive cannot hold its name, which is too long or not UTF-8";

constexpr const char* kKernelPaths[] = {"/proc", "/sys", "/dev"};
constexpr const char* kSystemPaths[] = {"/boot",          "/bin",
                                        "/sbin",          "/lib",
                                        "/lib64",         "/usr/bin",
                                        "/usr/sbin",      "/usr/lib",
                                        "/usr/libexec",   "/var/log",
                                        "/run/systemd",   "/usr/share/zoneinfo",
                                        "/etc/ssh",       "/etc/hosts",
                                        "/etc/hostname",  "/etc/machine-id",
                                        "/etc/localtime", "/etc/timezone",
                                        "/etc/passwd",    "/etc/group",
                                        "/etc/shadow",    "/etc/os-release",
                                        "/etc/fstab",     "/etc/resolv.conf"};

/// Monitoring pods mount these to see the machine. Only files that are named in them are taken.
constexpr const char* kWholeMachine[] = {
    "/",        "/etc",        "/home",          "/root",      "/tmp",     "/usr",
    "/var",     "/usr/local",  "/usr/local/bin", "/usr/share", "/var/lib", "/var/lib/kubelet",
    "/etc/ssl", "/etc/systemd"};
constexpr const char* kRuntimeState[] = {
    "/run",     "/var/run", "/var/lib/containerd",  "/var/lib/containers", "/var/lib/docker",
    "/etc/cni", "/opt/cni", "/var/lib/kubelet/pods"};

bool lies_in_any(const Path& path, const auto& directories) {
  return std::ranges::any_of(directories, [&](const Path& each) { return lies_in(path, each); });
}

Path normal_path(const Path& path) {
  const auto normal = path.lexically_normal();
  return normal.has_filename() ? normal : normal.parent_path();
}

bool has_log_name(const Path& path) {
  const auto name = path.filename().string();
  return name.ends_with(".log") || name.find(".log.") != std::string::npos;
}

/// Files::write() and Files::create() use such a name, and remove what already has it.
bool is_temporary_file(const Path& path) {
  const auto name = path.filename().string();
  return name.starts_with('.') && name.ends_with(".kcluster") && name != ".kcluster";
}

/// The archive's manifest is JSON.
bool is_utf8(std::string_view text) {
  while (const auto length = text.empty() ? 0 : utf8_length(text)) text.remove_prefix(length);
  return text.empty();
}

/// A restore writes to a temporary name that is ten bytes longer, and Linux allows 255.
bool is_restorable(const Path& path) {
  return is_utf8(path.native()) && path.filename().native().size() <= kLongestName;
}

bool is_archivable(const Path& path) {
  return is_restorable(path) &&
         attempt([&] { return tar::header({archive::files_folder + path.string()}); });
}

}  // namespace

bool is_log_flag(const std::string& name) {
  return name.ends_with("log-path") || name == "log-file";
}

bool is_system_path(const Path& path) {
  return lies_in_any(path, kKernelPaths) || lies_in_any(path, kSystemPaths);
}

std::vector<std::string> words_in(const std::string& text) {
  std::vector<std::string> words;
  for (auto line : split(text, '\n')) {
    if (trim(line).starts_with('#')) continue;
    std::ranges::replace_if(
        line,
        [](char c) { return std::string_view("\t\r\"'=,:;[]{}()").find(c) != std::string::npos; },
        ' ');
    for (auto& word : split(line, ' '))
      if (!word.empty() && word.size() <= kLongestName)
        words.push_back(word.starts_with("-/") ? word.substr(1) : std::move(word));
  }
  return words;
}

std::optional<Stat> FileCollector::look(const Path& path) const {
  const auto seen = attempt([&] { return files_.look(files_.resolved(path)); });
  return seen && *seen && (*seen)->kind != Stat::Kind::link ? *seen : std::nullopt;
}

std::optional<Stat::Kind> FileCollector::kind(const Path& path) const {
  const auto seen = look(path);
  return seen ? std::optional(seen->kind) : std::nullopt;
}

bool FileCollector::is_left_out(const Path& path) const {
  if (is_temporary_file(path)) return true;
  return lies_in_any(path, left_out_) || std::ranges::any_of(logs_, [&](const Path& log) {
           return path.parent_path() == log.parent_path() && has_log_name(path) &&
                  path.filename().string().starts_with(log.stem().string());
         });
}

void FileCollector::leave_out_log(const Path& path) {
  leave_out(path);
  logs_.push_back(path);
}

/// Otherwise each backup would be as large as all before it together.
bool FileCollector::is_earlier_backup(const Path& path) const {
  const auto is_backup = attempt([&] {
    const auto bytes = files_.open(path);
    return bytes && is_saved_backup(*bytes, path.filename());
  });
  return is_backup && *is_backup;
}

/// A link into the system's own files, or one with an odd name at either end, is archived as a
/// copy.
void FileCollector::note_link(const Path& path) {
  const auto stat = files_.look(path);
  if (!stat || stat->kind != Stat::Kind::link) return;
  const auto link = files_.resolved(path.parent_path()) / path.filename();
  const auto target = files_.resolved(path);
  if (!is_system_path(target) && is_restorable(link) && is_restorable(target))
    record_.links[link] = target;
}

void FileCollector::add(const Path& path, FileRole role) {
  if (kind(path) != Stat::Kind::file) return;
  const auto normal = normal_path(path);
  if (found_.contains(normal) || (role != FileRole::unit && is_system_path(normal))) return;
  if (!is_earlier_backup(normal)) found_.emplace(normal, role);
}

void FileCollector::add_essential(const Path& path) {
  add(path, FileRole::cluster);
  essential_.insert(path);
}

void FileCollector::follow(const Path& path, const Reader& reader) {
  const auto normal = normal_path(path);
  add(normal, reader.role);
  if (!found_.contains(normal) || is_left_out(normal) || !named_.insert(normal).second) return;
  if (look(normal).value_or(Stat{}).size > kLargestConfiguration) return;
  const Secret text(attempt([&] { return files_.read(normal).value_or(""); }).value.value_or(""));
  if (text.reveal().find('\0') != std::string::npos || text.reveal().starts_with("-----BEGIN"))
    return;
  for (const auto& word : words_in(text.reveal())) follow_word(word, normal, reader);
}

void FileCollector::follow_text(const std::string& text, const Reader& reader) {
  for (const auto& word : words_in(text)) follow_word(word, {}, reader);
}

void FileCollector::follow_word(const std::string& word, const Path& source, const Reader& reader) {
  if (word.starts_with("//")) return use_host(lower(word.substr(2, word.find('/', 2) - 2)));
  if (!word.starts_with('/')) {
    if (reader.role == FileRole::runtime) use_host(lower(word.substr(0, word.find('/'))));
    if (!source.empty() && Path(word).has_extension()) follow(source.parent_path() / word, reader);
    return;
  }
  const auto path = reader.host_path(word);
  if (path.empty()) return;
  if (kind(path))
    follow(path, reader);
  else if (reader.needs_named_files && !source.empty() && Path(path).has_extension() &&
           !is_system_path(path) && !has_log_name(path))
    note_absent(path, source.string() + " names it");
}

void FileCollector::add_directory(const Path& directory) {
  const auto normal = normal_path(directory);
  const auto stat = look(normal);
  if (!stat || stat->kind != Stat::Kind::folder || !normal.has_filename() ||
      lies_in_any(normal, kKernelPaths))
    return;
  if (!is_system_path(normal) && !lies_in_any(normal, kRuntimeState)) note_link(normal);
  const auto place = record_.links.empty() ? normal : files_.resolved(normal);
  record_.directories[is_system_path(place) ? normal : place] = {stat->mode & 0777U, stat->uid,
                                                                 stat->gid};
}

/// False when the tree is too large. `above`: the directories on the way, to end loops of links.
bool FileCollector::walk(const Path& directory, std::set<Path> above,
                         std::vector<Path>& entries) const {
  if (is_left_out(directory) || !above.insert(files_.resolved(directory)).second) return true;
  for (const auto& name : files_.list(directory).value_or(std::vector<std::string>{})) {
    entries.push_back(directory / name);
    if (entries.size() > kMostEntries) return false;
    if (kind(directory / name) == Stat::Kind::folder && !walk(directory / name, above, entries))
      return false;
  }
  return true;
}

std::optional<std::vector<Path>> FileCollector::entries_of(const Path& directory) {
  const auto normal = normal_path(directory);
  std::vector<Path> entries;
  add_directory(normal);
  if (kind(normal) != Stat::Kind::folder || is_system_path(normal) ||
      std::ranges::count(kWholeMachine, normal.string()) > 0 || lies_in_any(normal, kRuntimeState))
    return entries;
  if (walk(normal, {}, entries)) return entries;
  lacks(fmt::format("{}: it has more than {} entries", normal.string(), kMostEntries));
  return std::nullopt;
}

void FileCollector::add_tree(const Path& directory, FileRole role) {
  for (const auto& path : entries_of(directory).value_or(std::vector<Path>{})) {
    if (!is_left_out(path)) add_directory(path);
    add(path, role);
  }
}

void FileCollector::follow_tree(const Path& directory, const Reader& reader) {
  for (const auto& path : entries_of(directory).value_or(std::vector<Path>{})) {
    if (!is_left_out(path)) add_directory(path);
    follow(path, reader);
  }
}

void FileCollector::add_tree_if_small(const Path& directory, const std::string& container) {
  auto entries = entries_of(directory).value_or(std::vector<Path>{});
  std::erase_if(entries, [&](const Path& path) { return is_left_out(path) || has_log_name(path); });
  std::uint64_t size = 0;
  for (const auto& path : entries)
    if (kind(path) == Stat::Kind::file && !found_.contains(path) && !is_earlier_backup(path))
      size += look(path).value_or(Stat{}).size;
  if (size > kLargestFile)
    return lacks(fmt::format("{}: the container {} may write to it, and it holds more than {} MiB",
                             directory.string(), container, kLargestFile >> 20U));
  for (const auto& path : entries) {
    add_directory(path);
    add(path, FileRole::cluster);
  }
}

std::vector<std::pair<Path, std::uint64_t>> FileCollector::files_by_need() const {
  const auto rank = [this](const Path& path, FileRole role) {
    if (essential_.contains(path)) return 0;
    if (role == FileRole::kubelet || role == FileRole::unit) return 1;
    if (role == FileRole::cluster) return named_.contains(path) ? 1 : 3;
    return 2;
  };
  std::multimap<std::pair<int, std::uint64_t>, Path> ranked;
  for (const auto& [path, role] : found_)
    if (!is_left_out(path))
      ranked.emplace(std::pair(rank(path, role), look(path).value_or(Stat{}).size), path);
  std::vector<std::pair<Path, std::uint64_t>> sorted;
  for (const auto& [order, path] : ranked) sorted.emplace_back(path, order.second);
  return sorted;
}

std::map<Path, FileRole> FileCollector::choose_files() {
  std::map<Path, FileRole> chosen;
  std::uint64_t total = 0;
  for (const auto& [path, size] : files_by_need()) {
    if (!is_archivable(path)) {
      omit(path, kOddName);
    } else if (size > kLargestFile) {
      omit(path, fmt::format("it is larger than {} MiB", kLargestFile >> 20U));
    } else if (total + size > kLargestTotal) {
      omit(path, fmt::format("the files would be larger than {} MiB in all", kLargestTotal >> 20U));
    } else if (chosen.size() == kMostFiles) {
      omit(path, fmt::format("there would be more than {} files in all", kMostFiles));
    } else {
      chosen[path] = found_.at(path);
      total += size;
    }
  }
  return chosen;
}

/// A restore still creates a directory that is not recorded, if a file lies in it.
void FileCollector::choose_directories() {
  std::map<Path, FileAttributes> chosen;
  for (const auto& [path, attributes] : record_.directories) {
    if (!is_utf8(path.native()))
      omit(path, kOddName);
    else if (chosen.size() == kMostFiles)
      omit(path, fmt::format("there would be more than {} directories in all", kMostFiles));
    else
      chosen[path] = attributes;
  }
  record_.directories = std::move(chosen);
}

void FileCollector::warn_of_omitted() {
  constexpr std::size_t kMostNamed = 10;  // for each reason
  for (const auto& [reason, paths] : omitted_) {
    for (std::size_t i = 0; i < std::min(paths.size(), kMostNamed); ++i)
      lacks(paths[i].string() + ": " + reason);
    if (paths.size() > kMostNamed)
      lacks(fmt::format("{} more files like {}: {}", paths.size() - kMostNamed,
                        paths.back().string(), reason));
  }
}

void FileCollector::finish(BackupSeen& seen) {
  seen.roles = choose_files();
  choose_directories();
  for (const auto& [path, role] : seen.roles) {
    seen.files.push_back(path);
    if (role != FileRole::unit) note_link(path);
    if (named_.contains(path)) seen.named.insert(path);
    if (const auto stat = look(path).value_or(Stat{}); stat.uid != 0 || stat.gid != 0)
      record_.owners[path] = {stat.mode & 0777U, stat.uid, stat.gid};
  }
  for (const auto& [name, address] : parse_hosts(files_.read(kHostsFile).value_or("")))
    if (hosts_.contains(name) && name != "localhost") record_.hosts[name] = address;
  seen.record = record_;
  seen.absent = absent_;
  warn_of_omitted();
  for (const auto& warning : warnings_) seen.warnings.push_back(printable(warning));
}

}  // namespace kcluster
