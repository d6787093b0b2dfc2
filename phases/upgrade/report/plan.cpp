#include "phases/upgrade/report/plan.h"

#include <fmt/format.h>

#include "phases/upgrade/report/order.h"
#include "plan/machines/few_names.h"
#include "plan/versions/etcd_step.h"
#include "report/columns.h"
#include "report/manual_changes.h"
#include "report/preflight.h"

namespace kcluster {
namespace {

constexpr const char* kApi = "output.kubeadm.k8s.io/v1alpha3";
constexpr const char* kKubelet = "kubelet";

struct Preferred {
  std::string_view group, version;
};
constexpr Preferred kPreferred[] = {{"kubeproxy.config.k8s.io", "v1alpha1"},
                                    {"kubelet.config.k8s.io", "v1beta1"}};

std::string preferred_version(const std::string& group) {
  for (const auto& row : kPreferred)
    if (row.group == group) return std::string(row.version);
  return {};
}

Json component_json(const ComponentUpgrade& component) {
  Json out = {{"name", component.name},
              {"currentVersion", component.current},
              {"newVersion", component.target}};
  if (!component.node.empty()) out["nodeName"] = component.node;
  return out;
}

Json offer_json(const UpgradeOffer& offer) {
  Json components = Json::array();
  for (const auto& each : offer.components) components.push_back(component_json(each));
  return {{"description", offer.upgrade.description}, {"components", std::move(components)}};
}

enum class Which { kubelets, others };
std::string component_table(const UpgradeOffer& offer, Which which) {
  Rows rows{{"COMPONENT", "NODE", "CURRENT", "TARGET"}};
  for (const auto& each : offer.components)
    if ((each.name == kKubelet) == (which == Which::kubelets))
      rows.push_back({each.name, each.node, or_dash(each.current), or_dash(each.target)});
  return rows.size() == 1 ? "" : columns(rows);
}

PreflightReport report_of(const UpgradeOffer& offer) {
  return {"upgrade apply " + offer.upgrade.version.text(), offer.checks};
}

std::string first_command(const Version& version) {
  auto command = "kcluster upgrade apply " + version.text();
  if (version.pre.empty()) return command;
  if (const auto release = release_in_package(version))
    return fmt::format(
        "kcluster upgrade plan {}\n\nOr, if your own images have the tag {}:\n\n\t{} "
        "--allow-experimental-upgrades",
        *release, version.text(), command);
  return command + (version.pre.starts_with("rc") ? " --allow-release-candidate-upgrades"
                                                  : " --allow-experimental-upgrades");
}

/// CRI-O's minor versions follow those of Kubernetes.
std::string runtime_note(const SeenUpgrade& seen, const Version& target) {
  constexpr std::string_view kCrio = "cri-o://";
  std::vector<std::string> behind;
  for (const auto& node : seen.nodes)
    if (node.runtime.starts_with(kCrio) &&
        Version::parse(node.runtime.substr(kCrio.size())).value_or(target).minor < target.minor)
      behind.push_back(node.name);
  if (behind.empty()) return {};
  return fmt::format(
      "\nCRI-O has to follow to 1.{0} on {1}. `kcluster apply` does that. By hand, install a node's\n"
      "kubelet, then run: kcluster upgrade node --drain --cri-o 1.{0}\n",
      target.minor, few_names(behind));
}

std::vector<std::string> names(const std::set<std::string>& nodes) {
  return {nodes.begin(), nodes.end()};
}

Json path_json(const std::vector<UpgradeStep>& path, const std::string& running_etcd) {
  Json list = Json::array();
  for (const auto& step : path)
    list.push_back({{"version", step.version.text()},
                    {"etcdFirst", step.etcd_patch ? etcd_tag(*step.etcd_patch, running_etcd) : ""},
                    {"kubelets", step.kubelets}});
  return list;
}

std::string path_words(const std::vector<UpgradeStep>& path, const std::string& running_etcd) {
  Rows rows{{"CONTROL PLANES", "ETCD FIRST", "THEN THE KUBELETS OF"}};
  for (const auto& step : path)
    if (&step != &path.front() || !step.kubelets.empty())
      rows.push_back({step.version.text(),
                      step.etcd_patch ? etcd_tag(*step.etcd_patch, running_etcd) : "-",
                      or_dash(few_names(names(step.kubelets)))});
  return fmt::format(
      "\nThe steps:\n\n{}\nTo take them all, set kubernetesVersion: {} in the file that\n`kcluster "
      "config print machines` prints, and run: kcluster apply -f FILE\n\nTo take them by hand, "
      "start with:\n\n\tkcluster upgrade plan {}\n",
      columns(rows), path.back().version.text(), path[1].version.text());
}

std::string offer_words(const UpgradeOffer& offer, const SeenUpgrade& seen) {
  const auto version = offer.upgrade.version.text();
  std::string out = fmt::format("To {} ({}):\n\n{}", version, offer.upgrade.description,
                                component_table(offer, Which::others));
  const auto kubelets = component_table(offer, Which::kubelets);
  if (!kubelets.empty())
    out +=
        "\nKubelets, each by its package once the control plane runs that version:\n\n" + kubelets;
  out += runtime_note(seen, offer.upgrade.version) + "\n" + table(report_of(offer));
  if (!offer.manual_changes.empty())
    out += "\nManual changes on this node:\n\n" + change_lines(offer.manual_changes);
  if (!offer.path.empty()) return out + path_words(offer.path, running_etcd_tag(seen.versions));
  out += "\nThe order:\n\n" + turns_table(offer.turns);
  return out + fmt::format("\nStart with:\n\n\t{}\n", first_command(offer.upgrade.version));
}

std::string cluster_words(const SeenUpgrade& seen) {
  const auto version = cluster_version(seen.versions);
  return fmt::format("The cluster runs {} and is configured for {}\n",
                     version ? version->text() : "an unknown version",
                     or_dash(seen.versions.configured));
}

Result available(const SeenUpgrade& seen, const std::vector<UpgradeOffer>& offers,
                 const std::string& known) {
  Json list = Json::array();
  auto words = cluster_words(seen);
  for (const auto& offer : offers) {
    list.push_back(offer_json(offer));
    words += "\n" + offer_words(offer, seen);
  }
  if (offers.empty())
    words += "There is no newer version to upgrade to. Specify a version from " + known +
             ", or load its images on this node.\n";
  return {"availableUpgrades", std::move(list), words};
}

Result config_versions(const SeenUpgrade& seen) {
  Json list = Json::array();
  Rows rows{{"API GROUP", "CURRENT VERSION", "PREFERRED VERSION", "MANUAL UPGRADE REQUIRED"}};
  for (const auto& each : seen.configs) {
    const auto preferred = preferred_version(each.group);
    const bool manual = !each.version.empty() && each.version != preferred;
    list.push_back({{"group", each.group},
                    {"currentVersion", each.version},
                    {"preferredVersion", preferred},
                    {"manualUpgradeRequired", manual}});
    rows.push_back({each.group, or_dash(each.version), preferred, manual ? "yes" : "no"});
  }
  return {"configVersions", std::move(list), "Component configurations:\n\n" + columns(rows)};
}

/// What kubeadm's plan does not have, by target.
Result targets(const std::vector<UpgradeOffer>& offers, const SeenUpgrade& seen) {
  Json list = Json::array();
  for (const auto& offer : offers) {
    list.push_back({{"version", offer.upgrade.version.text()},
                    {"preflight", to_json(report_of(offer))},
                    {"order", turns_json(offer.turns)},
                    {"path", path_json(offer.path, running_etcd_tag(seen.versions))},
                    {"manualChanges", to_json(offer.manual_changes)}});
  }
  return {"targets", std::move(list), ""};
}

Result etcd_members(const SeenUpgrade& seen) {
  Json list = Json::array();
  for (const auto& each : seen.etcd)
    list.push_back({{"name", each.name},
                    {"version", each.version},
                    {"storageVersion", each.storage_version},
                    {"learner", each.learner},
                    {"isLeader", each.leads},
                    {"fault", each.fault}});
  return {"etcdMembers", std::move(list), ""};
}

}  // namespace

std::vector<Result> upgrade_plan_results(const SeenUpgrade& seen,
                                         const std::vector<UpgradeOffer>& offers,
                                         const std::string& known) {
  const auto version = cluster_version(seen.versions);
  return {{"kind", "UpgradePlan", ""},
          {"apiVersion", kApi, ""},
          {"clusterVersion", version ? Json(version->text()) : Json(), ""},
          available(seen, offers, known),
          config_versions(seen),
          targets(offers, seen),
          etcd_members(seen),
          {"unchecked", seen.unseen, ""}};
}

}  // namespace kcluster
