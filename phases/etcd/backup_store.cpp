#include "phases/etcd/backup_store.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/attempt.h"
#include "base/error.h"
#include "base/text.h"
#include "host/files.h"
#include "host/rfc3339.h"
#include "host/stream.h"
#include "host/temporary_file.h"
#include "phases/advance.h"
#include "phases/etcd/open_backup.h"
#include "phases/reach.h"
#include "pki/digest.h"
#include "report/columns.h"
#include "report/tokens.h"
#include "s3/access.h"

namespace kcluster {
namespace {

constexpr const char* kReceipt = ".sha256";

void require_one_cluster(const std::vector<StoredBackup>& all, const BackupStore& store) {
  std::map<std::string, std::string> newest;
  for (const auto& each : all)
    if (!each.position.cluster.empty()) newest[each.position.cluster] = each.name;
  if (newest.size() < 2) return;
  Error error(store.location() + " has backups of several clusters",
              "specify the backup that you want; an etcd that started empty counts as another "
              "cluster, and has a low revision",
              Exit::usage);
  for (const auto& [cluster, name] : newest)
    error.findings.push_back({Finding::Weight::error, "cluster " + cluster, "",
                              "its newest is " + store.location(name), ""});
  throw error;
}

}  // namespace

BackupStore::BackupStore(const std::string& location, const S3Options& options, Runner& runner)
    : runner_(runner) {
  if (!is_s3_url(location)) {
    directory_ = absolute(location);
    return;
  }
  auto& ports = runner.observed();
  prefix_ = S3Location::parse(location);
  bucket_.emplace(resolve_s3_access(options, ports.files, ports.environment), prefix_.bucket,
                  ports.http, runner.stop());
}

std::string BackupStore::key_of(const std::string& name) const {
  return name.empty() ? prefix_.key : prefix_.key_of(name);
}

std::string BackupStore::location(const std::string& name) const {
  if (bucket_) return S3Location{prefix_.bucket, key_of(name)}.url();
  return name.empty() ? directory_ : directory_ / name;
}

std::vector<StoredBackup> BackupStore::list() const {
  std::map<std::string, std::uint64_t> sizes;
  if (bucket_) {
    const auto prefix = prefix_.key_of("");
    for (const auto& object : bucket_->list(prefix))
      sizes[object.key.substr(prefix.size())] = object.size;
  } else {
    const auto& files = runner_.observed().files;
    for (const auto& name : files.list(directory_).value_or(std::vector<std::string>{}))
      if (const auto stat = files.look(directory_ / name); stat && stat->kind == Stat::Kind::file)
        sizes[name] = stat->size;
  }
  std::vector<StoredBackup> all;
  for (const auto& [name, size] : sizes) {
    auto backup = parse_backup_name(name);
    if (!backup) continue;
    backup->size = size;
    backup->verified = !bucket_ || sizes.contains(name + kReceipt);
    all.push_back(*std::move(backup));
  }
  std::ranges::stable_sort(all, {}, &StoredBackup::taken);
  return all;
}

std::vector<StoredBackup> BackupStore::candidates() const {
  if (bucket_ && !prefix_.key.empty())
    for (const auto& object : bucket_->list(prefix_.key))
      if (object.key == prefix_.key && object.size > 0) return {{.size = object.size}};
  auto all = list();
  require_one_cluster(all, *this);
  std::ranges::reverse(all);
  return all;
}

std::unique_ptr<FileBytes> BackupStore::open(const StoredBackup& backup) const {
  const auto& ports = runner_.observed();
  if (!bucket_) return open_backup(location(backup.name), ports, runner_.stop());
  auto file = std::make_unique<TemporaryFile>(temporary_directory(ports));
  bucket_->download(
      {key_of(backup.name), backup.size}, [&](std::string_view piece) { file->append(piece); },
      told_advance("download", ports.tell, runner_.stop()));
  return unpack_backup(std::move(file), location(backup.name), ports, runner_.stop());
}

/// Their parts cost money. Not every store lists them, and not every key may.
void BackupStore::abort_old_uploads(const StoredBackup& newest) {
  const auto prefix = prefix_.key_of("");
  const auto abandoned = [&](const std::string& key) {
    const auto backup = parse_backup_name(key.substr(prefix.size()));
    return backup && backup->position.cluster == newest.position.cluster &&
           newest.taken - backup->taken > std::chrono::days(1);
  };
  attempt([&] { return bucket_->abort_uploads(prefix, abandoned), true; });
}

void BackupStore::upload(const StoredBackup& backup, const FileBytes& file) {
  const auto& sink = runner_.observed().tell;
  const auto key = key_of(backup.name);
  bucket_->upload(key, file, told_advance("upload", sink, runner_.stop()));
  Sha256 digest;
  std::uint64_t offset = 0;
  bool same = true;
  std::string sent;
  const auto compare = [&](std::string_view piece) {
    sent.resize(piece.size());
    file.read(std::exchange(offset, offset + piece.size()), sent);
    same = same && sent == piece;
    digest.add(piece);
  };
  bucket_->download({key, file.size()}, compare, told_advance("read back", sink, runner_.stop()));
  if (!same) {
    attempt([&] { return bucket_->remove(key), true; });
    throw Error("the stored copy of " + location(backup.name) + " differs from what was uploaded",
                "check the store and its disks; no older backup was removed");
  }
  bucket_->put(key + kReceipt, hex(digest.finish()) + "  " + backup.name + "\n");
  abort_old_uploads(backup);
}

void BackupStore::remove(const StoredBackup& backup) {
  if (!bucket_) return runner_.ports().files.remove(directory_ / backup.name);
  // the receipt first: one without its backup would never be removed
  if (backup.verified) bucket_->remove(key_of(backup.name) + kReceipt);
  bucket_->remove(key_of(backup.name));
}

void report_backups(const std::string& location, const S3Options& options, Runner& runner) {
  auto& ports = runner.observed();
  const BackupStore store(location, options, runner);
  if (!store.is_remote() && !ports.files.list(store.location()))
    throw Error("there is no directory " + store.location(),
                "specify a directory, or s3://BUCKET/PREFIX", Exit::usage);
  Json list = Json::array();
  Rows rows{{"NAME", "AGE", "SIZE", "ENCRYPTED", "VERIFIED"}};
  const auto yes_no = [](bool value) { return value ? "yes" : "no"; };
  for (const auto& each : store.list()) {
    const bool encrypted = each.kind == sealed_names;
    list.push_back({{"file", store.location(each.name)},
                    {"taken", rfc3339(each.taken)},
                    {"bytes", each.size},
                    {"encrypted", encrypted},
                    {"verified", each.verified}});
    if (const auto& [cluster, revision] = each.position; !cluster.empty())
      list.back().update({{"cluster", cluster}, {"revision", revision}});
    rows.push_back({each.name,
                    short_span(std::chrono::floor<Seconds>(ports.clock.now() - each.taken)),
                    size_text(static_cast<std::int64_t>(each.size)), yes_no(encrypted),
                    yes_no(each.verified)});
  }
  ports.report.results.push_back(
      {"backups", list,
       list.empty() ? "there is no backup in " + store.location() + "\n" : columns(rows)});
}

}  // namespace kcluster
