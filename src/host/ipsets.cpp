#include "host/ipsets.h"

#include <arpa/inet.h>
#include <linux/netfilter/ipset/ip_set.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>

#include <system_error>

#include "base/error.h"
#include "host/netlink.h"

namespace kcluster {
namespace {

NetlinkMessage ipset_request(int command, std::uint16_t flags) {
  constexpr std::uint8_t kProtocol = 6;  // the one that every kernel speaks
  NetlinkMessage request(static_cast<std::uint16_t>(NFNL_SUBSYS_IPSET << 8 | command), flags,
                         netlink_bytes(nfgenmsg{AF_INET, NFNETLINK_V0, 0}));
  request.add(IPSET_ATTR_PROTOCOL, netlink_bytes(kProtocol));
  return request;
}

}  // namespace

std::vector<std::string> read_ipsets() {
  auto request = ipset_request(IPSET_CMD_LIST, NLM_F_DUMP);
  request.add_number(IPSET_ATTR_FLAGS | NLA_F_NET_BYTEORDER, IPSET_FLAG_LIST_SETNAME);
  std::vector<std::string> names;
  try {
    for (const std::string_view answer : Netlink(NETLINK_NETFILTER).dump(request)) {
      const auto name = netlink_attributes(answer.substr(sizeof(nfgenmsg)))[IPSET_ATTR_SETNAME];
      names.emplace_back(name.substr(0, name.find('\0')));
    }
  } catch (const std::system_error& fault) {
    const int code = fault.code().value();
    if (code != EINVAL && code != EPROTONOSUPPORT)
      throw Error("cannot list the ipsets: " + fault.code().message(), "run as root");
  }
  return names;
}

void delete_ipset(const std::string& name) {
  try {
    Netlink(NETLINK_NETFILTER)
        .send({ipset_request(IPSET_CMD_DESTROY, NLM_F_ACK).add_text(IPSET_ATTR_SETNAME, name)});
  } catch (const std::system_error& fault) {
    const int code = fault.code().value();
    if (code == IPSET_ERR_BUSY) throw Silence("a firewall rule still refers to the ipset " + name);
    if (code != ENOENT)
      throw Error("cannot remove the ipset " + name + ": " + fault.code().message(), "run as root");
  }
}

}  // namespace kcluster
