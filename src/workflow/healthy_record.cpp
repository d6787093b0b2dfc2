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

HealthyRecord parse_record(const Json& root) {
  if (value_in(root, "/version") != kRecordVersion) throw Error("it has another version");
  HealthyRecord record{required(parse_time(string_in(root, "/time")), "it has no time"), {}};
  if (value_in(root, "/suspended") == true) throw Error("a change of its files has not ended");
  record.patterns = root.value("patterns", std::set<std::string>());
  for (const auto& each : list_in(root, "/files"))
    record.files[string_in(each, "/path")] = {
        string_in(each, "/reader"), required(unbase64(string_in(each, "/text")), "it is damaged"),
        each.value("mode", 0600U)};
  for (const auto& each : list_in(root, "/objects"))
    record.objects[string_in(each, "/name")] = string_in(each, "/text");
  return record;
}

Json record_document(const HealthyRecord& record) {
  Json root{{"version", kRecordVersion},
            {"time", rfc3339(record.time)},
            {"patterns", record.patterns},
            {"files", Json::array()},
            {"objects", Json::array()}};
  for (const auto& [path, file] : record.files)
    root["files"].push_back({{"path", path},
                             {"reader", file.reader},
                             {"mode", file.mode},
                             {"text", base64(file.text)}});
  for (const auto& [name, text] : record.objects)
    root["objects"].push_back({{"name", name}, {"text", text}});
  return root;
}

void write_document(const Json& root, Files& files) {
  if (!files.look(paths::state)) files.make_dir(paths::state, 0700);
  files.write(paths::healthy_record, root.dump(2) + "\n", {0600, Secrecy::secret});
}

}  // namespace

std::optional<HealthyRecord> read_healthy_record(const Files& files) {
  const auto read = attempt([&] {
    auto record = parse_record(parse_json(files.read(paths::healthy_record).value_or("")));
    if (was_upgraded(record, files)) throw Error("it is out of date");
    return record;
  });
  return read.value;
}

void write_healthy_record(const HealthyRecord& record, Files& files) {
  write_document(record_document(record), files);
}

void suspend_healthy_record(const HealthyRecord& record, Files& files) {
  auto root = record_document(record);
  root["suspended"] = true;
  write_document(root, files);
}

}  // namespace kcluster
