#include "phases/reconfigure/draft.h"

#include <algorithm>
#include <span>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "manifest/static_pod.h"
#include "node/certs/authority.h"
#include "node/rest.h"
#include "pki/certificate.h"
#include "plan/pods/mounts.h"

namespace kcluster {
namespace {

using Words = std::vector<std::string>;

/// A configuration file may name further files.
std::string configuration_text(const std::string& path, const Files& files) {
  constexpr std::uint64_t kLargest = 1U << 20;
  const auto stat = files.look(path);
  const bool readable = stat && stat->kind == Stat::Kind::file && stat->size <= kLargest;
  return readable ? files.read(path).value_or("") : "";
}

/// The API server does not say whether it accepts an authorization file that means the same as the
/// last one. Only a restart shows that it would still start with it.
bool is_taken_without_restart(const NamedFile& named, const FileEdit& edit) {
  const auto parsed = [&](const FileState& state) {
    return attempt([&] { return one_mapping(state.content->reveal(), edit.path); }).value;
  };
  return named.reread &&
         (named.flag != "authorization-config" || parsed(edit.before) != parsed(edit.after));
}

Sans sans_of(const std::vector<std::string>& list) {
  Sans sans;
  for (const auto& name : list) (parse_ip(name) ? sans.ips : sans.dns).push_back(name);
  return tidy(sans);
}

}  // namespace

FileState file_state(const Files& files, const std::string& path) {
  const auto stat = files.look(path);
  if (!stat || stat->kind == Stat::Kind::folder) return {};
  if (stat->kind == Stat::Kind::link)
    return {FileState::Kind::link, std::make_shared<const Secret>(files.resolved(path).string())};
  return {FileState::Kind::file, std::make_shared<const Secret>(files.read(path).value_or("")),
          stat->mode, stat->uid, stat->gid};
}

void write_edits(const std::vector<FileEdit>& edits, Files& files) {
  for (const auto& [path, before, after] : edits) {
    if (after.kind == FileState::Kind::absent)
      files.remove(path);
    else if (after.kind == FileState::Kind::link)
      files.link(after.content->reveal(), path);
    else
      files.write(path, after.content->reveal(), {after.mode, Secrecy::secret});
    if (after.kind == FileState::Kind::file && before.uid + before.gid + after.uid + after.gid > 0)
      files.own(path, after.uid, after.gid);
  }
}

std::vector<NamedFile> named_files(const std::string& component, const Files& files) {
  const auto pod = read_pod(files, component);
  std::vector<NamedFile> named;
  for (const auto& flag : flags_of(pod_command(pod, component).value_or(Words()))) {
    if (!flag.value.starts_with('/') || flag.name.ends_with("log-path")) continue;
    const auto on_host = host_path(pod, component, flag.value);
    // A file that is mounted alone does not show its replacement.
    const bool in_directory = !host_path(pod, component, Path(flag.value).parent_path()).empty();
    named.push_back({flag.name, on_host.empty() ? flag.value : on_host,
                     flag.name == "tls-cert-file" || (in_directory && is_reread_flag(flag.name)),
                     !on_host.empty()});
  }
  return named;
}

bool reads_changed_file(const std::string& component, const std::vector<FileEdit>& edits,
                        const Files& files) {
  for (const auto& named : named_files(component, files)) {
    const auto text = configuration_text(named.path, files);
    for (const auto& edit : edits)
      if (edit.before != edit.after &&
          (edit.path == named.path ? !is_taken_without_restart(named, edit)
                                   : text.find(edit.path) != std::string::npos))
        return true;
  }
  return false;
}

void take_draft(const MemoryFiles& draft, const Files& node, NodeChange& change) {
  for (const auto& touched : draft.changes()) {
    FileEdit edit{touched.path, file_state(node, touched.path), file_state(draft, touched.path)};
    if (edit.before != edit.after && !change.writes(edit.path))
      change.files.push_back(std::move(edit));
  }
  for (const std::string component : kControlPlanePods) {
    const auto pod = read_pod(draft, component);
    if (pod.is_null()) continue;
    if (change.writes(manifest_path(component)) ||
        reads_changed_file(component, change.files, draft))
      change.restarts.pods.push_back(component);
    const auto image = pod_image(pod, component);
    if (image != pod_image(read_pod(node, component), component)) change.images.push_back(image);
  }
  if (draft.look(manifest_path("kube-apiserver"))) restart_server_with_etcd(change.restarts.pods);
}

std::vector<std::string> san_list(const Sans& sans) {
  auto list = sans.dns;
  list.insert(list.end(), sans.ips.begin(), sans.ips.end());
  return list;
}

void change_sans(const SignedFiles& pair, const std::vector<std::string>& added,
                 const std::vector<std::string>& removed, Files& files, Time now) {
  const auto chain = read_certificates(files, pair.certificate);
  if (!chain)
    throw Error(pair.certificate + " does not exist", "create it: kcluster init phase certs all");
  const auto& old = chain->front();
  auto list = san_list(old.sans());
  const auto dropped =
      std::erase_if(list, [&](const auto& name) { return std::ranges::count(removed, name) > 0; });
  const auto missing = missing_sans(sans_of(list), sans_of(added));
  if (dropped == 0 && missing.empty()) return;
  list.insert(list.end(), missing.begin(), missing.end());

  const auto ca_key = Path(pair.ca_certificate).replace_extension(".key").string();
  const auto ca = read_authority(files, pair.ca_certificate, ca_key, now);
  if (!ca || !ca->key)
    throw Error("without " + ca_key + " no certificate can be signed here",
                "have the CA sign " + pair.certificate + " with the names " + join(list, ", ") +
                    ", then run the same command again");
  const auto key = read_key(files, pair.key);
  if (!key) throw Error(pair.key + " is missing", "restore it");
  const CertificateSpec spec{old.subject(), sans_of(list), old.usages(), old.not_before(),
                             old.not_after()};
  auto pem = Certificate::leaf(spec, *key, ca->certificates.front(), *ca->key).pem();
  for (const auto& intermediate : std::span(*chain).subspan(1)) pem += intermediate.pem();
  files.write(pair.certificate, pem, {files.look(files.resolved(pair.certificate))->mode});
}

}  // namespace kcluster
