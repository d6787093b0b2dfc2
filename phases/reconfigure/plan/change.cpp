#include "phases/reconfigure/plan/change.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "config/duration.h"

namespace kcluster {
namespace {

/// The plain fields under their names in the journal, for writing and for reading.
void each_field(auto& change, const auto& visit) {
  visit("command", change.command);
  visit("id", change.id);
  visit("node", change.node);
  visit("controlPlane", change.control_plane);
  visit("pods", change.restarts.pods);
  visit("asideDirectory", change.restarts.folder);
  visit("criSocket", change.restarts.cri_socket);
  visit("program", change.restarts.program);
  visit("graceSeconds", change.restarts.grace);
  visit("kubelet", change.kubelet);
  visit("proxy", change.proxy);
  visit("addressBefore", change.address_before);
  visit("addressAfter", change.address_after);
  visit("settingsBefore", change.settings_before);
  visit("settingsAfter", change.settings_after);
  visit("forwardOnly", change.forward_only);
  visit("undoing", change.undoing);
}

}  // namespace

bool NodeChange::restarts_pod(const std::string& component) const {
  return std::ranges::count(restarts.pods, component) > 0;
}

bool NodeChange::writes(const std::string& path) const {
  return std::ranges::count(files, path, &FileEdit::path) > 0;
}

Json state_document(const FileState& state) {
  if (state.kind == FileState::Kind::absent) return nullptr;
  return {{"link", state.kind == FileState::Kind::link},
          {"content", base64(state.content->reveal())},
          {"mode", state.mode},
          {"uid", state.uid},
          {"gid", state.gid}};
}

FileState parse_state(const Json& document) {
  if (document.is_null()) return {};
  return {document.at("link") ? FileState::Kind::link : FileState::Kind::file,
          std::make_shared<const Secret>(required(
              unbase64(document.at("content").get<std::string>()), "a file is not base64")),
          document.at("mode"), document.value("uid", 0U), document.value("gid", 0U)};
}

NodeChange reversed(NodeChange change) {
  for (auto& file : change.files) std::swap(file.before, file.after);
  for (auto& object : change.objects) std::swap(object.before, object.after);
  std::swap(change.address_before, change.address_after);
  std::swap(change.settings_before, change.settings_after);
  change.images.clear();
  change.undoing = !change.undoing;
  return change;
}

Json change_document(const NodeChange& change) {
  Json document{
      {"limit", duration_text(change.limit)}, {"files", Json::array()}, {"objects", Json::array()}};
  each_field(change, [&](const char* name, const auto& field) { document[name] = field; });
  if (change.drain) document["drains"] = true;
  for (const auto& file : change.files)
    document["files"].push_back({{"path", file.path},
                                 {"before", state_document(file.before)},
                                 {"after", state_document(file.after)}});
  for (const auto& object : change.objects)
    document["objects"].push_back({{"path", object.path},
                                   {"pointer", object.pointer},
                                   {"before", object.before},
                                   {"after", object.after}});
  return document;
}

NodeChange parse_change(const Json& document) {
  NodeChange change;
  each_field(change, [&](const char* name, auto& field) { document.at(name).get_to(field); });
  change.limit = required(parse_duration(string_in(document, "/limit")), "invalid limit");
  if (document.value("drains", false)) change.drain = ChangeDrain{{change.node}};
  for (const auto& file : document.at("files"))
    change.files.push_back(
        {file.at("path"), parse_state(file.at("before")), parse_state(file.at("after"))});
  for (const auto& object : document.at("objects"))
    change.objects.push_back(
        {object.at("path"), object.at("pointer"), object.at("before"), object.at("after")});
  return change;
}

}  // namespace kcluster
