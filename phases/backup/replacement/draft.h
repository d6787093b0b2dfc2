#pragma once
#include <string>
#include <vector>

#include "phases/backup/replacement/plan.h"

/// The stages of plan_replacement(), in their order.
namespace kcluster::replacement {

/// What identified the archived node, and what takes its place.
struct Substitution {
  std::vector<std::string> old_addresses;  ///< those that the machine does not have
  std::string address, old_name, name;

  std::string addresses_in(std::string text) const;
  /// Also the name, but only as the host of a URL: a node may be called "etcd" or "master".
  std::string in_manifest(const std::string& text) const;
  bool renames() const { return old_name != name; }
};

/// A copy of the archived files, on its way to the new machine.
struct Draft {
  const ArchivedNode& archived;
  const NewMachine& machine;
  const Files& machine_files;
  Time now;
  MemoryFiles& files;
  Replacement& plan;
  Config before = {};                  ///< as it ran
  BackupSeen seen = {};                ///< of the archived files
  Substitution own = {};               ///< to this machine
  std::string new_endpoint_host = {};  ///< "": the endpoint stays

  /// `differing`: the archived files that the machine will not have as they are, for that reason.
  void change(std::string what, const std::vector<Path>& differing = {});
  void gap(std::string what, const std::vector<Path>& differing = {});
  /// For a file whose difference one sentence explains together with that of others.
  void explain(const Path& differing) {
    plan.explained.insert(archived.files()->resolved(differing));
  }
  bool is_successor() const { return successor_address(archived, machine) == machine.address; }
  /// The files in that role, by their real paths, unless they have left the draft.
  std::vector<Path> paths_of(FileRole role) const;
  /// As edit_file(), but it follows links and keeps the owner. Returns whether the file changed.
  bool edit(const Path& path, const std::function<std::string(const std::string&)>& change);
};

/// Leaves out the static pods that must not start on this machine.
void choose_static_pods(Draft& draft);
/// Puts the machine's name and address, the API's port and the endpoint into all files.
void substitute_identity(Draft& draft);
void adapt_kubelet(Draft& draft);
/// Generates what a control plane needs and the archive lacks.
void add_missing_files(Draft& draft);
void reissue_certificates(Draft& draft);
/// Decides for each file of the draft whether and where the machine gets it.
void place_on_machine(Draft& draft);
/// Puts into the plan what the machine gets outside the places of Kubernetes and its runtime.
void name_unusual_paths(Draft& draft);
/// Adds a gap for each hostPath that the kubelet could not mount on the restored machine.
void name_unmountable_volumes(Draft& draft);

}  // namespace kcluster::replacement
