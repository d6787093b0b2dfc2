#pragma once
#include <algorithm>
#include <cstdint>
#include <stdexcept>
#include <string_view>

#include "archive/sealed_file.h"
#include "base/error.h"
#include "base/text.h"
#include "config/machines.h"
#include "config/user_phase.h"
#include "diagnosis/mask.h"
#include "etcd/memory_etcd.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_stream.h"
#include "host/memory_system.h"
#include "host/netlink.h"
#include "machines/executor/members.h"
#include "manifest/containerd_toml.h"
#include "manifest/static_pod.h"
#include "node/user_phases/named_programs.h"
#include "phases/backup/backup_histories.h"
#include "phases/overview/fleet.h"
#include "phases/setup/containerd_config.h"
#include "phases/upgrade/etcd_log.h"
#include "pki/age.h"
#include "pki/age_keys.h"
#include "plan/machines/old_nodes.h"
#include "plan/machines/recovery.h"
#include "plan/versions/corefile.h"
#include "plan/versions/corefile_migration.h"
#include "report/printable.h"
#include "s3/xml.h"
#include "snapshot/stored_object.h"

/// Fuzz targets for parsers that need little set-up. Each takes any bytes, and returns or throws
/// Error. Its corpus has its name.
namespace kcluster::fuzz {

inline void expect(bool holds, const char* what) {
  if (!holds) throw std::logic_error(what);
}

inline void age_files(const std::string& text) {
  auto identities = age::parse_identities(Secret(text));
  if (!text.starts_with(age::magic)) return void(public_key_source(text, "fuzz"));
  identities.emplace_back(std::string(32, 'k'));
  const auto header = age::header_in(text);
  age::find_file_key(header, identities);
  age::payload_key(header, Secret(std::string(16, 'f')));
}

inline void machines_file(const std::string& text) { load_machines(text, "fuzz"); }

inline void phase_declarations(const std::string& text) {
  named_paths({"sh", "-c", text});
  for (const auto& phase : load_user_phases(text, "fuzz")) named_paths(phase.run);
}

/// Before a NUL: etcd's manifest. After it: the start of its log.
inline void etcd_log(const std::string& text) {
  struct Silent : MemoryEtcd {
    std::vector<EtcdAlarm> alarms() const override { throw Silence("fuzz"); }
  };
  const auto end = std::min(text.find('\0'), text.size());
  MemoryFiles files;
  files.write(manifest_path("etcd"), text.substr(0, end), {0600});
  files.write("/var/lib/etcd/member/wal/0.wal", text.substr(end), {0600});
  snapshot_old_etcd_log(files, Silent(), {});
}

inline void stored_objects(const std::string& text) {
  stored_uid(text);
  stored_config_map_data(text, "a");
  stored_pod_address(text);
  const auto node = stored_node(text);
  inherited_marks(inheritance_of(node));
  annotated_marks(node);
}

inline void bucket_listing(const std::string& text) {
  parse_xml(text);
  std::vector<StoredBackup> backups;
  for (const auto& name : split(text, '\n'))
    if (const auto backup =
            name.find('_') == name.npos ? parse_backup_name(name) : parse_marker_name(name))
      backups.push_back(*backup);
  const BackupHistories histories(backups);
  for (const auto& each : backups) {
    histories.surplus(each, {1, Seconds(1)});
    histories.conflict_with(each);
  }
  S3Location::parse(text);
}

/// The part in C++. A shell function sets config_path; here it returns the file as it was.
inline void containerd_toml(const std::string& text) {
  MemoryFiles files;
  MemorySystem system{Machine()};
  const MemoryClock clock;
  files.write(kContainerdConfig, text, {0644});
  system.machine.programs["bash"] = {0, text};
  const auto login = std::make_shared<const Secret>("ana:secret");
  names_hosts_directory(text);
  plan_containerd_config({kRegistriesSet, {{"/hosts.toml", login}}, "", {{"example.com", login}}},
                         {files, system, clock});
}

inline void corefile(const std::string& text) {
  migrate_corefile(text, {"v1.7.0", ""}, {"v1.13.1", ""});
  corefile_text(parse_corefile(text));
}

/// Every request gets the same response.
class RepeatingAgent : public Connection {
 public:
  explicit RepeatingAgent(Json response) : response_(std::move(response)) {}

  Json exchange(const Json&, std::string&, const Events& events) override {
    if (response_.contains("event")) events(response_);
    return response_;
  }

 private:
  Json response_;
};

inline void agent_responses(const std::string& text) {
  auto response = parse_json(text);
  if (!response.is_object()) return;
  if (response.contains("printed"))  // so that the fuzzer need not escape it
    response["result"] = Ending{0, response["printed"].dump()};
  MachinesFile file;
  file.machines = {{"c", "192.0.2.1", true}};
  const auto open = [&](const SshTarget&, const auto&) {
    return std::make_unique<RepeatingAgent>(response);
  };
  Fleet fleet(file, open, [](const std::string&, const Json&) {});
  open_recovery_fault(file, gather_facts(file, fleet));
  fleet.retry();
  history_overview(file, fleet);
  fleet.retry();
  expiration_overview(30, file, fleet);
}

inline void netlink_attributes_in(std::string_view bytes, int depth) {
  for (const auto& [type, value] : netlink_attributes(bytes)) {
    netlink_ip(value);
    netlink_value<std::uint64_t>(value);
    if (depth > 0) netlink_attributes_in(value, depth - 1);
  }
}

inline void netlink(const std::string& text) { netlink_attributes_in(text, 4); }

inline void masking(const std::string& text) {
  const std::string secret = "planted\1";  // with a byte that the fuzzer's text lacks
  auto clean = printable(text);
  expect(printable(clean) == clean && clean.find('\33') == clean.npos,
         "a control character is left");
  mask_file(text, "fuzz");
  clean += "\npassword = \"two " + secret + "\"\n";
  expect(mask_text(clean).find(secret) == clean.npos, "a password is not masked");
}

struct Target {
  std::string_view name;
  void (*read)(const std::string&);

  void run(const std::uint8_t* data, std::size_t size) const {
    try {
      read({data, data + size});
    } catch (const Error&) {
      return;  // a refusal is a right answer
    }
  }
};

inline constexpr Target kTargets[] = {
    {"age", age_files},        {"machines", machines_file}, {"phases", phase_declarations},
    {"wal", etcd_log},         {"objects", stored_objects}, {"bucket", bucket_listing},
    {"toml", containerd_toml}, {"corefile", corefile},      {"agent", agent_responses},
    {"netlink", netlink},      {"masking", masking}};

}  // namespace kcluster::fuzz
