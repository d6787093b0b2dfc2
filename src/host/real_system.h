#pragma once
#include "host/files.h"
#include "host/interrupt.h"
#include "host/lock.h"
#include "host/system.h"

namespace kcluster {

/// This machine. It has units where systemd runs below the root (sd_booted(3)), and a network of
/// its own where the root is the machine's, so that a --rootfs never drives the host's own. A
/// program that only looks is given one minute; run() as long as it needs; an interrupt ends both.
class RealSystem : public System {
 public:
  explicit RealSystem(const Interrupt& interrupt, Path root = "/", LockNote note = {})
      : interrupt_(interrupt), root_(std::move(root)), note_(std::move(note)) {}

  Outcome ask(const std::vector<std::string>& argv) const override;
  Facts facts() const override;
  bool active(const std::string& unit) const override;
  std::optional<std::chrono::system_clock::time_point> running_since(
      const std::string& unit) const override;
  std::optional<std::string> unit_file_state(const std::string& unit) const override;
  std::vector<std::string> journal(const std::string& unit, unsigned lines) const override;
  std::vector<std::string> resolve(const std::string& host) const override;
  std::vector<Mounted> mounts() const override;
  bool port_free(unsigned port, const std::string& address) const override;
  std::vector<std::string> other_holders(const std::string& interface,
                                         const std::string& address) const override;
  std::vector<PodRoute> pod_routes() const override;
  std::vector<Masquerade> masquerades() const override;
  std::optional<Tunnel> tunnel() const override;
  std::vector<std::string> ipsets() const override;

  std::unique_ptr<HeldLock> lock(const std::string& path) override;
  Outcome run(const std::vector<std::string>& argv) override;
  std::unique_ptr<Program> start(const std::vector<std::string>& argv) override;
  void unit(const std::string& name, UnitAction action) override;
  void set_pod_route(const PodRoute& route) override;
  void remove_pod_route(const PodRoute& route) override;
  void set_masquerades(const std::vector<Masquerade>& all) override;
  void set_tunnel(const std::optional<Tunnel>& tunnel) override;
  /// What is not mounted is fine.
  void remove_ipset(const std::string& name) override;
  void unmount(const std::string& path, UnmountFlags flags) override;

 private:
  bool has_units() const;
  bool has_network() const;

  const Interrupt& interrupt_;
  Path root_;
  LockNote note_;
};

}  // namespace kcluster
