#include "host/nft.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_nat.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>

#include <functional>

namespace kcluster::nft {
namespace {

constexpr const char *kTable = "kcluster", *kFilterTable = "kcluster-vxlan", *kNodes = "nodes";
constexpr std::uint32_t kSourceNat = 100;  // NF_IP_PRI_NAT_SRC
constexpr std::size_t kInterfaceName = 16;  // IFNAMSIZ
constexpr char kComment = 0;               // libnftnl's NFTNL_UDATA_RULE_COMMENT

struct Chain {
  const char *table, *name, *type;
  std::uint32_t hook, priority;
};
constexpr Chain kPostrouting{kTable, "postrouting", "nat", NF_INET_POST_ROUTING, kSourceNat};
constexpr Chain kInput{kFilterTable, "input", "filter", NF_INET_LOCAL_IN, 0};
constexpr Chain kForward{kFilterTable, "forward", "filter", NF_INET_FORWARD, 0};

enum class End { source, destination };

std::uint8_t number_of(Ip::Family family) {
  return family == Ip::Family::v4 ? NFPROTO_IPV4 : NFPROTO_IPV6;
}

NetlinkMessage command(int what, int flags, std::uint8_t family) {
  const nfgenmsg body{family, NFNETLINK_V0, 0};
  return {static_cast<std::uint16_t>(NFNL_SUBSYS_NFTABLES << 8 | what),
          static_cast<std::uint16_t>(flags),
          {reinterpret_cast<const char*>(&body), sizeof body}};
}

NetlinkMessage batch(int edge) {
  const nfgenmsg body{AF_UNSPEC, NFNETLINK_V0, htons(NFNL_SUBSYS_NFTABLES)};
  return {static_cast<std::uint16_t>(edge), 0, {reinterpret_cast<const char*>(&body), sizeof body}};
}

template <class Fill>
void expression(NetlinkMessage& rule, const char* name, Fill&& fill) {
  rule.nest(NFTA_LIST_ELEM | NLA_F_NESTED, [&](NetlinkMessage& m) {
    m.add_text(NFTA_EXPR_NAME, name);
    m.nest(NFTA_EXPR_DATA | NLA_F_NESTED, fill);
  });
}

void value(NetlinkMessage& m, int attribute, std::string_view bytes) {
  m.nest(static_cast<std::uint16_t>(attribute | NLA_F_NESTED),
         [&](NetlinkMessage& inner) { inner.add(NFTA_DATA_VALUE, bytes); });
}

std::string mask_of(const Cidr& cidr, std::size_t size) {
  std::string mask(size, '\0');
  for (int bit = 0; bit < cidr.prefix; ++bit)
    mask[static_cast<std::size_t>(bit) / 8] |= static_cast<char>(0x80 >> bit % 8);
  return mask;
}

// Where the two addresses stand in an IP header (RFC 791 and 8200).
std::uint32_t offset(Ip::Family family, End end) {
  const bool source = end == End::source;
  if (family == Ip::Family::v4) return source ? 12 : 16;
  return source ? 8 : 24;
}

void load(NetlinkMessage& rule, std::uint32_t header, std::uint32_t start, std::uint32_t width) {
  expression(rule, "payload", [&](NetlinkMessage& m) {
    m.add_number(NFTA_PAYLOAD_DREG, NFT_REG_1);
    m.add_number(NFTA_PAYLOAD_BASE, header);
    m.add_number(NFTA_PAYLOAD_OFFSET, start);
    m.add_number(NFTA_PAYLOAD_LEN, width);
  });
}

/// Goes on with the rule only if what was loaded is (EQ) or is not (NEQ) these bytes.
void compare(NetlinkMessage& rule, std::uint32_t comparison, std::string_view bytes) {
  expression(rule, "cmp", [&](NetlinkMessage& m) {
    m.add_number(NFTA_CMP_SREG, NFT_REG_1);
    m.add_number(NFTA_CMP_OP, comparison);
    value(m, NFTA_CMP_DATA, bytes);
  });
}

/// Goes on with the rule only if that address is (EQ) or is not (NEQ) in the range.
void address(NetlinkMessage& rule, End end, const Cidr& cidr, std::uint32_t comparison) {
  const auto family = cidr.network.family;
  const std::size_t size = family == Ip::Family::v4 ? 4 : 16;
  const auto width = static_cast<std::uint32_t>(size);
  const std::string network(reinterpret_cast<const char*>(cidr.network.bytes.data()), size);
  load(rule, NFT_PAYLOAD_NETWORK_HEADER, offset(family, end), width);
  expression(rule, "bitwise", [&](NetlinkMessage& m) {
    m.add_number(NFTA_BITWISE_SREG, NFT_REG_1);
    m.add_number(NFTA_BITWISE_DREG, NFT_REG_1);
    m.add_number(NFTA_BITWISE_LEN, width);
    value(m, NFTA_BITWISE_MASK, mask_of(cidr, size));
    value(m, NFTA_BITWISE_XOR, std::string(size, '\0'));
  });
  compare(rule, comparison, network);
}

std::string packed(const std::string& comment) {
  const std::string text = comment + '\0';
  return std::string{kComment, static_cast<char>(text.size())} + text;
}

NetlinkMessage table(int what, int flags, std::uint8_t family, const char* name = kTable) {
  auto made = command(what, flags | NLM_F_ACK, family);
  made.add_text(NFTA_TABLE_NAME, name);
  return made;
}

NetlinkMessage chain(const Chain& which, std::uint8_t family) {
  auto made = command(NFT_MSG_NEWCHAIN, NLM_F_CREATE | NLM_F_ACK, family);
  made.add_text(NFTA_CHAIN_TABLE, which.table);
  made.add_text(NFTA_CHAIN_NAME, which.name);
  made.nest(NFTA_CHAIN_HOOK | NLA_F_NESTED, [&](NetlinkMessage& m) {
    m.add_number(NFTA_HOOK_HOOKNUM, which.hook);
    m.add_number(NFTA_HOOK_PRIORITY, which.priority);
  });
  made.add_text(NFTA_CHAIN_TYPE, which.type);
  return made;
}

using Expressions = std::function<void(NetlinkMessage&)>;

NetlinkMessage rule_in(const Chain& which, std::uint8_t family, const std::string& comment,
                       const Expressions& expressions) {
  auto made = command(NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND | NLM_F_ACK, family);
  made.add_text(NFTA_RULE_TABLE, which.table);
  made.add_text(NFTA_RULE_CHAIN, which.name);
  made.nest(NFTA_RULE_EXPRESSIONS | NLA_F_NESTED, expressions);
  made.add(NFTA_RULE_USERDATA, packed(comment));
  return made;
}

NetlinkMessage rule(const Commented& commented) {
  const auto& masquerade = commented.masquerade;
  const auto family = number_of(masquerade.from.network.family);
  return rule_in(kPostrouting, family, commented.comment, [&](NetlinkMessage& m) {
    address(m, End::source, masquerade.from, NFT_CMP_EQ);
    for (const auto& each : masquerade.except) address(m, End::destination, each, NFT_CMP_NEQ);
    // As kube-proxy: two pods' connections to one peer do not fall for the same port.
    expression(m, "masq", [](NetlinkMessage& masq) {
      masq.add_number(NFTA_MASQ_FLAGS, NF_NAT_RANGE_PROTO_RANDOM_FULLY);
    });
  });
}

void match_meta(NetlinkMessage& rule, std::uint32_t key, std::string_view bytes) {
  expression(rule, "meta", [&](NetlinkMessage& m) {
    m.add_number(NFTA_META_DREG, NFT_REG_1);
    m.add_number(NFTA_META_KEY, key);
  });
  compare(rule, NFT_CMP_EQ, bytes);
}

void match_pods(NetlinkMessage& rule) {
  std::string name = kBridgeInterface;
  name.resize(kInterfaceName);
  match_meta(rule, NFT_META_IIFNAME, name);
}

/// With NFT_LOOKUP_F_INV, only if that address is not a node's.
void match_nodes(NetlinkMessage& rule, const Ip& local, End end, std::uint32_t flags) {
  load(rule, NFT_PAYLOAD_NETWORK_HEADER, offset(local.family, end),
       static_cast<std::uint32_t>(local.bits() / 8));
  expression(rule, "lookup", [&](NetlinkMessage& m) {
    m.add_text(NFTA_LOOKUP_SET, kNodes);
    m.add_number(NFTA_LOOKUP_SREG, NFT_REG_1);
    m.add_number(NFTA_LOOKUP_FLAGS, flags);
  });
}

NetlinkMessage drop_rule(const Chain& which, const Tunnel& tunnel, const Expressions& condition) {
  return rule_in(which, number_of(tunnel.local.family), filter_comment(tunnel), [&](NetlinkMessage& m) {
    match_meta(m, NFT_META_L4PROTO, netlink_bytes(std::uint8_t{IPPROTO_UDP}));
    load(m, NFT_PAYLOAD_TRANSPORT_HEADER, 2, 2);  // the destination port
    compare(m, NFT_CMP_EQ, netlink_bytes(htons(static_cast<std::uint16_t>(tunnel.port))));
    condition(m);
    expression(m, "counter", [](NetlinkMessage&) {});
    expression(m, "immediate", [](NetlinkMessage& immediate) {
      immediate.add_number(NFTA_IMMEDIATE_DREG, NFT_REG_VERDICT);
      immediate.nest(NFTA_IMMEDIATE_DATA | NLA_F_NESTED, [](NetlinkMessage& data) {
        data.nest(NFTA_DATA_VERDICT | NLA_F_NESTED,
                  [](NetlinkMessage& verdict) { verdict.add_number(NFTA_VERDICT_CODE, NF_DROP); });
      });
    });
  });
}

void add_node_set(const Tunnel& tunnel, std::vector<NetlinkMessage>& messages) {
  constexpr std::uint32_t kIpv4Type = 7, kIpv6Type = 8;  // by which `nft list` prints addresses
  constexpr int kPerMessage = 1000;                      // an attribute holds 64 KiB
  const auto family = number_of(tunnel.local.family);
  messages.push_back(command(NFT_MSG_NEWSET, NLM_F_CREATE | NLM_F_ACK, family)
                         .add_text(NFTA_SET_TABLE, kFilterTable)
                         .add_text(NFTA_SET_NAME, kNodes)
                         .add_number(NFTA_SET_KEY_TYPE, family == NFPROTO_IPV4 ? kIpv4Type : kIpv6Type)
                         .add_number(NFTA_SET_KEY_LEN, static_cast<std::uint32_t>(tunnel.local.bits() / 8))
                         .add_number(NFTA_SET_ID, 1));
  for (auto node = tunnel.nodes.begin(); node != tunnel.nodes.end();)
    messages.push_back(
        command(NFT_MSG_NEWSETELEM, NLM_F_CREATE | NLM_F_ACK, family)
            .add_text(NFTA_SET_ELEM_LIST_TABLE, kFilterTable)
            .add_text(NFTA_SET_ELEM_LIST_SET, kNodes)
            .nest(NFTA_SET_ELEM_LIST_ELEMENTS | NLA_F_NESTED, [&](NetlinkMessage& list) {
              for (int count = 0; count < kPerMessage && node != tunnel.nodes.end(); ++count, ++node)
                list.nest(NFTA_LIST_ELEM | NLA_F_NESTED, [&](NetlinkMessage& element) {
                  value(element, NFTA_SET_ELEM_KEY, netlink_bytes(node->second));
                });
            }));
}

}  // namespace

NetlinkMessage list_rules(Ip::Family family) {
  auto request = command(NFT_MSG_GETRULE, NLM_F_DUMP, number_of(family));
  request.add_text(NFTA_RULE_TABLE, kTable);
  return request;
}

std::string comment_of(std::string_view body) {
  if (body.size() < sizeof(nfgenmsg)) return {};
  const auto attributes = netlink_attributes(body.substr(sizeof(nfgenmsg)));
  const auto found = attributes.find(NFTA_RULE_USERDATA);
  if (found == attributes.end() || found->second.size() < 3 || found->second[0] != kComment)
    return {};
  const auto text = found->second.substr(2);
  return std::string(text.substr(0, text.find('\0')));
}

// A table is made before it is deleted, so that deleting cannot fail.
std::vector<NetlinkMessage> replace_table(Ip::Family family, const std::vector<Commented>& rules) {
  const auto number = number_of(family);
  std::vector<NetlinkMessage> messages{batch(NFNL_MSG_BATCH_BEGIN),
                                       table(NFT_MSG_NEWTABLE, NLM_F_CREATE, number),
                                       table(NFT_MSG_DELTABLE, 0, number)};
  if (!rules.empty()) {
    messages.push_back(table(NFT_MSG_NEWTABLE, NLM_F_CREATE, number));
    messages.push_back(chain(kPostrouting, number));
  }
  for (const auto& each : rules) messages.push_back(rule(each));
  messages.push_back(batch(NFNL_MSG_BATCH_END));
  return messages;
}

std::vector<NetlinkMessage> remove_filter(Ip::Family family) {
  return {batch(NFNL_MSG_BATCH_BEGIN),
          table(NFT_MSG_NEWTABLE, NLM_F_CREATE, number_of(family), kFilterTable),
          table(NFT_MSG_DELTABLE, 0, number_of(family), kFilterTable), batch(NFNL_MSG_BATCH_END)};
}

std::vector<NetlinkMessage> replace_filter(const Tunnel& tunnel) {
  const auto& local = tunnel.local;
  const auto family = number_of(local.family);
  auto messages = remove_filter(local.family);
  messages.back() = table(NFT_MSG_NEWTABLE, NLM_F_CREATE, family, kFilterTable);
  add_node_set(tunnel, messages);
  messages.insert(
      messages.end(),
      {chain(kInput, family), chain(kForward, family),
       drop_rule(kInput, tunnel, [&](auto& m) { match_nodes(m, local, End::source, NFT_LOOKUP_F_INV); }),
       drop_rule(kInput, tunnel, [&](auto& m) { address(m, End::destination, {local, local.bits()}, NFT_CMP_NEQ); }),
       drop_rule(kInput, tunnel, match_pods),
       drop_rule(kForward, tunnel, [&](auto& m) {
         match_pods(m);
         match_nodes(m, local, End::destination, 0);
       }),
       batch(NFNL_MSG_BATCH_END)});
  return messages;
}

NetlinkMessage list_filter(Ip::Family family) {
  return command(NFT_MSG_GETRULE, NLM_F_DUMP, number_of(family)).add_text(NFTA_RULE_TABLE, kFilterTable);
}

std::string filter_comment(const Tunnel& tunnel) {
  auto all = fmt::format("{} {}", tunnel.port, tunnel.local.text());
  for (const auto& node : tunnel.nodes) all += netlink_bytes(node.second);
  return fmt::format("only nodes may use the tunnel ({:x})", std::hash<std::string>()(all));
}

}  // namespace kcluster::nft
