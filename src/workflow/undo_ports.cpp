#include "workflow/undo_ports.h"

#include "kube/kubeconfig.h"
#include "kubernetes/paths.h"
#include "workflow/undo_http.h"

namespace kcluster {

UndoPorts::UndoPorts(Ports& below, const Path& directory)
    : files_(below.files, directory / "files", {paths::kubernetes, paths::kubelet}),
      ports_{files_,
             below.system,
             below.clock,
             below.report,
             [&below, objects = directory / "objects"](const Endpoint& peer) {
               return std::make_shared<UndoHttp>(below.http(peer), below.files, objects);
             },
             below.cri,
             below.environment,
             below.tell,
             below.etcd,
             below.images} {}

void restore_saved_state(const Path& directory, Ports& ports) {
  put_back(read_before_images(ports.files, directory / "files"), ports.files);
  if (!ports.files.look(directory / "objects")) return;
  const auto api = ports.http(endpoint(read_kubeconfig(paths::admin_conf, ports.files)));
  for (const auto& left : put_back_objects(ports.files, directory / "objects", *api))
    tell(ports.tell, {Event::Kind::warning, left.name,
                      "not rolled back: " + left.why + "; to see it: " + left.command});
}

}  // namespace kcluster
