#include "workflow/healthy_record.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

constexpr int kRecordVersion = 1;

/// They succeed only on a node that works, so they can also begin a record.
constexpr std::string_view kEndHealthy[] = {
    "init",        "join", "upgrade apply", "upgrade node", "reconfigure apply", "reconfigure node",
    "etcd restore"};
constexpr std::string_view kRewriteFiles[] = {
    "init", "join", "upgrade", "reconfigure", "etcd restore", "encryption", "certs", "pod-network"};

std::string_view without_program(std::string_view command) {
  return command.substr(std::min(command.find(' ') + 1, command.size()));
}

/// A single phase waits for nothing, so what it writes counts as an edit by hand.
bool rewrites_files(std::string_view command) {
  const auto words = without_program(command);
  return words.find(" phase") == words.npos && !words.ends_with(" -f") &&
         std::ranges::any_of(kRewriteFiles, [&](std::string_view each) {
           return words == each || words.starts_with(std::string(each) + " ");
         });
}

std::string image_line(const std::string& manifest) {
  for (const auto& line : split(manifest, '\n'))
    if (trim(line).starts_with("image:")) return std::string(trim(line));
  return "";
}

/// A typo changes one image, and an upgrade all of them.
bool was_upgraded(const HealthyRecord& record, const Files& files) {
  return std::ranges::count_if(kKubernetesComponents, [&](const std::string& name) {
           const auto path = std::string(paths::manifests) + "/" + name + ".yaml";
           const auto image = image_line(files.read(path).value_or(""));
           return !image.empty() && record.files.contains(path) &&
                  image != image_line(record.files.at(path).text);
         }) > 1;
}

bool has_unended_change(Time since, const Files& files) {
  return std::ranges::any_of(read_history(files), [&](const HistoryEntry& each) {
    return !each.ended && each.started >= since && rewrites_files(each.command);
  });
}

HealthyRecord parse_record(const Json& root) {
  if (value_in(root, "/version") != kRecordVersion) throw Error("it has another version");
  HealthyRecord record{required(parse_time(string_in(root, "/time")), "it has no time"), {}};
  for (const auto& each : list_in(root, "/files"))
    record.files[string_in(each, "/path")] = {
        string_in(each, "/reader"), required(unbase64(string_in(each, "/text")), "it is damaged"),
        each.value("mode", 0600U)};
  for (const auto& each : list_in(root, "/objects"))
    record.objects[string_in(each, "/name")] = string_in(each, "/text");
  return record;
}

}  // namespace

std::optional<HealthyRecord> read_healthy_record(const Files& files) {
  const auto read = attempt([&] {
    auto record = parse_record(parse_json(files.read(paths::healthy_record).value_or("")));
    if (was_upgraded(record, files) || has_unended_change(record.time, files))
      throw Error("it is out of date");
    return record;
  });
  return read.value;
}

void write_healthy_record(const HealthyRecord& record, Files& files) {
  Json root{{"version", kRecordVersion},
            {"time", rfc3339(record.time)},
            {"files", Json::array()},
            {"objects", Json::array()}};
  for (const auto& [path, file] : record.files)
    root["files"].push_back({{"path", path},
                             {"reader", file.reader},
                             {"mode", file.mode},
                             {"text", base64(file.text)}});
  for (const auto& [name, text] : record.objects)
    root["objects"].push_back({{"name", name}, {"text", text}});
  if (!files.look(paths::state)) files.make_dir(paths::state, 0700);
  files.write(paths::healthy_record, root.dump(2) + "\n", {0600, Secrecy::secret});
}

HealthyRecordKeeper::HealthyRecordKeeper(std::string command, Files& files, const Clock& clock)
    : command_(std::move(command)), files_(files), clock_(clock) {}

void HealthyRecordKeeper::begin() {
  if (!rewrites_files(command_)) return;
  before_ = attempt([&] { return tracked_files(files_); }).value;
  record_ = read_healthy_record(files_);
  attempt([&] {
    for (const auto& each : read_history(files_))
      if (each.command == command_) resumes_ = each.state != HistoryEntry::State::succeeded;
  });
}

void HealthyRecordKeeper::end(HistoryEntry::State outcome) {
  if (before_) attempt([&] { update(outcome == HistoryEntry::State::succeeded); });
}

void HealthyRecordKeeper::update(bool has_succeeded) {
  const auto now = tracked_files(files_);
  const auto text_in = [](const TrackedFiles& all, const std::string& path) {
    return all.contains(path) ? std::optional(all.at(path).text) : std::nullopt;
  };
  std::vector<std::string> changed;
  for (const auto* all : {&now, &std::as_const(*before_)})
    for (const auto& each : *all)
      if (text_in(now, each.first) != text_in(*before_, each.first)) changed.push_back(each.first);
  if (!has_succeeded) return changed.empty() ? void() : files_.remove(paths::healthy_record);
  const bool ends_healthy = std::ranges::count(kEndHealthy, without_program(command_)) > 0;
  if (!record_ && ends_healthy && (resumes_ || !changed.empty()) &&
      now.contains(paths::kubelet_conf))
    return write_healthy_record({clock_.now(), now}, files_);
  if (!record_) return changed.empty() ? void() : files_.remove(paths::healthy_record);
  // These may also have changed the add-ons, which are then compared with the configuration.
  const bool drops_objects =
      !record_->objects.empty() &&
      (ends_healthy || !changed.empty() || command_.find("reconfigure") != command_.npos);
  if (changed.empty() && !drops_objects) return;
  for (const auto& path : changed)
    now.contains(path) ? void(record_->files[path] = now.at(path))
                       : void(record_->files.erase(path));
  write_healthy_record({record_->time, record_->files}, files_);
}

}  // namespace kcluster
