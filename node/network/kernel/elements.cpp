// Reads and changes elements of nftables sets over netlink. Most changes of Services affect only
// elements, and running nft would take most of their time.

#include "node/network/kernel/netlink.hpp"
// The kernel's headers must follow those of the C library.
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>

#include <sstream>

#include "node/network/kernel/scripts.hpp"

namespace shoal::network {
namespace {

constexpr uint16_t nftables = NFNL_SUBSYS_NFTABLES << 8;
// The clients of Services with affinity can fill this. Further ones may get another endpoint.
constexpr size_t saved_elements_max = 100'000;
constexpr size_t message_overhead_bytes = 256;  // more than a message needs besides its texts

// Encodes a concatenation such as "10.96.0.1 . tcp . 80 . 2". Each field takes four bytes. Numbers
// are in host byte order, except for the port, which is the field at `port_index`.
void put_fields(nlmsghdr* message, const std::string& text, size_t port_index) {
  static const std::map<std::string, uint32_t> protocols{
      {"tcp", IPPROTO_TCP}, {"udp", IPPROTO_UDP}, {"sctp", IPPROTO_SCTP}};
  std::vector<uint32_t> fields;
  std::istringstream words(text);
  for (std::string word, dot; words >> word; words >> dot) {
    if (const auto ip = parse_ipv4(word))
      fields.push_back(htonl(*ip));
    else if (protocols.contains(word))
      fields.push_back(htonl(protocols.at(word) << 24));
    else if (const auto number = uint32_t(std::stoul(word)); fields.size() == port_index)
      fields.push_back(htonl(number << 16));
    else
      fields.push_back(number);
  }
  mnl_attr_put(message, NFTA_DATA_VALUE, fields.size() * sizeof(uint32_t), fields.data());
}

void nest(nlmsghdr* message, uint16_t type, const auto& fill) {
  auto* start = mnl_attr_nest_start(message, type);
  fill();
  mnl_attr_nest_end(message, start);
}

// The value is a verdict, or an address with a port.
void put_value(nlmsghdr* message, const std::string& text) {
  static const std::map<std::string, int> verdicts{{"accept", NF_ACCEPT},
                                                   {"drop", NF_DROP},
                                                   {"continue", NFT_CONTINUE},
                                                   {"goto", NFT_GOTO},
                                                   {"jump", NFT_JUMP}};
  std::string verb, chain;
  std::istringstream(text) >> verb >> chain;
  if (!verdicts.contains(verb)) return put_fields(message, text, 1);
  nest(message, NFTA_DATA_VERDICT, [&] {
    mnl_attr_put_u32(message, NFTA_VERDICT_CODE, htonl(verdicts.at(verb)));
    if (!chain.empty()) mnl_attr_put_strz(message, NFTA_VERDICT_CHAIN, chain.c_str());
  });
}

std::string message_of(uint16_t type, uint16_t flags, size_t text_bytes, const auto& fill) {
  std::string bytes(message_overhead_bytes + text_bytes, '\0');
  auto* message = mnl_nlmsg_put_header(bytes.data());
  message->nlmsg_type = type;
  message->nlmsg_flags = NLM_F_REQUEST | flags;
  const nfgenmsg header{AF_INET, NFNETLINK_V0, htons(NFNL_SUBSYS_NFTABLES)};
  std::memcpy(mnl_nlmsg_put_extra_header(message, sizeof header), &header, sizeof header);
  fill(message);
  bytes.resize(message->nlmsg_len);
  return bytes;
}

std::string message_of(const std::string& table, const ElementChange& change) {
  const auto fill = [&](nlmsghdr* message) {
    mnl_attr_put_strz(message, NFTA_SET_ELEM_LIST_TABLE, table.c_str());
    mnl_attr_put_strz(message, NFTA_SET_ELEM_LIST_SET, change.set.c_str());
    nest(message, NFTA_SET_ELEM_LIST_ELEMENTS, [&] {
      nest(message, NFTA_LIST_ELEM, [&] {
        nest(message, NFTA_SET_ELEM_KEY, [&] { put_fields(message, change.key, 2); });
        if (!change.value.empty())
          nest(message, NFTA_SET_ELEM_DATA, [&] { put_value(message, change.value); });
      });
    });
  };
  const size_t size = table.size() + change.set.size() + change.key.size() + change.value.size();
  return change.add ? message_of(nftables | NFT_MSG_NEWSETELEM, NLM_F_CREATE, size, fill)
                    : message_of(nftables | NFT_MSG_DELSETELEM, 0, size, fill);
}

}  // namespace

Status change_elements(const std::string& table, std::span<const ElementChange> changes) {
  if (changes.empty()) return {};
  std::string batch = message_of(NFNL_MSG_BATCH_BEGIN, 0, 0, [](auto*) {});
  for (const auto& change : changes) batch += message_of(table, change);
  batch += message_of(NFNL_MSG_BATCH_END, 0, 0, [](auto*) {});
  const std::string action = "change elements of the table " + table;
  const Fd link(socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_NETFILTER));
  if (!link || send(link.get(), batch.data(), batch.size(), 0) < 0) return outcome(errno, action);
  // The kernel applies the batch during send(), and answers only if it has failed.
  struct {
    nlmsghdr header;
    nlmsgerr body;
  } answer{};
  if (recv(link.get(), &answer, sizeof answer, MSG_DONTWAIT) >= 0)
    return outcome(-answer.body.error, action);
  return outcome(errno == EAGAIN ? 0 : errno, action);
}

Result<int64_t> read_counter(const std::string& table, const std::string& counter) {
  Netlink netlink(NETLINK_NETFILTER);
  auto* request = netlink.begin(nftables | NFT_MSG_GETOBJ, NLM_F_ACK, nfgenmsg{NFPROTO_INET});
  mnl_attr_put_strz(request, NFTA_OBJ_TABLE, table.c_str());
  mnl_attr_put_strz(request, NFTA_OBJ_NAME, counter.c_str());
  mnl_attr_put_u32(request, NFTA_OBJ_TYPE, htonl(NFT_OBJECT_COUNTER));
  int64_t packets = 0;
  const int error = netlink.send([&](const nlmsghdr* message) {
    const Payload data = Payload::of(message, sizeof(nfgenmsg))[NFTA_OBJ_DATA];
    for (const uint8_t byte : data[NFTA_COUNTER_PACKETS].bytes) packets = packets << 8 | byte;
  });
  if (error == ENOENT) return Status(Code::not_found, "there is no counter in the table " + table);
  SHOAL_TRY(outcome(error, "read a counter of the table " + table));
  return packets;
}

std::string save_dynamic_sets(const std::string& table, std::span<const std::string> sets) {
  std::string script;
  size_t count = 0;
  for (const auto& set : sets) {
    Netlink netlink(NETLINK_NETFILTER);
    auto* request = netlink.begin(nftables | NFT_MSG_GETSETELEM, NLM_F_DUMP, nfgenmsg{AF_INET});
    mnl_attr_put_strz(request, NFTA_SET_ELEM_LIST_TABLE, table.c_str());
    mnl_attr_put_strz(request, NFTA_SET_ELEM_LIST_SET, set.c_str());
    std::string list;
    const auto save = [&](uint16_t, Payload element) {
      const uint32_t left_s = element[NFTA_SET_ELEM_EXPIRATION].big_endian() / 1000;
      if (left_s == 0 || ++count > saved_elements_max) return;
      list += print_ipv4(element[NFTA_SET_ELEM_KEY][NFTA_DATA_VALUE].big_endian()) + " timeout " +
              std::to_string(left_s) + "s, ";
    };
    // This fails if the set is new.
    netlink.send([&](const nlmsghdr* message) {
      Payload::of(message, sizeof(nfgenmsg))[NFTA_SET_ELEM_LIST_ELEMENTS].each(save);
    });
    if (!list.empty()) script += "add element ip " + table + " " + set + " { " + list + "}\n";
  }
  return script;
}

}  // namespace shoal::network
