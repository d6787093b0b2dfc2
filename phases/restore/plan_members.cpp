#include "phases/restore/plan_members.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "etcd/responding.h"
#include "host/output_file.h"
#include "node/advance.h"
#include "node/reach.h"
#include "phases/backup/archive.h"

namespace kcluster {
namespace {

using Members = std::vector<EtcdMember>;

std::shared_ptr<Etcd> open_etcd(const Ports& ports) {
  auto access = etcd_access(reach_etcd({}, ports.files), ports.files);
  access.timeout = std::chrono::seconds(10);  // else the members may be old ones
  return ports.etcd(access);
}

/// As the cluster has them now; of one that does not answer as the snapshot has them.
Members listed(const SnapshotReport& snapshot, const Ports& ports) {
  Members all;
  const auto live = attempt([&] { return open_etcd(ports)->members(Etcd::Reading::serializable); });
  if (live)
    for (const auto& member : *live)
      if (!member.learner && !member.name.empty()) all.push_back(member);
  if (live) return all;
  for (const auto& member : snapshot.contents.members)
    if (!member.learner && !member.name.empty())
      all.push_back({member.id, member.name, member.peer_urls, member.client_urls, false});
  return all;
}

Members members_of(const SnapshotReport& snapshot, const Ports& ports) {
  auto all = listed(snapshot, ports);
  std::sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.name < b.name; });
  return all;
}

bool names(const std::vector<std::string>& all, const std::string& name) {
  return std::find(all.begin(), all.end(), name) != all.end();
}

void check_names(const RestorePlanOptions& options, const Members& members) {
  std::vector<std::string> known;
  for (const auto& member : members) known.push_back(member.name);
  auto asked = options.destroyed;
  if (!options.only.empty()) asked.push_back(options.only);
  for (const auto& name : asked)
    if (!names(known, name))
      throw Error(fmt::format("etcd has no member {}; it has {}", name, join(known, ", ")),
                  "use member names as listed by `kcluster etcd members`", Exit::usage);
}

std::string initial_cluster(const RestorePlanOptions& options, const Members& members) {
  std::vector<std::string> made;
  for (const auto& member : members) {
    if (names(options.destroyed, member.name)) continue;
    if (!options.only.empty() && member.name != options.only) continue;
    for (const auto& url : member.peer_urls) made.push_back(member.name + "=" + url);
  }
  if (made.empty())
    throw Error("no member is left to restore", "specify fewer members", Exit::usage);
  return join(made, ",");
}

/// Whose etcd does not answer now, of those that are not given up.
std::vector<std::string> silent(const RestorePlanOptions& options, const Members& members,
                                const Ports& ports) {
  auto asked = members;
  std::erase_if(asked, [&](const auto& each) { return names(options.destroyed, each.name); });
  const auto etcd = attempt([&] { return open_etcd(ports); });
  return etcd ? not_responding(**etcd, asked) : std::vector<std::string>{};  // nobody can be asked
}

/// They may run still, so that only the user can say which are gone.
std::string silent_words(const std::vector<std::string>& nodes, const std::string& file) {
  if (nodes.empty()) return {};
  return fmt::format(
      "\netcd does not respond on: {0}\nThey take part in step 1 and must be running by then. If "
      "one is gone for good, create the\nplan again without it, for example:\n   kcluster etcd "
      "restore plan {1} --destroyed {2}\n",
      join(nodes, ", "), file, nodes.back());
}

/// The order for the user: what is run where, and when the next may begin.
std::string words(const RestorePlanOptions& options, const RestoreSpec& spec,
                  const Members& members, const std::string& path) {
  const auto restored = member_names(spec.members);
  std::vector<std::string> alive;
  for (const auto& member : members)
    if (!names(options.destroyed, member.name)) alive.push_back(member.name);
  std::string text = fmt::format(
      "Copy {} and {} to every node below. Finish each step on all its nodes before the next "
      "one.\n\n1. stop, on {}:\n   kcluster etcd restore stop --plan {}\n   Each prints a "
      "receipt.\n\n",
      path, options.backup.file, join(alive, ", "), path);
  std::string lost;
  for (const auto& name : options.destroyed) lost += " --destroyed " + name;
  text += fmt::format(
      "2. build, on {}:\n   kcluster etcd restore build {} --plan {}{} --receipt …\n   with the "
      "receipts of all other nodes of step 1.\n\n3. start, on {}:\n   kcluster etcd restore start "
      "--plan {}\n   etcd elects a leader once most members have started; each run then checks the "
      "data.\n",
      join(restored, ", "), options.backup.file, path, lost, join(restored, ", "), path);
  for (const auto& name : alive)
    if (!names(restored, name))
      text += fmt::format(
          "\nThen on {}: kcluster reset, and join it again (kcluster "
          "join-command --control-plane)\n",
          name);
  if (options.only.empty() && restored.size() > 1)
    text +=
        fmt::format("\nAlternatively, restore one member and join the others again: --only {}\n",
                    restored.front());
  return text;
}

OutputKind restore_file_output() {
  const auto recognizes = [](const FileBytes& bytes) {
    constexpr std::size_t kLargest = 64 << 10;
    return string_in(parse_json(first_bytes(bytes, kLargest)), "/kind") == "kcluster-etcd-restore";
  };
  return {"a restore file", recognizes, {0600}};
}

}  // namespace

void plan_member_restore(const RestorePlanOptions& options, Runner& runner) {
  auto& ports = runner.ports();
  output_path(options.output, restore_file_output(), ports.files);
  const auto pace = told_advance("verify", ports.tell, runner.stop());
  const BackupFile backup(options.backup, runner, pace);
  const auto seen = examine_for_restore(backup.source(pace), backup.name(), ports.files);
  const auto members = members_of(seen, ports);
  check_names(options, members);
  const auto now = ports.clock.now();
  const RestoreSpec spec{time_stamp(now), seen.sha256, initial_cluster(options, members),
                         fresh_cluster_token(), bump_of(options.bump, seen, now)};
  const auto path = absolute(options.output);
  const auto unanswered = silent(options, members, ports);
  write_output(path, restore_file_output(), to_json(spec).dump(2) + "\n", ports.files);
  ports.report.results.push_back(
      {"restorePlan",
       {{"plan", path}, {"spec", to_json(spec)}, {"notResponding", unanswered}},
       words(options, spec, members, path) + silent_words(unanswered, options.backup.file)});
}

}  // namespace kcluster
