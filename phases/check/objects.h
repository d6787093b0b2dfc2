#pragma once
#include <map>
#include <string>

#include "kube/client.h"

namespace kcluster {

/// What one run of `kcluster check` creates in kube-system: two pause pods on each node, and a
/// Service that leads from one to the other. An idle Job owns them, and when its deadline passes
/// the cluster deletes them all, so a killed run leaves nothing behind.
class CheckObjects {
 public:
  enum class Role { client, server };

  /// `run` is random, and a DNS label.
  explicit CheckObjects(const std::string& run) : name_("kcluster-check-" + run) {}

  /// The others can be created even if this is refused; they then have no owner.
  void create_owner(const std::string& image, Seconds deadline, Client& api);
  /// Returns its address. Throws Refusal.
  std::string create_service(Client& api) const;
  /// Throws Refusal.
  void create_pod(Role role, std::size_t index, const std::string& node, const std::string& image,
                  Client& api) const;
  /// It denies the pods all traffic. Throws Refusal.
  void create_policy(Client& api) const;
  void remove_policy(Client& api) const;
  Json pod_labels(Role role) const;
  std::string pod_name(Role role, std::size_t index) const;
  /// By name.
  std::map<std::string, Json> pods(const Client& api) const;

  void remove(Client& api) const;

 private:
  Json metadata(const std::string& name) const;
  std::string pods_path() const;
  std::string job_path() const;

  std::string name_, owner_uid_;
  Seconds deadline_{0};
};

/// The pause image that this Node already has, else `configured`.
std::string pause_image_of(const Json& node, const std::string& configured);

}  // namespace kcluster
