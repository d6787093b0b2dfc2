#pragma once
#include <string>
#include <vector>

#include "base/yaml.h"
#include "config/faults.h"
#include "config/machines.h"

namespace kcluster {

/// What the decoders of a Machines document share. Keys are JSON pointers.
class MachinesReader {
 public:
  MachinesReader(const YamlDocument& yaml, MachinesFile& file, Faults& faults)
      : yaml_(yaml), file_(file), faults_(faults) {}

 protected:
  std::string at(const std::string& pointer) const;
  /// A string, or a list of them.
  std::vector<std::string> texts_at(const std::string& pointer) const;
  /// The pointers of a list's items.
  std::vector<std::string> items_of(const std::string& pointer) const;
  std::string beside_file(const std::string& path) const;
  /// The path at that key, relative to the file; "" if there is none.
  std::string local_file(const std::string& pointer) const;

  /// Notes that the value is missing, or an invalid `what`.
  void invalid(const std::string& pointer, const char* what, const std::string& remedy);

  const YamlDocument& yaml_;
  MachinesFile& file_;
  Faults& faults_;
};

/// `registries` and `proxy`.
void decode_downloads(const YamlDocument& yaml, MachinesFile& file, Faults& faults);
/// `files`, `kubelet` and `hooks`, once the machines and kubeadm's documents are known.
void decode_node_files(const YamlDocument& yaml, MachinesFile& file, Faults& faults);
/// `packages`, `sysctls` and `kernelModules`, once kubeadm's documents are known.
void decode_system(const YamlDocument& yaml, MachinesFile& file, Faults& faults);
/// `monitor` and `notify`.
void decode_monitor(const YamlDocument& yaml, MachinesFile& file, Faults& faults);
void decode_users(const YamlDocument& yaml, MachinesFile& file, Faults& faults);
void decode_addons(const YamlDocument& yaml, MachinesFile& file, Faults& faults);

}  // namespace kcluster
