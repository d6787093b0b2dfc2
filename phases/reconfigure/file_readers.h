#pragma once
#include <string>
#include <vector>

#include "phases/reconfigure/plan/change.h"
#include "ports/ports.h"

/// The runtime and the kubelet read their files only when they start. A change to one of those is
/// proved by a restart, or else it would break the node at its next reboot.
namespace kcluster {

/// Those of the edits that the runtime behind that socket has to restart for.
std::vector<FileEdit> edits_for_runtime(const std::vector<FileEdit>& edits,
                                        const std::string& socket);
/// Whether the kubelet has to restart for one.
bool kubelet_reads_edit(const std::vector<FileEdit>& edits, const Files& files);

/// Containers keep running meanwhile. Throws Error, with the runtime's last words, if it fails.
void restart_runtime(const std::string& socket, Ports& ports);
/// Also replaces a connection that a restart has broken.
void await_runtime(const std::string& socket, const Ports& ports);

}  // namespace kcluster
