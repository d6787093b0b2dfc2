#include "phases/recovery/backup_images.h"

#include "kubernetes/image_name.h"
#include "phases/images/own_images.h"
#include "snapshot/resources.h"
#include "snapshot/stored_object.h"

namespace kcluster {

void note_images_of_backup(const FileBytes& snapshot, const SnapshotReport& seen,
                           const Files* archived, Survey& survey) {
  auto& images = survey.pod_images.emplace();
  const auto is_pod = [](std::string_view key) { return key.starts_with("/registry/pods/"); };
  const auto visit = [&](std::string_view key, std::string_view value) {
    if (is_pod(key))
      for (const auto& image : stored_pod_images(value)) images.insert(stored_image_name(image));
  };
  Damages damages;
  if (const auto file = open_bolt(snapshot, seen.size, damages))
    count_resources(*file, visit, is_pod);
  if (archived == nullptr) return;
  for (const auto& [container, image] : static_pod_images(*archived))
    for (auto& machine : survey.machines) {
      if (!machine.spec.control_plane || machine.is_member()) continue;
      machine.images.own.insert(image);
      if (container == "etcd" || container.starts_with("kube-")) machine.images.lost.insert(image);
    }
}

}  // namespace kcluster
