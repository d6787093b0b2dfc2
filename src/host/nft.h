#pragma once
#include "base/pod_route.h"
#include "host/netlink.h"

/// The messages of nftables (linux/netfilter/nf_tables.h) that our own table needs. They are built
/// by hand because libnftables and libnftnl are under the GPL, which a program that carries them
/// would have to take, and because a node may have neither them nor the `nft` command.
namespace kcluster::nft {

/// Asks for the comments of our table's rules; their answers hold them, see comment_of().
NetlinkMessage list_rules(Ip::Family family);
/// The comment of a rule in an answer's body; empty when it has none.
std::string comment_of(std::string_view body);

/// One step in which our table comes to hold a rule for each of the masquerades, all of that
/// family, with its text as comment; without any the table goes.
struct Commented {
  Masquerade masquerade;
  std::string comment;  ///< at most 127 bytes
};
std::vector<NetlinkMessage> replace_table(Ip::Family family, const std::vector<Commented>& rules);

/// The table kcluster-vxlan drops packets to the tunnel's port unless they come from another node
/// and go to this node's own address. It also drops those that pods send to that port of a node,
/// because masquerading would make them look like this node's.
std::vector<NetlinkMessage> replace_filter(const Tunnel& tunnel);
std::vector<NetlinkMessage> remove_filter(Ip::Family family);
NetlinkMessage list_filter(Ip::Family family);
/// Each of its rules has this comment, which changes with the tunnel's port and nodes.
std::string filter_comment(const Tunnel& tunnel);
inline constexpr int kFilterRules = 4;

}  // namespace kcluster::nft
