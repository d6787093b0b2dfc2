#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "host/files.h"

/// What the phases of a restore leave for each other, below paths::etcd_restore; nothing secret.
namespace kcluster {

/// Of the data that were built.
struct BuiltNote {
  std::int64_t revision = 0;
  std::uint32_t hash_kv = 0;                     ///< what a member has to answer at that revision
  std::vector<std::string> members;              ///< of the cluster whose snapshot it is
  std::map<std::string, std::uint64_t> objects;  ///< of each kind: "/registry/pods/" -> 12
  std::set<std::string> forms = {};              ///< how they are encrypted (StoredData)
  std::map<std::string, std::string> pod_addresses = {};  ///< by the pods' UIDs
};
std::optional<BuiltNote> read_built(const std::string& id, const Files& files);
void write_built(const std::string& id, const BuiltNote& note, Files& files);
void forget_built(Files& files);

/// Of the cluster before it was stopped, by name.
struct BeforeNote {
  std::vector<std::string> nodes, tokens, bindings;
};
std::optional<BeforeNote> read_before(const std::string& id, const Files& files);
void write_before(const std::string& id, const BeforeNote& note, Files& files);

/// What a restore onto a new machine began with, and how far it has got.
struct NewMachineNote {
  static constexpr unsigned kAllGroups = 3;

  std::string name, address;
  std::optional<unsigned> port;
  std::string cri_socket, endpoint;  ///< the endpoint as the user gave it; "": the archived one
  unsigned groups_placed = 0;        ///< of RestoredFile::Group, in their order

  bool has_placed_all() const { return groups_placed >= kAllGroups; }
};
std::optional<NewMachineNote> read_new_machine(const std::string& id, const Files& files);
void write_new_machine(const std::string& id, const NewMachineNote& note, Files& files);

/// All that was noted, and that a restore was begun. One that was finished before it is the last
/// one again, so that --undo can still take it back.
void forget_restore(Files& files);

}  // namespace kcluster
