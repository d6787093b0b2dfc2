#include "phases/reconfigure/observe/settings.h"

#include "base/yaml.h"
#include "kubernetes/names.h"
#include "observe/stored_configuration.h"
#include "plan/reconfigure/settings.h"

namespace kcluster {

Json observe_settings(const Client& api, const JoinConfiguration& member) {
  const auto document = [&](const std::string& map, const char* key) {
    return one_mapping(stored_text(api, map, key), "ConfigMap kube-system/" + map)
        .value_or(Json::object());
  };
  Config config;
  config.cluster = stored_configuration(api);
  config.kubelet = document(names::kubelet_config, "kubelet");
  if (member.control_plane && api.get("/api/v1/namespaces/kube-system/configmaps/kube-proxy")) {
    config.init.local_api = member.control_plane->local_api;
    config.proxy = document("kube-proxy", "config.conf");
    config.proxy_given = true;
  }
  return settings_of(config);
}

}  // namespace kcluster
