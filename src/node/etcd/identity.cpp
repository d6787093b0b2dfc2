#include "node/etcd/identity.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "etcd/refusal.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "manifest/static_pod.h"
#include "plan/pods/mounts.h"

namespace kcluster {
namespace {

constexpr const char* kPrefix = "/registry";
constexpr Millis kSettled = std::chrono::minutes(1);

Json pod_of(const std::string& manifest) {
  const auto pod = attempt([&] { return first_mapping(manifest, "manifest").value_or(Json()); });
  return pod ? *pod : Json();
}

std::string key_prefix(const Files& files) {
  const auto pod = pod_of(files.read(manifest_path("kube-apiserver")).value_or(""));
  const auto command = pod_command(pod, "kube-apiserver").value_or(std::vector<std::string>{});
  return flag_value(command, "etcd-prefix").value_or(kPrefix);
}

/// The first one that answers, and its endpoint.
std::pair<std::string, EtcdStatus> any_status(const Etcd& etcd) {
  const auto endpoints = etcd.endpoints();
  for (const auto& endpoint : endpoints)
    if (const auto status = attempt([&] { return etcd.status(endpoint); }))
      return {endpoint, *status};
  if (endpoints.empty()) throw Error("no etcd endpoint is known");
  return {endpoints.front(), etcd.status(endpoints.front())};
}

/// Of those that no leader is needed for.
EtcdIdentity look_at_ids(const EtcdStatus& status, const Files& files) {
  EtcdIdentity now;
  now.folder = etcd_data_folder(files.read(manifest_path("etcd")).value_or(""));
  now.cluster_id = status.cluster_id;
  now.member_id = now.folder.empty() ? 0 : status.member_id;
  return now;
}

std::int64_t number_in(const Json& root, const char* pointer) {
  const auto& value = value_in(root, pointer);
  return value.is_number_integer() ? value.get<std::int64_t>() : 0;
}

std::optional<EtcdIdentity> read_note(const Path& note, const Files& files) {
  const auto text = files.read(note);
  if (!text) return std::nullopt;
  const auto root = parse_json(*text);
  const auto cluster = parse_member_id(string_in(root, "/clusterID"));
  if (!cluster)
    throw Error(note.string() + " is not a valid record of etcd's identity",
                "check that the API server shows your objects, then run: rm " + note.string());
  return EtcdIdentity{*cluster, parse_member_id(string_in(root, "/memberID")).value_or(0),
                      number_in(root, "/revision"), number_in(root, "/keys"),
                      string_in(root, "/dataDirectory")};
}

void write_note(const EtcdIdentity& found, const Path& note, Files& files) {
  const Json root{{"clusterID", member_id_text(found.cluster_id)},
                  {"memberID", member_id_text(found.member_id)},
                  {"revision", found.revision},
                  {"keys", found.keys},
                  {"dataDirectory", found.folder}};
  if (!files.look(note.parent_path())) files.make_dir(note.parent_path(), 0700);
  files.write(note, root.dump(2) + "\n", {0600});
}

std::string id_fault(const EtcdIdentity& before, const EtcdIdentity& now) {
  if (before.cluster_id != now.cluster_id)
    return fmt::format("its cluster ID is {}, it was {}", member_id_text(now.cluster_id),
                       member_id_text(before.cluster_id));
  if (before.member_id && now.member_id && before.member_id != now.member_id)
    return fmt::format("its member ID is {}, it was {}", member_id_text(now.member_id),
                       member_id_text(before.member_id));
  return {};
}

Error another_etcd(const std::string& fault, const EtcdIdentity& before, const EtcdIdentity& now,
                   const Path& note) {
  std::string place;
  if (!now.folder.empty()) place = "; its data directory is " + now.folder;
  if (before.folder != now.folder && !before.folder.empty()) place += ", it was " + before.folder;
  return Error("etcd started with different data: " + fault + place,
               "point --data-dir and the volumes in " + manifest_path("etcd") +
                   " to the right directory and check that its disk is mounted, then run the same "
                   "command again; if the current data is correct, first: rm " +
                   note.string());
}

}  // namespace

void forget_etcd_identity(Files& files) {
  for (const auto& note :
       {etcd_notes::upgrade, etcd_notes::change, etcd_notes::encryption, etcd_notes::restarts})
    files.remove(note);
}

std::string etcd_data_folder(const std::string& manifest) {
  return etcd_folder_of_flag(flag_names::data_dir, manifest);
}

std::string etcd_folder_of_flag(const std::string& flag, const std::string& manifest) {
  const auto pod = pod_of(manifest);
  const auto command = pod_command(pod, "etcd");
  const auto inside = command ? flag_value(*command, flag) : std::nullopt;
  if (!inside) return {};
  const auto host = host_path(pod, "etcd", *inside);
  return host.empty() ? *inside : host;
}

EtcdIdentity look_at_etcd_identity(const Etcd& etcd, const Files& files) {
  const auto [endpoint, status] = any_status(etcd);
  auto found = look_at_ids(status, files);
  const auto prefix = key_prefix(files);
  found.revision = etcd.revision(endpoint);
  found.keys = etcd.count(prefix + "/") - etcd.count(prefix + "/events/");
  return found;
}

std::string identity_fault(const EtcdIdentity& before, const EtcdIdentity& now) {
  if (auto fault = id_fault(before, now); !fault.empty()) return fault;
  if (now.revision < before.revision)
    return fmt::format("its revision is {}, it was {}", now.revision, before.revision);
  // who deletes a large namespace meanwhile takes less than half of all with it
  if (now.keys < before.keys / 2)
    return fmt::format("it has {} keys of the API server, it had {}", now.keys, before.keys);
  return {};
}

void note_etcd_identity(const Path& note, const Etcd& etcd, Files& files) {
  if (!read_note(note, files)) renew_etcd_identity(note, etcd, files);
}

void renew_etcd_identity(const Path& note, const Etcd& etcd, Files& files) {
  write_note(look_at_etcd_identity(etcd, files), note, files);
}

bool is_another_etcd(const Path& note, const Etcd& etcd, const Files& files) {
  const auto before = read_note(note, files);
  return before && !id_fault(*before, look_at_ids(any_status(etcd).second, files)).empty();
}

void prove_etcd_identity(const Path& note, const Etcd& etcd, const Files& files) {
  const auto before = read_note(note, files);
  if (!before) return;
  // the IDs first: an etcd of another cluster may never get a leader
  auto now = look_at_ids(any_status(etcd).second, files);
  auto fault = id_fault(*before, now);
  if (fault.empty()) fault = identity_fault(*before, now = look_at_etcd_identity(etcd, files));
  if (!fault.empty()) throw another_etcd(fault, *before, now, note);
}

void await_etcd_identity(const Path& note, const Etcd& etcd, const Files& files,
                         const Clock& clock) {
  clock.await("etcd to show its data", kSettled,
              [&] { return not_yet([&] { prove_etcd_identity(note, etcd, files); }); });
}

void begin_restarts(const ReopenEtcd& open, Files& files) {
  attempt([&] { note_etcd_identity(etcd_notes::restarts, *open(), files); });
}

void end_restarts(const ReopenEtcd& open, Files& files, const Clock& clock) {
  if (!files.look(etcd_notes::restarts)) return;
  await_etcd_identity(etcd_notes::restarts, *open(), files, clock);
  files.remove(etcd_notes::restarts);
}

}  // namespace kcluster
