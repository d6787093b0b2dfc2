#include "phases/check/objects.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "base/json_in.h"
#include "kube/pause_pod.h"
#include "kubernetes/image_name.h"
#include "kubernetes/names.h"
#include "phases/check/on_node.h"

namespace kcluster {
namespace {

constexpr const char* kRunLabel = "kcluster.dev/check";
constexpr const char* kRoleLabel = "kcluster.dev/check-role";

const char* word_for(CheckObjects::Role role) {
  return role == CheckObjects::Role::client ? "client" : "server";
}

}  // namespace

Json CheckObjects::metadata(const std::string& name) const {
  Json made{{"name", name}, {"namespace", names::kube_system}, {"labels", {{kRunLabel, name_}}}};
  if (!owner_uid_.empty())
    made["ownerReferences"].push_back(
        {{"apiVersion", "batch/v1"}, {"kind", "Job"}, {"name", name_}, {"uid", owner_uid_}});
  return made;
}

std::string CheckObjects::pods_path() const {
  return "/api/v1/namespaces/kube-system/pods?labelSelector=kcluster.dev%2Fcheck%3D" + name_;
}

std::string CheckObjects::job_path() const {
  return "/apis/batch/v1/namespaces/kube-system/jobs/" + name_;
}

void CheckObjects::create_owner(const std::string& image, Seconds deadline, Client& api) {
  deadline_ = deadline;
  auto pod = pause_pod(name_, "", image, deadline).at("spec");
  pod["restartPolicy"] = "Never";
  const Json job{{"apiVersion", "batch/v1"},
                 {"kind", "Job"},
                 {"metadata", metadata(name_)},
                 {"spec",
                  {{"parallelism", 0},
                   {"completions", 1},
                   {"activeDeadlineSeconds", deadline.count()},
                   {"ttlSecondsAfterFinished", 0},
                   {"template", {{"spec", pod}}}}}};
  if (attempt([&] { return api.create_or_keep(job); }))
    owner_uid_ = string_in(api.get(job_path()).value_or(Json()), "/metadata/uid");
}

std::string CheckObjects::create_service(Client& api) const {
  const Json service{{"apiVersion", "v1"},
                     {"kind", "Service"},
                     {"metadata", metadata(name_)},
                     {"spec",
                      {{"selector", pod_labels(Role::server)},
                       {"internalTrafficPolicy", "Local"},
                       {"ports", Json::array({{{"port", kCheckPort}}})}}}};
  api.create_or_keep(service);
  return string_in(api.get(api.path_of(service)).value_or(Json()), "/spec/clusterIP");
}

void CheckObjects::create_policy(Client& api) const {
  api.apply({{"apiVersion", "networking.k8s.io/v1"},
             {"kind", "NetworkPolicy"},
             {"metadata", metadata(name_)},
             {"spec",
              {{"podSelector", {{"matchLabels", {{kRunLabel, name_}}}}},
               {"policyTypes", Json::array({"Ingress", "Egress"})}}}},
            "kcluster");
}

void CheckObjects::remove_policy(Client& api) const {
  api.remove("/apis/networking.k8s.io/v1/namespaces/kube-system/networkpolicies/" + name_);
}

Json CheckObjects::pod_labels(Role role) const {
  return {{kRunLabel, name_}, {kRoleLabel, word_for(role)}};
}

std::string CheckObjects::pod_name(Role role, std::size_t index) const {
  return fmt::format("{}-{}-{}", name_, word_for(role), index);
}

void CheckObjects::create_pod(Role role, std::size_t index, const std::string& node,
                              const std::string& image, Client& api) const {
  auto pod = pause_pod(pod_name(role, index), node, image, deadline_);
  pod["metadata"] = metadata(pod_name(role, index));
  pod["metadata"]["labels"] = pod_labels(role);
  api.create_or_keep(pod);
}

std::map<std::string, Json> CheckObjects::pods(const Client& api) const {
  std::map<std::string, Json> found;
  for (const auto& pod : api.list(pods_path())) found[string_in(pod, "/metadata/name")] = pod;
  return found;
}

void CheckObjects::remove(Client& api) const {
  api.remove("/api/v1/namespaces/kube-system/services/" + name_);
  api.remove(job_path() + "?propagationPolicy=Background");
  api.remove(pods_path());  // if this times out, the garbage collector deletes the rest
}

std::string pause_image_of(const Json& node, const std::string& configured) {
  std::string found = configured;
  for (const auto& image : list_in(node, "/status/images"))
    for (const auto& entry : list_in(image, "/names")) {
      const auto name = string_in(entry, "");
      if (name == configured) return configured;
      if (is_pause_image(name)) found = name;
    }
  return found;
}

}  // namespace kcluster
