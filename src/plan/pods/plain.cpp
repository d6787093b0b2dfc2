#include "plan/pods/plain.h"

namespace kcluster {
namespace {

void drop_extras(ControlPlaneComponent& component) {
  component.extra_args.clear();
  component.extra_volumes.clear();
  component.extra_envs.clear();
}

}  // namespace

Config without_extras(Config config) {
  auto& cluster = config.cluster;
  const ClusterConfiguration usual;
  for (ControlPlaneComponent* each : {static_cast<ControlPlaneComponent*>(&cluster.api_server),
                                      &cluster.controller_manager, &cluster.scheduler})
    drop_extras(*each);
  cluster.local_etcd.extra_args.clear();
  cluster.local_etcd.extra_envs.clear();
  cluster.local_etcd.image_repository.clear();
  cluster.local_etcd.data_dir = usual.local_etcd.data_dir;
  cluster.image_repository = usual.image_repository;
  return config;
}

}  // namespace kcluster
