#include "phases/apply/plan/cilium_pool.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <charconv>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"

namespace kcluster {

std::optional<std::string> check_cilium_pool(const Json& object, std::span<const Cidr> networks,
                                             std::size_t nodes) {
  if (string_in(object, "/metadata/name") != "cilium-config" ||
      string_in(object, "/data/ipam") != "cluster-pool")
    return std::nullopt;
  const auto mask = string_in(object, "/data/cluster-pool-ipv4-mask-size");
  int block = 24;
  std::from_chars(mask.data(), mask.data() + mask.size(), block);
  const auto used = block - static_cast<int>(std::bit_width(std::max<std::size_t>(nodes, 1) - 1));
  const char* remedy = "set the chart's value ipam.mode to kubernetes, so that it uses podSubnet";
  std::optional<std::string> warning;
  for (const auto& text : split(string_in(object, "/data/cluster-pool-ipv4-cidr"), ' ')) {
    auto pool = parse_cidr(text);
    for (const auto& network : networks) {
      if (!pool || !pool->overlaps(network)) continue;
      const auto what =
          fmt::format("Cilium's pool {} overlaps the machines' network {}", text, network.text());
      auto first_blocks = *pool;
      first_blocks.prefix = std::max(pool->prefix, std::clamp(used, 0, 32));
      if (first_blocks.overlaps(network))
        throw Error(what + ", so it would cut the machines off", remedy, Exit::usage);
      warning = fmt::format("{}, which breaks once the cluster has grown; {}", what, remedy);
    }
  }
  return warning;
}

}  // namespace kcluster
