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

}  // namespace kcluster
