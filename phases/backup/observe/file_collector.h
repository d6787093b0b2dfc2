#pragma once
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "phases/backup/observe/backup.h"

namespace kcluster {

/// Whether the path belongs to the operating system or identifies the machine, like /usr/bin and
/// /etc/hostname. A new machine has its own.
bool is_system_path(const Path& path);

/// Whether a flag of that name says where a log is written.
bool is_log_flag(const std::string& name);

/// The words of a flag's value or of a configuration file, without its comment lines.
std::vector<std::string> words_in(const std::string& text);

/// Gathers the files of a backup. A file keeps the role in which it was found first. Earlier
/// backups are left out, and with a warning so is whatever an archive cannot hold.
class FileCollector {
 public:
  /// Who reads a file.
  struct Reader {
    FileRole role = FileRole::cluster;
    /// Where on the host it finds a path; "": it cannot see that path.
    std::function<std::string(const std::string&)> host_path = [](const auto& path) {
      return path;
    };
    bool needs_named_files = false;  ///< one that does not exist is worth a warning
  };

  explicit FileCollector(const Files& files) : files_(files) {}

  /// What is at the path, links followed; nullopt: nothing that can be read.
  std::optional<Stat::Kind> kind(const Path& path) const;

  void add(const Path& path, FileRole role);
  /// A file without which no control plane runs. Others give way to it when not all fit.
  void add_essential(const Path& path);
  /// The file, and whatever it names.
  void follow(const Path& path, const Reader& reader);
  /// Every file that the text names by its absolute path.
  void follow_text(const std::string& text, const Reader& reader);
  /// A directory without its files.
  void add_directory(const Path& directory);
  void add_tree(const Path& directory, FileRole role);
  void follow_tree(const Path& directory, const Reader& reader);
  /// A directory that a pod writes to may hold its data, so it is taken whole or not at all.
  void add_tree_if_small(const Path& directory, const std::string& container);

  void leave_out(const Path& path) { left_out_.push_back(path); }
  /// With the files that it is rotated into.
  void leave_out_log(const Path& path);
  void lacks(const std::string& what) { warnings_.insert("the backup lacks " + what); }
  /// As in BackupSeen::absent.
  void note_absent(const Path& path, const std::string& namer) { absent_.emplace(path, namer); }
  /// The line of /etc/hosts that resolves it is recorded.
  void use_host(const std::string& name) { hosts_.insert(name); }

  void finish(BackupSeen& seen);

 private:
  std::optional<Stat> look(const Path& path) const;
  bool is_left_out(const Path& path) const;
  bool is_earlier_backup(const Path& path) const;
  void note_link(const Path& path);
  /// nullopt: it has too many entries, which is noted.
  std::optional<std::vector<Path>> entries_of(const Path& directory);
  bool walk(const Path& directory, std::set<Path> above, std::vector<Path>& entries) const;
  void follow_word(const std::string& word, const Path& source, const Reader& reader);
  /// The most needed first, and of equal ones the smallest; with their sizes.
  std::vector<std::pair<Path, std::uint64_t>> files_by_need() const;
  std::map<Path, FileRole> choose_files();
  void choose_directories();
  void omit(const Path& path, const std::string& reason) { omitted_[reason].push_back(path); }
  void warn_of_omitted();

  const Files& files_;
  std::map<Path, FileRole> found_;
  std::set<Path> named_, essential_;
  std::map<std::string, std::vector<Path>> omitted_;  ///< by reason
  NodeRecord record_;
  std::vector<Path> left_out_, logs_;
  std::set<std::string> warnings_, hosts_;
  std::set<std::pair<Path, std::string>> absent_;
};

}  // namespace kcluster
