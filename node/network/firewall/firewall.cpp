#include "node/network/firewall/firewall.hpp"

// The header of the C library must precede those of the kernel, which define the same types.
#include <netinet/in.h>
// Kernel:
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>

#include "node/network/kernel/netlink.hpp"
#include "node/network/kernel/scripts.hpp"
#include "schema/base/files.hpp"
#include "schema/base/text.hpp"

namespace shoal::network {
namespace {

constexpr uint16_t nftables_messages = NFNL_SUBSYS_NFTABLES << 8;

bool can_filter(std::string_view iptables_table) {
  return iptables_table == "filter" || iptables_table == "mangle" || iptables_table == "security";
}

struct HookedTable {
  bool locked = false;
  bool like_iptables = true;  // its hooked chains have the names that iptables uses
};
using HookedTables = std::map<std::pair<std::string, std::string>, HookedTable>;  // family, name

// Returns the tables of other programs that have a chain for input, output or forwarded packets.
Result<HookedTables> list_hooked_tables(Netlink& netlink) {
  const auto name_in = [](const nlmsghdr* message, uint16_t attribute) {
    const auto family = static_cast<const nfgenmsg*>(mnl_nlmsg_get_payload(message))->nfgen_family;
    return std::pair<std::string, std::string>(
        family == NFPROTO_IPV4   ? "ip"
        : family == NFPROTO_INET ? "inet"
                                 : "",
        Payload::of(message, sizeof(nfgenmsg))[attribute].text());
  };
  HookedTables tables;
  netlink.begin(nftables_messages | NFT_MSG_GETCHAIN, NLM_F_DUMP, nfgenmsg{});
  const int listed = netlink.send([&](const nlmsghdr* message) {
    const auto chain = Payload::of(message, sizeof(nfgenmsg));
    const auto table = name_in(message, NFTA_CHAIN_TABLE);
    const uint32_t hook = chain[NFTA_CHAIN_HOOK][NFTA_HOOK_HOOKNUM].big_endian();
    if (table.first.empty() || table.second.starts_with("shoal") || hook < NF_INET_LOCAL_IN ||
        hook > NF_INET_LOCAL_OUT || chain[NFTA_CHAIN_TYPE].text() == "nat")
      return;
    const std::string name = chain[NFTA_CHAIN_NAME].text();
    tables[table].like_iptables &= table.first == "ip" && can_filter(table.second) &&
                                   (name == "INPUT" || name == "FORWARD" || name == "OUTPUT");
  });
  SHOAL_TRY(outcome(listed, "list the chains of nftables"));
  netlink.begin(nftables_messages | NFT_MSG_GETTABLE, NLM_F_DUMP, nfgenmsg{});
  const int error = netlink.send([&](const nlmsghdr* message) {
    const auto table = tables.find(name_in(message, NFTA_TABLE_NAME));
    const uint32_t flags = Payload::of(message, sizeof(nfgenmsg))[NFTA_TABLE_FLAGS].big_endian();
    if (table == tables.end()) return;
    table->second.locked = (flags & NFT_TABLE_F_OWNER) != 0;
    if (flags & NFT_TABLE_F_DORMANT) tables.erase(table);
  });
  SHOAL_TRY(outcome(error, "list the tables of nftables"));
  return tables;
}

Result<Filter> read_with_iptables(const std::string& tool, const std::string& table,
                                  const std::string& card) {
  SHOAL_ASSIGN(const auto saved, run_tool({tool + "-save", "-t", table}));
  auto filters = parse_iptables(tool, saved, card);
  if (filters.empty()) return Status(Code::invalid, tool + " cannot read the table " + table);
  return std::move(filters.front());
}

Result<std::vector<Filter>> read_nftables(Netlink& netlink, const std::string& card) {
  SHOAL_ASSIGN(const auto tables, list_hooked_tables(netlink));
  std::vector<Filter> filters;
  for (const auto& [id, table] : tables) {
    // Only iptables understands all rules that it has written.
    auto filter = table.like_iptables ? read_with_iptables("iptables-nft", id.second, card)
                                      : Result<Filter>(Code::invalid, "");
    if (!filter.ok()) {
      SHOAL_ASSIGN(const auto listed,
                   run_tool({nft_path, "-j", "-t", "list", "table", id.first, id.second}));
      filter = parse_nftables(listed, card);
      SHOAL_TRY(filter);
    }
    filter->locked |= table.locked;
    filters.push_back(std::move(*filter));
  }
  return filters;
}

// `list` selects a set or a policy, and `item` is the name of its elements in the flags.
Status fill_list(const std::string& list, const std::string& listing, const std::string& item,
                 const std::set<std::string>& wanted, bool& changed) {
  SHOAL_ASSIGN(const auto listed, run_tool({"firewall-cmd", list, listing}));
  std::set<std::string> present;
  for (const auto line : split_at(listed, '\n'))
    if (!trim(line).empty()) present.emplace(trim(line));
  const auto change = [&](const std::string& verb, const auto& these, const auto& except) {
    std::vector<std::string> command{"firewall-cmd", list};
    for (const auto& each : these)
      if (!except.contains(each)) command.push_back(verb + item + "=" + each);
    changed |= command.size() > 2;
    return command.size() > 2 ? run_tool(command).status() : Status();
  };
  SHOAL_TRY(change("--remove-", present, wanted));
  return change("--add-", wanted, present);
}

}  // namespace

Result<std::vector<Filter>> FilterReader::read(const std::string& card) {
  Netlink netlink(NETLINK_NETFILTER);
  uint32_t generation = 0;
  netlink.begin(nftables_messages | NFT_MSG_GETGEN, NLM_F_ACK, nfgenmsg{});
  const int error = netlink.send([&](const nlmsghdr* message) {
    generation = Payload::of(message, sizeof(nfgenmsg))[NFTA_GEN_ID].big_endian();
  });
  SHOAL_TRY(outcome(error, "use nftables"));
  if (generation_ != generation) {
    SHOAL_ASSIGN(in_nftables_, read_nftables(netlink, card));
    generation_ = generation;
  }
  auto filters = in_nftables_;
  // iptables-legacy would create a table that does not exist yet.
  const std::string legacy_tables = read_file("/proc/thread-self/net/ip_tables_names");
  for (const auto table : split_at(legacy_tables, '\n')) {
    if (!can_filter(table)) continue;
    SHOAL_ASSIGN(auto filter, read_with_iptables("iptables-legacy", std::string(table), card));
    filters.push_back(std::move(filter));
  }
  return filters;
}

Status change_filter(const Filter& filter, bool admit) {
  const std::string script = admit_script(filter, admit);
  if (script.empty()) return {};
  if (filter.locked) return {Code::forbidden, "only the program that owns it may change it"};
  if (filter.tool == "nft") return run_nft(script);
  return run_tool({filter.tool + "-restore", "--noflush", "--wait", "5"}, script).status();
}

Result<bool> fill_firewalld(const FirewalldEntries& entries) {
  bool changed = false;
  for (const auto& [list, wanted] :
       {std::pair("--ipset=shoal-pods", &entries.pods), {"--ipset=shoal-nodes", &entries.nodes}})
    SHOAL_TRY(fill_list(list, "--get-entries", "entry", *wanted, changed));
  for (const auto& [list, wanted] : {std::pair("--policy=shoal-input", &entries.input),
                                     {"--policy=shoal-forward", &entries.forward}})
    SHOAL_TRY(fill_list(list, "--list-rich-rules", "rich-rule", *wanted, changed));
  return changed;
}

Status remove_firewall_rules() {
  SHOAL_ASSIGN(const auto filters, FilterReader().read(""));
  for (const auto& filter : filters) {
    SHOAL_TRY(change_filter(filter, false));
    if (is_locked_firewalld(filter) && has_shoal_policies(filter)) SHOAL_TRY(fill_firewalld({}));
  }
  return {};
}

}  // namespace shoal::network
