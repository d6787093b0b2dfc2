#include "tests/unit/upgrade/leaves.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <set>

#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "kubernetes/paths.h"
#include "manifest/pod_form.h"
#include "pki/certificate.h"
#include "pki/digest.h"

namespace kcluster {
namespace {

constexpr std::string_view kRandomMark = "random ";

std::string list_item_name(const Json& item, std::size_t index) {
  if (item.is_string()) return split(item.get<std::string>(), '=').front();
  const auto name = string_in(item, "/name");
  return name.empty() ? std::to_string(index) : name;
}

void collect_leaves(const Json& value, const std::string& place, Leaves& all) {
  if (value.is_object()) {
    for (const auto& [key, child] : value.items()) collect_leaves(child, place + "/" + key, all);
  } else if (value.is_array()) {
    std::set<std::string> taken;
    for (std::size_t i = 0; i < value.size(); ++i) {
      auto name = list_item_name(value[i], i);
      while (!taken.insert(name).second) name += " again";  // a flag may be repeated
      collect_leaves(value[i], place + "/" + name, all);
    }
  } else if (place.ends_with("/image")) {
    const auto image = value.get<std::string>();
    all[place + "/repository"] = image.substr(0, image.rfind(':'));
    all[place + "/tag"] = image.substr(image.rfind(':') + 1);
  } else if (!value.is_null()) {
    all[place] = value;
  }
}

/// For what differs between two runs of the same command.
std::string random_value(const std::string& text) {
  return std::string(kRandomMark) + hex(sha256(text)).substr(0, 12);
}

bool is_same_value(const Json& one, const Json& other) {
  const auto is_random = [](const Json& value) {
    return value.is_string() && value.get<std::string>().starts_with(kRandomMark);
  };
  return one == other || (is_random(one) && is_random(other));
}

Json pem_document(const std::string& path, const std::string& text) {
  if (text.find("BEGIN CERTIFICATE") == text.npos) return {{"key", random_value(text)}};
  Json all = Json::array();
  for (const auto& each : Certificate::parse(text, path))
    all.push_back({{"commonName", each.subject().common_name},
                   {"organizations", each.subject().organizations},
                   {"dns", each.sans().dns},
                   {"ips", each.sans().ips},
                   {"serves", each.allows(Usage::server_auth)},
                   {"isClient", each.allows(Usage::client_auth)},
                   {"serial", random_value(each.serial())}});
  return {{"certificates", all}};
}

/// Those of a kubeconfig.
void open_embedded_files(const std::string& path, Json& document) {
  for (const auto& [key, value] : document.items())
    if (value.is_structured())
      open_embedded_files(path, value);
    else if (value.is_string() && key.ends_with("-data"))
      value = pem_document(path, unbase64(value.get<std::string>()).value());
}

/// A container runs its command and then its args, wherever the one ends.
Json manifest_document(const Json& manifest) {
  auto pod = pod_form(manifest);
  for (auto& container : pod["spec"]["containers"]) {
    if (!container.contains("command")) continue;
    for (const auto& word : list_in(container, "/args")) container["command"].push_back(word);
    container.erase("args");
  }
  return pod;
}

Json flags_document(std::string text) {
  std::ranges::replace_if(
      text, [](char c) { return c == '"' || c == '\n'; }, ' ');
  auto words = split(text, ' ');
  std::erase(words, "");
  return {{"words", words}};
}

void collect_documents(const Files& files, const Path& path, Documents& all) {
  const auto stat = files.look(files.resolved(path));
  if (!stat) return;
  if (stat->kind == Stat::Kind::folder) {
    const auto names = files.list(path).value();
    for (const auto& name : names) collect_documents(files, path / name, all);
    return;
  }
  // The kubelet's certificates are named by their date. A link leads to the one in use.
  if (path.parent_path() == paths::kubelet_pki && std::isdigit(path.stem().string().back()) != 0)
    return;
  auto& document = all[path] = document_of(path, files.read(path).value());
  document["mode"] = fmt::format("{:04o}", stat->mode);
  document["owner"] = fmt::format("{}:{}", stat->uid, stat->gid);
}

Leaves leaves_at(const Documents& documents, const std::string& path) {
  const auto found = documents.find(path);
  return found == documents.end() ? Leaves() : leaves_of(found->second);
}

Json leaf_at(const Documents& documents, const LeafChange& place) {
  return leaf(leaves_at(documents, place.path), place.name);
}

Documents substituted(Documents documents, const std::vector<AllowedSubstitution>& substitutions) {
  for (const auto& [from, to] : substitutions)
    for (auto& [path, document] : documents) {
      auto text = document.dump();
      for (auto at = text.find(from); at != text.npos; at = text.find(from, at + 1))
        if (std::isalnum(text[at - 1]) == 0 && std::isalnum(text[at + from.size()]) == 0) {
          text.replace(at, from.size(), to);
          at += to.size() - 1;
        }
      document = Json::parse(text);
    }
  return documents;
}

}  // namespace

Leaves leaves_of(const Json& document) {
  Leaves all;
  collect_leaves(document, "", all);
  return all;
}

Json leaf(const Leaves& leaves, const std::string& name) {
  const auto found = leaves.find(name);
  return found == leaves.end() ? Json() : found->second;
}

Json document_of(const std::string& path, const std::string& text) {
  static std::map<std::pair<std::string, std::string>, Json> known;  // parsing is slow
  auto& document = known[{path, text}];
  if (!document.is_null()) return document;
  if (text.starts_with("-----BEGIN")) return document = pem_document(path, text);
  if (path == paths::encryption_config) return document = {{"keys", random_value(text)}};
  if (text.find("KUBELET_") != text.npos) return document = flags_document(text);
  document = first_mapping(text, path).value_or(Json{{"text", text}});
  if (document.contains("clusters")) open_embedded_files(path, document);
  if (path.starts_with(paths::manifests)) document = manifest_document(document);
  return document;
}

Documents node_documents(const Files& files) {
  Documents all;
  for (const char* path : {paths::kubernetes, paths::kubelet, paths::kubelet_defaults,
                           "/etc/systemd/system/kubelet.service.d"})
    collect_documents(files, path, all);
  return all;
}

std::string difference_lines(const std::vector<LeafChange>& differences) {
  std::string lines;
  for (const auto& [path, name, was, is] : differences)
    lines += fmt::format("{} {} was {} and is {}\n", path, name, was.dump(), is.dump());
  return lines;
}

std::vector<LeafChange> differences(const BeforeAndAfter& run) {
  std::set<std::string> changed;
  for (const auto& [path, document] : run.before)
    if (!run.after.contains(path) || run.after.at(path) != document) changed.insert(path);
  for (const auto& entry : run.after)
    if (!run.before.contains(entry.first)) changed.insert(entry.first);
  std::vector<LeafChange> all;
  for (const auto& path : changed) {
    const auto before = leaves_at(run.before, path), after = leaves_at(run.after, path);
    for (const auto& [name, was] : before)
      if (leaf(after, name) != was) all.push_back({path, name, was, leaf(after, name)});
    for (const auto& [name, is] : after)
      if (!before.contains(name)) all.push_back({path, name, nullptr, is});
  }
  return all;
}

std::vector<LeafChange> extra_changes(const BeforeAndAfter& usual, const BeforeAndAfter& edited,
                                      const std::vector<AllowedSubstitution>& substitutions) {
  const auto moved = substituted(edited.before, substitutions);
  // Where the usual change is only a substitution, it must not overwrite an edit.
  const auto own = differences({substituted(usual.before, substitutions), usual.after});
  auto extra = differences(edited);
  std::erase_if(extra, [&](const LeafChange& change) {
    const auto is_same = [&](const LeafChange& other) {
      return other.path == change.path && other.name == change.name &&
             is_same_value(other.is, change.is) && other.is != leaf_at(usual.before, other);
    };
    return std::ranges::any_of(own, is_same) || change.is == leaf_at(moved, change);
  });
  return extra;
}

std::vector<LeafChange> missing_changes(const BeforeAndAfter& usual, const BeforeAndAfter& edited) {
  std::vector<LeafChange> missing;
  for (const auto& change : differences(usual)) {
    const auto was = leaf_at(edited.before, change), is = leaf_at(edited.after, change);
    if (is_same_value(was, change.was) && is == was)
      missing.push_back({change.path, change.name, was, is});
  }
  return missing;
}

}  // namespace kcluster
