#include "phases/upgrade/objects.h"

#include <algorithm>

#include "base/json_in.h"
#include "http/memory_http.h"
#include "kubernetes/image_name.h"
#include "kubernetes/names.h"
#include "kubernetes/traits.h"
#include "manifest/addons.h"
#include "manifest/merge_object.h"
#include "node/certs/authority.h"
#include "node/cluster_objects.h"
#include "phases/init/bootstrap_token.h"
#include "plan/components.h"
#include "plan/images.h"
#include "plan/versions/corefile_migration.h"
#include "workloads/redundancy.h"

namespace kcluster {
namespace {

constexpr const char* kCorefile = "Corefile";
constexpr const char* kCorefileBackup = "Corefile-backup";

/// "": there is no such workload, or it has no container of the addon's name.
std::string addon_image(Addon addon, const Client& api) {
  const auto path = addon == Addon::coredns ? kCoreDns.path() : kKubeProxy.path();
  const auto workload = api.get(path).value_or(Json());
  for (const auto& container : list_in(workload, "/spec/template/spec/containers"))
    if (string_in(container, "/name") == addon_name(addon)) return string_in(container, "/image");
  return {};
}

/// What kubeadm is given for this cluster if nobody sets anything for the kubelet or kube-proxy.
Config plain_config(const UpgradePlan& plan, const std::string& version) {
  Config config{.cluster = plan.cluster};
  config.cluster.kubernetes_version = version;
  return config;
}

/// An addon's objects in the same order: for the old version, the new one, and with patches.
struct Renderings {
  std::vector<Json> before, after, patched;
  ImageChoices images;
  std::string plain_image;
};

Renderings render(Addon addon, const UpgradePlan& plan, const std::string& old_version) {
  ClusterConfiguration plain;
  plain.kubernetes_version = plan.spec.to;
  const ImageChoices images{false, plan.here.applies_configuration,
                            Version::parse(plan.spec.to) < Version::parse(plan.spec.from)};
  if (addon == Addon::kube_proxy) {
    auto proxy = plan.proxy;
    proxy.env.clear();  // they come from the environment of this command
    const auto patched = proxy_objects(proxy);
    proxy.patches.clear();
    const auto objects = proxy_objects(proxy);
    return {objects, objects, patched, images, kubernetes_image(plain, "kube-proxy")};
  }
  auto dns = plan.coredns;
  dns.patches.clear();
  const auto after = coredns_objects(dns);
  dns.version = old_version;
  return {coredns_objects(dns), after, coredns_objects(plan.coredns), images, coredns_image(plain)};
}

/// Changes the object by `merge`, which gets the live one. Nothing is done if it is absent.
template <class Merge>
MergedObject change_object(const std::string& path, Client& api, const Merge& merge) {
  MergedObject merged;
  if (api.get(path))
    api.change(path, [&](Json& live) {
      merged = merge(live);
      live = merged.object;
    });
  return merged;
}

void rename_corefile_key(const std::string& from, const std::string& to, Json& deployment) {
  for (auto& volume : deployment["spec"]["template"]["spec"]["volumes"])
    if (string_in(volume, "/configMap/name") == "coredns" && volume["configMap"].contains("items"))
      for (auto& item : volume["configMap"]["items"])
        if (item["key"] == from && item["path"] == kCorefile) item["key"] = to;
}

/// Returns whether CoreDNS's old pods read the Corefile from before a migration, which they do so
/// that one that restarts meanwhile gets what it understands.
bool upgrade_corefile(const CoreDnsVersion& from, const CoreDnsVersion& to, Client& api,
                      const Tell& sink) {
  using Way = CorefileMigration::Way;
  const auto path = system_config_map("coredns");
  const auto map = api.get(path).value_or(Json());
  const auto before = string_in(map, std::string("/data/") + kCorefile);
  if (before.empty()) return false;
  const auto migration = migrate_corefile(before, from, to);
  if (migration.way == Way::unknown)
    tell(sink, {Event::Kind::warning, "coredns",
                "the Corefile is kept, but it is not known whether it works with " + to.tag + ": " +
                    migration.why});
  if (migration.way == Way::usual)
    api.change(path, [&](Json& live) { live["data"][kCorefile] = migration.text; });
  if (migration.way != Way::migrated) {  // an interrupted run may have migrated it
    const auto saved = string_in(map, std::string("/data/") + kCorefileBackup);
    return migrate_corefile(saved, from, to).text == before;
  }
  api.change(path, [&](Json& live) {
    live["data"].update({{kCorefile, migration.text}, {kCorefileBackup, before}});
  });
  api.change(kCoreDns.path(),
             [](Json& live) { rename_corefile_key(kCorefile, kCorefileBackup, live); });
  for (const auto& change : migration.changes)
    tell(sink, {Event::Kind::notice, "coredns", "the Corefile is migrated: " + change});
  return true;
}

class AddonUpgrade {
 public:
  AddonUpgrade(Addon addon, const UpgradePlan& plan, Client& api)
      : addon_(addon),
        plan_(plan),
        api_(api),
        old_version_(version_of_addons(plan.spec.from, unpinned_dns_tag(),
                                       image_tag(addon_image(Addon::kube_proxy, api)))),
        objects_(render(addon, plan, old_version_)) {}

  UpgradedAddon run(const Tell& sink) {
    UpgradedAddon result;
    for (std::size_t i = 0; i < objects_.after.size(); ++i) {
      const auto kind = string_in(objects_.after[i], "/kind");
      const auto merged = kind == "ConfigMap" ? upgrade_map(sink) : upgrade_object(i);
      const auto prefix = kind == "Deployment" || kind == "DaemonSet" ? "" : "its " + kind + "'s ";
      for (const auto& setting : merged.kept) result.kept.push_back(prefix + setting);
      std::ranges::copy(merged.notable, std::back_inserter(result.notable));
    }
    result.image = addon_image(addon_, api_);
    return result;
  }

 private:
  /// A pinned tag says nothing about when CoreDNS was last upgraded.
  std::string unpinned_dns_tag() const {
    return plan_.cluster.dns.image_tag.empty() ? image_tag(addon_image(Addon::coredns, api_)) : "";
  }

  MergedObject upgrade_object(std::size_t i) {
    return change_object(api_.path_of(objects_.after[i]), api_, [&](Json live) {
      if (reads_backup_ && objects_.after[i].at("kind") == "Deployment")
        rename_corefile_key(kCorefileBackup, kCorefile, live);
      return merge_object(addon_name(addon_),
                          {objects_.before[i], objects_.after[i], objects_.patched[i],
                           std::move(live), objects_.images, objects_.plain_image});
    });
  }

  MergedObject upgrade_map(const Tell& sink) {
    if (addon_ == Addon::kube_proxy)
      return change_object(system_config_map("kube-proxy"), api_, [&](const Json& live) {
        return merge_config_map("kube-proxy", "config.conf",
                                {complete_proxy(plain_config(plan_, old_version_)),
                                 complete_proxy(plain_config(plan_, plan_.spec.to)),
                                 {},
                                 live});
      });
    const auto running = addon_image(addon_, api_);
    const auto next = merge_image("coredns", {running, plan_.coredns.image, ""}, {}).image;
    auto old = plan_.coredns;
    old.version = old_version_;
    reads_backup_ = upgrade_corefile({image_tag(running), usual_corefile(old)},
                                     {image_tag(next), usual_corefile(plan_.coredns)}, api_, sink);
    return {};
  }

  Addon addon_;
  const UpgradePlan& plan_;
  Client& api_;
  std::string old_version_;
  Renderings objects_;
  bool reads_backup_ = false;
};

}  // namespace

const char* addon_name(Addon addon) { return addon == Addon::coredns ? "coredns" : "kube-proxy"; }

std::string version_of_addons(const std::string& version, const std::string& coredns_tag,
                              const std::string& proxy_tag) {
  auto oldest = Version::parse(version).value_or(Version());
  oldest = std::min(oldest, Version::parse(proxy_tag).value_or(oldest));
  const auto dns = Version::parse(coredns_tag);
  const auto* own = find_minor(oldest);
  if (!dns || own == nullptr || dns >= Version::parse(own->coredns)) return oldest.text();
  const auto first = std::ranges::find_if(known_minors(), [&](const MinorVersions& each) {
    return Version::parse(each.coredns) >= dns;
  });
  return Version{1, first->minor}.text();
}

std::string usual_corefile(const CoreDnsPlan& plan) {
  for (const auto& object : coredns_objects(plan))
    if (object.at("kind") == "ConfigMap") return object.at("data").at(kCorefile);
  return {};
}

UpgradedAddon upgrade_addon_objects(Addon addon, const UpgradePlan& plan, Client& api,
                                    const Tell& sink) {
  if (addon_image(addon, api).empty()) return {};
  return AddonUpgrade(addon, plan, api).run(sink);
}

void upgrade_stored_configuration(const UpgradePlan& plan, Client& api) {
  api.change(system_config_map(names::kubeadm_config), [&](Json& live) {
    live["data"]["ClusterConfiguration"] = plan.upload_config.cluster_configuration;
  });
}

std::vector<ManualChange> upgrade_stored_kubelet(const UpgradePlan& plan, Client& api) {
  const auto merge = [&](const Json& live) {
    return merge_config_map(names::kubelet_config, "kubelet",
                            {complete_kubelet(plain_config(plan, plan.spec.from)),
                             complete_kubelet(plain_config(plan, plan.spec.to)),
                             {},
                             live});
  };
  return change_object(system_config_map(names::kubelet_config), api, merge).notable;
}

void grant_kubelet_access(const UpgradePlan& plan, const Files& files, Client& api) {
  if (does(plan.spec.to, Trait::kubelet_client_is_admin)) return;
  const auto chain =
      read_certificates(files, plan.cluster.certificates_dir + "/apiserver-kubelet-client.crt");
  if (does(plan.spec.from, Trait::kubelet_client_is_admin) || !chain ||
      !chain->front().subject().organizations.empty())
    api.create_or_keep(kubelet_client_binding());
}

ObjectsPreview preview_objects(const UpgradePlan& plan, std::shared_ptr<const Http> cluster,
                               Patience patience) {
  const auto memory = std::make_shared<MemoryHttp>(std::move(cluster));
  Client api(memory, patience);
  upgrade_stored_configuration(plan, api);
  ObjectsPreview all{{}, upgrade_stored_kubelet(plan, api), {}};
  for (const auto addon : {Addon::coredns, Addon::kube_proxy}) {
    if (!(addon == Addon::coredns ? plan.coredns.wanted : plan.proxy.wanted)) continue;
    const auto upgraded = upgrade_addon_objects(addon, plan, api, {});
    if (!upgraded.image.empty()) all.addon_images.push_back(upgraded.image);
    std::ranges::copy(upgraded.notable, std::back_inserter(all.notable));
  }
  all.sent = memory->sent();
  return all;
}

}  // namespace kcluster
