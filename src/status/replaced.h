#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/finding.h"
#include "kube/client.h"
#include "ports/read_ports.h"

/// A control plane that a restore has replaced may get its power back. It then runs a second
/// cluster with the same CAs, and wants the same virtual IP.
namespace kcluster {

/// Adds to those of earlier restores. They are names, by address.
void note_replaced_control_planes(const std::map<std::string, std::string>& replaced, Files& files);

/// On the restored cluster: those of them at whose address, which no Node has now, an API server
/// with the cluster's CA responds.
std::vector<Finding> returned_control_planes(const Client& api, const ReadPorts& ports);

/// On any control plane: why it must not take its virtual IP, which a machine outside its cluster
/// holds. A cluster that was restored from the holder's may take it.
std::optional<Finding> foreign_virtual_ip(const ReadPorts& ports);

}  // namespace kcluster
