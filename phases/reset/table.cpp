#include "phases/reset/table.h"

#include "base/error.h"
#include "node/endpoint/virtual_ip.h"
#include "node/preflight.h"
#include "phases/reset/clean_node.h"
#include "phases/reset/leave_etcd.h"
#include "phases/reset/left_behind.h"
#include "phases/reset/passwords.h"

namespace kcluster {
namespace {

using Row = Phase<ResetPlan>;

std::function<std::shared_ptr<Cri>()> runtime(const std::string& socket, const Ports& ports) {
  return [open = ports.cri, socket] {
    if (socket.empty())
      throw Error("no container runtime was found", "specify it with --cri-socket");
    return open(socket);
  };
}

constexpr Row kCleanup[] = {
    {"kubelet", "stop the kubelet", [](auto&, auto& w) { stop_kubelet(w.system, w.tell); }},
    {"pods", "stop and remove the pods",
     [](auto& p, auto& w) {
       remove_pods(runtime(p.cleanup.cri_socket, w), p.left.cluster_goes_on, w.files, w.clock, w.tell,
                   delete_task_with_ctr(p.cleanup.cri_socket, w.system), p.etcd.local);
     }},
    {.name = "passwords",
     .summary = "remove the passwords of registries and the proxy",
     .run = [](auto& p, auto& w) { remove_passwords(p.cleanup.cri_socket, w); },
     .wanted = [](auto& p) { return p.left.clean_passwords; }},
    {"pod-network", "remove this node from the bridge network",
     [](auto&, auto& w) { leave_bridge(w.files, w.system, w.tell); }},
    {"timers", "remove kcluster's timers and API balancer, and give up the virtual IP",
     [](auto&, auto& w) { leave_timers(w.files, w.system, w.tell); }},
    {"mounts", "unmount the pods' volumes",
     [](auto& p, auto& w) { unmount_volumes(p.cleanup, w.files, w.system, w.tell); }},
    {"files", "remove generated files",
     [](auto& p, auto& w) { remove_files(p.cleanup, w.files, w.system); }},
    {"network",
     "remove the rules, links, routes and files of the pod network",
     [](auto& p, auto& w) { clean_network(p.left, read_only(w), w.files, w.system, w.tell); },
     {},
     nullptr,
     [](auto& p) { return p.left.clean_network; }},
    {"left", "list what is left",
     [](auto& p, auto& w) { tell_left(p.left, read_only(w), w.report); }},
};

constexpr Row kResetRows[] = {
    {.name = "preflight",
     .summary = "run preflight checks",
     .run = [](auto& p, auto& w) { preflight(p.preflight, reset_checks(), read_only(w), w.tell); },
     .read_only = true},
    {"journal", "record the paths, so that an interrupted reset can continue",
     [](auto& p, auto& w) { note_hints(p.hints, w.files); }},
    {"remove-etcd-member", "remove this node's etcd member and its data",
     [](auto& p, auto& w) {
       hand_over_virtual_ip(w.files, w.system, w.tell);
       leave_etcd(p.etcd, w.files, w.system, w.etcd, runtime(p.etcd.cri_socket, w), w.clock,
                  w.tell);
     }},
    {"cleanup-node", "undo init or join on this node", nullptr, kCleanup},
};

}  // namespace

std::span<const Phase<ResetPlan>> reset_table() { return kResetRows; }

}  // namespace kcluster
