#include "phases/init/etcd_pod.h"

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/yaml.h"
#include "kubernetes/control_plane.h"
#include "manifest/pod_items.h"
#include "manifest/static_pod.h"
#include "phases/init/control_plane.h"
#include "plan/pods/mounts.h"

namespace kcluster {
namespace {

constexpr const char* kEtcd = "etcd";

std::string data_of(const Json& pod, const std::string& planned) {
  const auto items = pod_items(pod, kEtcd);
  const auto& given = item_value(items, ManualChange::Kind::flag, flag_names::data_dir);
  const auto inside = given.empty() ? planned : given.back().get<std::string>();
  const auto host = host_path(pod, kEtcd, inside);
  return host.empty() ? planned : host;
}

}  // namespace

void etcd_pod(const EtcdPlan& plan, Files& files, PodWriter writer) {
  if (!plan.local) return;
  files.make_dir(data_of(static_pod_over(plan.pod, plan.patches, files, writer), plan.data_dir),
                 0700);
  write_static_pod(plan.pod, plan.patches, files, writer);
}

std::string etcd_data_here(const std::string& planned, const Files& files) {
  const auto text = files.read(manifest_path(kEtcd)).value_or("");
  const auto pod = attempt([&] { return first_mapping(text, kEtcd); });
  return pod && *pod ? data_of(**pod, planned) : planned;
}

}  // namespace kcluster
