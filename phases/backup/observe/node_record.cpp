#include "phases/backup/observe/node_record.h"

#include <sstream>

#include "base/json_in.h"
#include "base/net.h"
#include "base/text.h"
#include "config/syntax.h"

namespace kcluster {
namespace {

Json attributes_json(const std::map<Path, FileAttributes>& all) {
  auto root = Json::object();
  for (const auto& [path, each] : all)
    root[path.string()] = {{"mode", each.mode}, {"uid", each.uid}, {"gid", each.gid}};
  return root;
}

bool is_plain_path(const Path& path) {
  return path.is_absolute() && path.has_filename() && path == path.lexically_normal();
}

Json object_in(const Json& root, const char* pointer) {
  const auto& value = value_in(root, pointer);
  return value.is_object() ? value : Json::object();
}

std::map<Path, FileAttributes> parse_attributes(const Json& root) {
  std::map<Path, FileAttributes> all;
  for (const auto& entry : root.items()) {
    const auto number = [&](const char* pointer) {
      const auto& value = value_in(entry.value(), pointer);
      return value.is_number_unsigned() ? value.get<unsigned>() : 0U;
    };
    if (is_plain_path(entry.key()))
      all[entry.key()] = {number("/mode") & 0777U, number("/uid"), number("/gid")};
  }
  return all;
}

}  // namespace

Json node_record_json(const NodeRecord& record) {
  auto links = Json::object();
  for (const auto& [path, target] : record.links) links[path.string()] = target.string();
  return {{"kubeletCommand", record.kubelet_command},
          {"links", links},
          {"directories", attributes_json(record.directories)},
          {"owners", attributes_json(record.owners)},
          {"hosts", record.hosts}};
}

NodeRecord parse_node_record(const Json& root) {
  NodeRecord record;
  for (const auto& word : list_in(root, "/kubeletCommand"))
    record.kubelet_command.push_back(string_in(word, ""));
  const auto links = object_in(root, "/links"), hosts = object_in(root, "/hosts");
  for (const auto& [path, target] : links.items())
    if (is_plain_path(path) && is_plain_path(string_in(target, "")))
      record.links[path] = string_in(target, "");
  record.directories = parse_attributes(object_in(root, "/directories"));
  record.owners = parse_attributes(object_in(root, "/owners"));
  for (const auto& [name, address] : hosts.items())
    if (is_dns_subdomain(name) && parse_ip(string_in(address, "")))
      record.hosts[name] = string_in(address, "");
  return record;
}

std::map<std::string, std::string> parse_hosts(const std::string& text) {
  std::map<std::string, std::string> hosts;
  for (const auto& line : split(text, '\n')) {
    std::istringstream words(line.substr(0, line.find('#')));
    std::string address;
    if (!(words >> address) || !parse_ip(address)) continue;
    for (std::string name; words >> name;) hosts.emplace(lower(name), address);
  }
  return hosts;
}

}  // namespace kcluster
