#include "diagnosis/check_evidence.h"

#include <algorithm>

namespace kcluster {

bool DropChain::covers(Ip::Family packets) const {
  return family == "inet" || family == (packets == Ip::Family::v4 ? "ip" : "ip6");
}

bool CheckedNode::failed(Probe::Kind kind) const {
  return std::ranges::any_of(tried.probes, [&](const Probe& probe) {
    return probe.kind == kind && probe.result != ProbeResult::not_tried && !probe.passed();
  });
}

bool CheckedNode::has_own_address() const {
  return tried.addresses.empty() || std::ranges::count(tried.addresses, address) > 0;
}

const CheckedNode& CheckEvidence::node(const std::string& name) const {
  return *std::ranges::find(nodes, name, &CheckedNode::name);
}

}  // namespace kcluster
