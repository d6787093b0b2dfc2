#include "phases/backup/changes/store.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "base/text.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

constexpr std::string_view kChangesEnding = ".changes";

std::int64_t revision_in(const std::string& text) {
  std::int64_t revision = 0;
  std::from_chars(text.data(), text.data() + text.size(), revision);
  return revision;
}

std::string path_in_store(const StoredChanges& file) {
  return fmt::format("{}/{}", paths::changes_directory, file.name());
}

}  // namespace

std::string StoredChanges::name() const {
  return fmt::format("{}_{}_{}_{}_{}_{}{}{}", backup, lineage, from, to, time_stamp(time),
                     mark.empty() ? "none" : mark, follows_gap ? "_extra" : "", kChangesEnding);
}

std::optional<StoredChanges> StoredChanges::parse(const std::string& name) {
  if (!name.ends_with(kChangesEnding)) return std::nullopt;
  const auto parts = split(name.substr(0, name.size() - kChangesEnding.size()), '_');
  if (parts.size() < 6 || !parse_backup_name(parts[0])) return std::nullopt;
  const auto time = parse_time_stamp(parts[4]);
  if (!time) return std::nullopt;
  const StoredChanges file{parts[0],
                           short_cluster_id(parts[1]),
                           revision_in(parts[2]),
                           revision_in(parts[3]),
                           *time,
                           parts[5] == "none" ? "" : short_cluster_id(parts[5]),
                           parts.size() > 6};
  const bool is_valid = file.from > 0 && file.to >= file.from - 1 && file.name() == name;
  return is_valid ? std::optional(file) : std::nullopt;
}

const StoredChanges* ChangeChain::end() const {
  const StoredChanges* last = nullptr;
  for (const auto& each : files) {
    if (last != nullptr && each.from - 1 > last->to) break;
    if (last == nullptr || std::tie(each.to, each.time) > std::tie(last->to, last->time))
      last = &each;
  }
  return last;
}

bool ChangeChain::has_gap() const { return !files.empty() && files.back().from - 1 > end()->to; }

bool ChangeChain::follows_gap() const {
  return std::ranges::any_of(files, &StoredChanges::follows_gap);
}

const std::map<std::string, ChangeChain>& ChangeStore::chains() const {
  if (chains_) return *chains_;
  std::map<std::string, ChangeChain> found;
  for (const auto& [name, size] : store_.files_in(paths::changes_directory))
    if (auto file = StoredChanges::parse(name)) {
      file->size = size;
      auto& chain = found[file->backup];
      chain.files.push_back(*std::move(file));
    }
  for (auto& each : found)
    std::ranges::sort(each.second.files, {}, [](const StoredChanges& file) {
      return std::tie(file.from, file.to, file.time);
    });
  return chains_.emplace(std::move(found));
}

ChangeChain ChangeStore::chain_of(const std::string& backup) const {
  const auto found = chains().find(backup);
  return found == chains().end() ? ChangeChain() : found->second;
}

std::string ChangeStore::location(const StoredChanges& file) const {
  return store_.location(path_in_store(file));
}

std::unique_ptr<FileBytes> ChangeStore::open(const StoredChanges& file) const {
  return store_.fetch(path_in_store(file), file.size);
}

void ChangeStore::put(const StoredChanges& file, const FileBytes& bytes) {
  store_.put(path_in_store(file), bytes);
  if (!chains_) return;
  auto& files = (*chains_)[file.backup].files;
  std::erase_if(files, [&](const StoredChanges& each) { return each.name() == file.name(); });
  const auto later = std::ranges::find_if(files, [&](const StoredChanges& each) {
    return std::tie(each.from, each.to, each.time) > std::tie(file.from, file.to, file.time);
  });
  files.insert(later, file)->size = bytes.size();
}

void ChangeStore::remove(const StoredChanges& file) {
  store_.erase(path_in_store(file));
  if (!chains_) return;
  auto& files = (*chains_)[file.backup].files;
  std::erase_if(files, [name = file.name()](const auto& each) { return each.name() == name; });
  if (files.empty()) chains_->erase(file.backup);
}

void ChangeStore::remove_chain(const std::string& backup) {
  for (const auto& each : chain_of(backup).files) remove(each);
}

std::vector<StoredBackup> ChangeStore::backups_with_changes() const {
  auto all = store_.list();
  for (auto& backup : all) {
    const auto chain = chain_of(backup.name);
    for (const auto& each : chain.files) backup.size += each.size;
    backup.is_extra = chain.follows_gap();
  }
  return all;
}

}  // namespace kcluster
