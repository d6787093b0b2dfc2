#pragma once
#include <set>
#include <string>

#include "host/fd.h"

/// Shows whether a network carries packets from one pod to another without a tunnel. Most clouds
/// drop a packet unless its addresses are those of the machines. Nothing is configured for it, so
/// it works before there is a pod. Only for IPv4.
namespace kcluster {

/// Hands that machine a packet whose source and destination are both addresses of pods. It names
/// `own`, this machine's address, in its payload. A failure shows at the listener.
void send_pod_packet(const std::string& own, const std::string& machine);

class PodPacketListener {
 public:
  PodPacketListener();
  /// The machines whose packets have arrived so far.
  const std::set<std::string>& senders();

 private:
  Fd socket_;
  std::set<std::string> senders_;
};

}  // namespace kcluster
