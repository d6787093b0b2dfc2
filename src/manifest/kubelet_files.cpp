#include "manifest/kubelet_files.h"

#include <algorithm>
#include <cstdio>

#include "base/error.h"
#include "base/text.h"
#include "base/yaml.h"
#include "kubernetes/paths.h"
#include "manifest/merge_kubelet.h"

namespace kcluster {
namespace {

// As Go's %q, which systemd's EnvironmentFile= reads back.
std::string in_quotes(std::string_view text) {
  std::string out = "\"";
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    char hex[5] = "";
    if (c == '"' || c == '\\') out += '\\';
    if (c == '\n')
      out += "\\n";
    else if (c == '\t')
      out += "\\t";
    else if (byte < 0x20 || byte == 0x7f) {
      std::snprintf(hex, sizeof hex, "\\x%02x", static_cast<unsigned>(byte));
      out += hex;
    } else
      out += c;
  }
  return out + "\"";
}

Error no_kubeconfig(const std::string& what) {
  return Error(std::string(paths::kubelet_conf) + " " + what,
               "remove it and run `kcluster init phase kubeconfig kubelet`");
}

Json* named(Json& list, const std::string& name) {
  if (!list.is_array()) return nullptr;
  const auto found = std::find_if(list.begin(), list.end(), [&](const Json& entry) {
    return entry.is_object() && entry.value("name", Json()) == name;
  });
  return found == list.end() ? nullptr : &*found;
}

// The text at a pointer; "" where there is none.
std::string text_at(const Json& root, const char* pointer) {
  const Json::json_pointer place(pointer);
  return root.contains(place) && root[place].is_string() ? root[place].get<std::string>() : "";
}

Json& current_user(Json& root) {
  const std::string current = text_at(root, "/current-context");
  if (current.empty()) throw no_kubeconfig("has no current context");
  const Json* context = named(root["contexts"], current);
  const std::string user = context ? text_at(*context, "/context/user") : "";
  Json* entry = named(root["users"], user);
  if (user.empty() || !entry) throw no_kubeconfig("lacks the user of its current context");
  return (*entry)["user"];
}

}  // namespace

KubeletFiles kubelet_files(const KubeletPlan& plan) {
  const auto instance =
      plan.socket_is_local ? "containerRuntimeEndpoint: " + in_quotes(plan.cri_socket) + "\n" : "";
  return {write_yaml(merge_kubelet(plan).config), instance,
          "KUBELET_KUBEADM_ARGS=" + in_quotes(join(plan.flags, " ")) + "\n"};
}

std::string upgraded_kubelet_flags(std::string text, const KubeletPlan& plan) {
  const auto remove = [&](const std::string& flag) {
    const auto start = text.find("--" + flag + "=");
    if (start == std::string::npos) return;
    const auto end = std::min(text.find_first_of(" \"'\n", start), text.size());
    if (start > 0 && text[start - 1] == ' ')
      text.erase(start - 1, end - start + 1);
    else
      text.erase(start, end - start + (text[end] == ' ' ? 1 : 0));
  };
  if (!plan.has_pause_flag) remove("pod-infra-container-image");
  if (plan.socket_is_local) remove("container-runtime-endpoint");
  return text;
}

std::vector<std::string> parse_kubelet_flags(const std::string& text) {
  const auto from = text.find('"'), to = text.rfind('"');
  if (from == std::string::npos || to <= from) return {};
  auto flags = split(std::string_view(text).substr(from + 1, to - from - 1), ' ');
  std::erase(flags, "");
  return flags;
}

std::string with_rotated_certificate(const std::string& kubeconfig, const std::string& pem_path) {
  auto documents = read_yaml(kubeconfig, paths::kubelet_conf);
  if (documents.size() != 1) throw no_kubeconfig("is not a kubeconfig");
  Json& user = current_user(documents.front().root);
  if (!user.is_object()) user = Json::object();
  for (const char* inlined : {"client-certificate-data", "client-key-data"}) user.erase(inlined);
  user["client-certificate"] = user["client-key"] = pem_path;
  return write_yaml(documents.front().root);
}

}  // namespace kcluster
