#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "host/clock.h"
#include "phases/backup/archived_node.h"
#include "plan/pods/etcd.h"

/// How a new machine replaces the archived control plane: it gets the archived files, changed only
/// where the machine forces it. Planning reads the machine, and changes only a copy in memory.
namespace kcluster {

struct NewMachine {
  std::string name, address;
  std::vector<std::string> addresses = {};  ///< all that it has; empty: not known
  std::optional<unsigned> port = {};        ///< of the API server; nullopt: the archived one
  std::string endpoint = {};                ///< HOST[:PORT]; "": the archived one
  /// The control planes that are restored together, this one among them; empty: it is alone.
  std::vector<InitialMember> members = {};
  bool is_copy = false;  ///< of a rehearsal, so the original is still running

  // What is empty here is not known, and stays as it was archived.
  std::string hostname = {}, default_address = {}, cri_socket = {};
  std::optional<bool> has_systemd_resolved = {};
  std::vector<Arg> kubelet_args = {};  ///< from the user's InitConfiguration
  Json stored_kubelet = {};            ///< the cluster's KubeletConfiguration

  /// Whether the Machines file has put that file on the machine; it then outweighs the archive.
  std::function<bool(const Path&)> is_managed = [](const Path&) { return false; };
  bool has_managed_registries = false;  ///< the Machines file configures its registries
  bool has_begun = false;  ///< an interrupted run may have left files, which are overwritten
};

struct RestoredFile {
  /// In the order in which they are written.
  enum class Group { machine, node, static_pods };

  Path path;
  Stat::Kind kind = Stat::Kind::file;
  std::shared_ptr<const Secret> content;  ///< of a link: its target
  FileAttributes attributes;
  Group group = Group::node;
  bool keeps_copy = false;  ///< it replaces a file of the machine, which goes to kReplacedFiles
};

inline constexpr const char* kReplacedFiles = "/etc/kcluster/before-restore";

struct Replacement {
  std::vector<RestoredFile> files;
  /// The machine once it has them. It must not outlive the machine's files.
  std::shared_ptr<const Files> result;
  /// The archived kubelet's command line, with the changes; empty: it is not known.
  std::vector<std::string> kubelet_command;
  /// The commands that make the system trust the restored CAs.
  std::vector<std::string> trust_updates;
  /// The runtime's unit, if it must restart to read the restored files; else "".
  std::string restarted_runtime;
  /// Whether the archive has the keys to sign for another name and address.
  bool can_move = true;

  std::vector<std::string> changes;  ///< a sentence for each difference from the archive
  std::vector<std::string> gaps;     ///< a sentence for each thing that does not come back
  std::set<Path> explained;  ///< the files that those sentences say will differ, links followed
};

/// Throws Error if the archive cannot bring a control plane up on that machine.
Replacement plan_replacement(const ArchivedNode& archived, const NewMachine& machine,
                             const Files& machine_files, Time now);

bool is_read_at_runtime_start(const RestoredFile& file);

void write_restored(const std::vector<RestoredFile>& all, RestoredFile::Group group, Files& files);

/// The socket of the runtime that the kubelet of these files used.
std::string archived_socket(const ArchivedNode& archived);

/// The peer URL of the archived etcd member, once it is at that address.
std::string peer_url_at(const ArchivedNode& archived, const std::string& address);

/// Of those that are restored together, the address of the one that takes the archived node's
/// place where the cluster names a single machine. It has that node's name, or else is the first.
std::string successor_address(const ArchivedNode& archived, const NewMachine& machine);

/// Points the administrators' kubeconfigs, and all that do not use this node's own API server, to
/// that URL. Returns whether any has changed.
bool point_kubeconfigs_to(const std::string& url, const std::string& local_url, Files& files);

}  // namespace kcluster
