#include "plan/pods/manual_changes.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "kubernetes/removals.h"

namespace kcluster {
namespace {

using Kind = ManualChange::Kind;
using Rule = ChangeRule;

constexpr const char* kData = "etcd's data is there";
constexpr const char* kMember = "it identifies this member of etcd";
constexpr const char* kRead = "it decides whether stored data can be read";
constexpr const char* kTokens = "it decides which service account tokens are valid";

// A volume that holds what a flag of the rule `data` names has that flag's rule; see merge_pod.h.
constexpr ChangeRow kRows[] = {
    {"etcd", Kind::flag, "data-dir", Rule::data, kData},
    {"etcd", Kind::flag, "wal-dir", Rule::data, kData},
    {"etcd", Kind::flag, "name", Rule::identity, kMember},
    {"etcd", Kind::flag, "initial-advertise-peer-urls", Rule::identity, kMember},
    {"etcd", Kind::flag, "listen-peer-urls", Rule::identity, kMember},
    {"etcd", Kind::flag, "advertise-client-urls", Rule::identity, kMember},
    {"etcd", Kind::flag, "listen-client-urls", Rule::identity, kMember},
    {"etcd", Kind::flag, "initial-cluster-token", Rule::identity, kMember},
    // Every join makes them of the members of its time.
    {"etcd", Kind::flag, "initial-cluster", Rule::made, kMember},
    {"etcd", Kind::flag, "initial-cluster-state", Rule::made, kMember},
    {"kube-apiserver", Kind::flag, "encryption-provider-config*", Rule::data, kRead},
    {"kube-apiserver", Kind::flag, "etcd-prefix", Rule::data, kRead},
    {"kube-apiserver", Kind::flag, "etcd-servers*", Rule::data, kRead},
    {"kube-apiserver", Kind::flag, "etcd-cafile", Rule::data, kRead},
    {"kube-apiserver", Kind::flag, "etcd-certfile", Rule::data, kRead},
    {"kube-apiserver", Kind::flag, "etcd-keyfile", Rule::data, kRead},
    {"kube-apiserver", Kind::flag, "storage-backend", Rule::data, kRead},
    {"kube-apiserver", Kind::flag, "service-account-*", Rule::data, kTokens},
    {"kube-apiserver", Kind::flag, "api-audiences", Rule::data, kTokens},
    {"kube-controller-manager", Kind::flag, "service-account-private-key-file", Rule::data,
     kTokens},
    {"", Kind::image, "*", Rule::moves, ""},
    // From the environment of whoever ran init, as from a hand in the manifest.
    {"", Kind::environment, "*_proxy", Rule::made, ""},
    {"", Kind::environment, "*_PROXY", Rule::made, ""},
    // timeouts.controlPlaneComponentHealthCheck, which no cluster stores.
    {"", Kind::other, "startupProbe/failureThreshold", Rule::made, ""},
    {"", Kind::flag, "*", Rule::stays, ""},
    {"", Kind::volume, "*", Rule::stays, ""},
    {"", Kind::environment, "*", Rule::stays, ""},
    {"", Kind::resource, "*", Rule::stays, ""},
    {"", Kind::other, "*", Rule::stays, ""},
};

bool fits(std::string_view pattern, std::string_view name) {
  if (pattern.ends_with('*')) return name.starts_with(pattern.substr(0, pattern.size() - 1));
  if (pattern.starts_with('*')) return name.ends_with(pattern.substr(1));
  return pattern == name;
}

bool starts_with_gate(const std::string& name, const std::string& value, unsigned minor) {
  for (const auto& row : removed_gates())
    if (row.name == name && row.minor <= minor) return false;
  for (const auto& row : locked_gates())
    if (row.name == name && row.minor <= minor && row.value != (lower(value) == "true"))
      return false;
  return true;
}

}  // namespace

std::span<const ChangeRow> change_rows() { return kRows; }

const ChangeRow& change_row(std::string_view component, Kind kind, std::string_view name) {
  return *std::find_if(std::begin(kRows), std::end(kRows) - 1, [&](const ChangeRow& row) {
    return (row.component.empty() || row.component == component) && row.kind == kind &&
           fits(row.name, name);
  });
}

std::string removed_flag(std::string_view component, std::string_view flag, unsigned minor) {
  const auto* row = find_removed_flag(component, std::string(flag), minor);
  return row ? "removed in " + row->release() : "";
}

FilteredList without_removed_gates(const std::string& text, unsigned minor) {
  std::vector<std::string> left, removed;
  for (const auto& gate : split(text, ',')) {
    const auto equals = std::min(gate.find('='), gate.size());
    const std::string name(trim(std::string_view(gate).substr(0, equals)));
    const std::string value(trim(std::string_view(gate).substr(std::min(equals + 1, gate.size()))));
    (starts_with_gate(name, value, minor) ? left : removed).push_back(gate);
  }
  return {join(left, ","), join(removed, ",")};
}

FilteredList without_removed_entries(std::string_view flag, const std::string& text,
                                     unsigned minor) {
  std::vector<std::string> left, removed;
  for (const auto& entry : split(text, ','))
    (find_removed_entry(flag, entry, minor) ? removed : left).push_back(entry);
  return {join(left, ","), join(removed, ",")};
}

}  // namespace kcluster
