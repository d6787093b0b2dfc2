#include "machines/transport/agent_calls.h"

#include "base/attempt.h"
#include "base/text.h"

namespace kcluster::agent {

void to_json(Json& json, const RecordRequest& request) {
  json = {{"run", history_document(request.run)}};
}

void from_json(const Json& json, RecordRequest& request) {
  request.run = required(parse_history_entry(json.at("run")), "invalid entry for the history");
}

void to_json(Json& json, const Identity& machine) {
  json = {{"hostname", machine.hostname},
          {"defaultAddress", machine.default_address},
          {"diskSize", machine.disk_size}};
}

void from_json(const Json& json, Identity& machine) {
  machine = {json.at("hostname"), json.at("defaultAddress"), json.at("diskSize")};
}

void to_json(Json& json, const LaunchRequest& request) {
  json = {{"argv", request.argv}, {"input", base64(request.input)}};
  if (!request.summary.empty()) json["summary"] = request.summary;
  if (!request.packages.empty()) json["packages"] = request.packages;
}

void from_json(const Json& json, LaunchRequest& request) {
  request = {json.at("argv").get<Words>(), unbase64(json.value("input", "")).value_or(""),
             json.value("summary", ""), json.value("packages", "")};
}

void to_json(Json& json, const FileSetRequest& request) {
  json = {{"set", file_set_document(request.set)}};
}

void from_json(const Json& json, FileSetRequest& request) {
  request.set = parse_file_set(json.at("set"));
}

}  // namespace kcluster::agent
