#pragma once
#include <concepts>
#include <span>
#include <string_view>

#include "ports/ports.h"

namespace kcluster {

/// What a row does. A function that serves several rows takes the row's name as third parameter.
template <class Plan>
class PhaseWork {
 public:
  using Plain = void (*)(const Plan&, Ports&);
  using Named = void (*)(const Plan&, Ports&, std::string_view name);

  constexpr PhaseWork(std::convertible_to<Plain> auto plain) : plain_(plain) {}
  constexpr PhaseWork(Named named) : named_(named) {}

  explicit operator bool() const { return plain_ || named_; }
  void operator()(const Plan& plan, Ports& ports, std::string_view name) const {
    plain_ ? plain_(plan, ports) : named_(plan, ports, name);
  }

 private:
  Plain plain_ = nullptr;
  Named named_ = nullptr;
};

/// A row of a workflow's visible table: a leaf with work to do, or a group of rows in order.
/// `phase` commands, --skip-phases, help, progress and tests all come from the table.
template <class Plan>
struct Phase {
  std::string_view name, summary;              ///< "certs", "generate the CAs and certificates"
  PhaseWork<Plan> run = nullptr;               ///< a leaf …
  std::span<const Phase> rows = {};            ///< … or a group, two levels at the most
  /// Starts what the due rows will need, such as their keys, and returns at once. It is called
  /// before the table's first phase, so it must change nothing.
  void (*ahead)(const Plan&, Ports&, std::span<const std::string_view> due) = nullptr;
  bool (*wanted)(const Plan&) = [](const Plan&) { return true; };
  bool hidden = false;  ///< not listed by --help, as in kubeadm

  /// It changes nothing that a rollback would undo, so it is not journaled. It may pull images.
  bool read_only = false;
  /// It stops etcd or the API server, or waits for them to come back. The runner holds the cluster
  /// lock across consecutive phases of this kind.
  bool (*needs_cluster_lock)(const Plan&) = [](const Plan&) { return false; };
  /// It needs the real effects of earlier phases, so a dry run leaves it out.
  bool skip_in_dry_run = false;

  /// Earlier phases or groups, separated by spaces. It starts as soon as those of them that are due
  /// have ended, but is reported in its turn. Without any, it needs all earlier phases.
  std::string_view needs = {};
  /// Once its needs are met, it runs on a thread of its own until its turn. It must write no file.
  bool background = false;
};

/// For the conditions of a phase that do not depend on its plan.
inline constexpr auto kAlways = [](const auto&) { return true; };

}  // namespace kcluster
