#pragma once
#include <random>
#include <span>
#include <string>

#include "base/json.h"
#include "host/files.h"

/// What people do to a control plane by hand. leaves.h shows whether a command has kept it.
namespace kcluster {

/// The node that the edits expect, as SimulatedCluster has it.
inline constexpr const char* kEditedAddress = "192.168.1.20";

/// An edit that is known from real clusters. The control plane still works after it, and after all
/// of them together. Each can be made once.
struct CommonEdit {
  const char* name;
  void (*make)(Files&);
};
std::span<const CommonEdit> common_edits();

/// A value in kubeadm-config that no node runs with.
struct StaleValue {
  const char *pointer, *json;

  void put_into(Json& cluster_configuration) const;
};
std::span<const StaleValue> stale_settings();

/// KCLUSTER_SEED, which CI takes from the commit.
unsigned chosen_seed();

/// The same seed makes the same edits.
class RandomEditor {
 public:
  explicit RandomEditor(unsigned seed) : random_(seed) {}

  template <class List>
  auto one_of(const List& list) {
    return *std::next(std::begin(list), static_cast<long>(random_() % std::size(list)));
  }
  bool one_in(unsigned times) { return random_() % times == 0; }

  /// Changes or removes any field, without regard to what it means. `path` is for the log.
  void edit_field(const std::string& path, Json& document);
  /// Makes about half of the common edits, then edits so many fields of the four manifests and of
  /// the kubelet's configuration, except the API server's address and port. A command may have to
  /// refuse such a node.
  void edit_node(Files& files, unsigned fields);
  /// Gives a ClusterConfiguration one of the stale settings.
  void make_stale(Json& cluster_configuration);

  std::string log;  ///< one line for each edit

 private:
  std::mt19937 random_;
};

}  // namespace kcluster
