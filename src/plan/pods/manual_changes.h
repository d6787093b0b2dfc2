#pragma once
#include <optional>
#include <span>
#include <string>
#include <string_view>

/// What people changed in the manifests of static pods, and what a command may do about it.
namespace kcluster {

/// What happens to a difference between a manifest on the node and the one that kcluster generates.
enum class ChangeRule {
  data,      ///< where data are and whether they can be read: no command changes it
  identity,  ///< who this member of etcd is: no upgrade changes it; a join sets it
  stays,     ///< unless the user asks for the configuration: --reset-manual-changes
  moves,     ///< an image: its repository stays as above, its tag is always the target's
  removed,   ///< the target version no longer has it, so it goes
  made,      ///< init or join made it so: an upgrade keeps it and says nothing
};

/// One difference. Values are as they stand in the manifest: whoever shows them masks them
/// (report/manual_changes.h).
struct ManualChange {
  enum class Kind { flag, volume, environment, image, resource, other };
  std::string component;  ///< "kube-apiserver"
  Kind kind = Kind::other;
  std::string name;                       ///< "audit-log-maxage", "etcd-data", "requests.cpu"
  std::optional<std::string> configured;  ///< nullopt: not set
  std::optional<std::string> here;        ///< on the node
  ChangeRule rule = ChangeRule::stays;
  bool kept = true;          ///< false: the configuration's value is written
  std::string why;           ///< for what is never changed, and for what is not kept
  bool is_conflict = false;  ///< it is kept, although the new version changes this setting too
};

/// The subject of a warning about a change that an upgrade cannot keep, or that is a conflict.
inline constexpr const char* kLostChanges = "ManualChanges";

/// A row of the table: the first that fits decides. `component` "" is any; a `*` at either end of
/// `name` stands for any text.
struct ChangeRow {
  std::string_view component;
  ManualChange::Kind kind;
  std::string_view name;
  ChangeRule rule;
  std::string_view why;
};
std::span<const ChangeRow> change_rows();
const ChangeRow& change_row(std::string_view component, ManualChange::Kind kind,
                            std::string_view name);

/// Why a component no longer starts with a flag since that minor; "": it does.
std::string removed_flag(std::string_view component, std::string_view flag, unsigned minor);

/// A flag's comma-separated list without the entries that a minor does not start with, and those.
struct FilteredList {
  std::string left, removed;
};
FilteredList without_removed_gates(const std::string& text, unsigned minor);
FilteredList without_removed_entries(std::string_view flag, const std::string& text,
                                     unsigned minor);

}  // namespace kcluster
