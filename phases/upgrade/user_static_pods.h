#pragma once
#include <string>

#include "ports/read_ports.h"

/// The user's static pods across a kubelet's upgrade. The API cannot tell: a pod that the kubelet
/// refuses has no mirror pod.
namespace kcluster {

/// Notes those that run. What an unfinished run has noted stays.
void note_user_static_pods(const ReadPorts& ports, Files& files);

/// Throws Error unless each noted pod that still has its manifest runs; then removes the note.
void await_user_static_pods(const ReadPorts& ports, Files& files);

}  // namespace kcluster
