#pragma once
// A Filter is a table of iptables or nftables that belongs to another program, reduced to what
// decides where it needs shoal's rule. A packet must pass every table, so a rule in shoal's own
// table cannot admit it. Instead, shoal marks the packets of the cluster (admit_marks), and inserts
// one rule that accepts the mark into each chain that drops packets by default. Rules that name
// addresses or ports stay ahead of it. The parsers accept any text. Pure.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "node/network/rules/service_rules.hpp"
#include "schema/base/result.hpp"

namespace shoal::network {

inline constexpr uint32_t admit_mark = 0x1000;
inline constexpr std::string_view admit_comment = "shoal: traffic of the cluster";

struct FilterRule {
  enum class Action : uint8_t { other, log, deny, leave, admit };  // admit: shoal's rule
  Action action = Action::other;
  // The rule may apply to any new connection: it names no address, no port, and no particular
  // interface other than the node's.
  bool general = true;
  std::vector<std::string> targets;  // the chains that it jumps to
  int64_t handle = 0;                // only for nftables
  bool operator==(const FilterRule&) const = default;
};

struct FilterChain {
  bool hooked = false;  // the kernel calls it for input, output or forwarded packets
  bool drops = false;   // its policy
  std::vector<FilterRule> rules;
  bool operator==(const FilterChain&) const = default;
};

struct Filter {
  std::string tool;     // "iptables-legacy", "iptables-nft" or "nft"
  std::string table;    // "filter"; for nft with its family: "inet firewalld"
  bool locked = false;  // only the program that created it may change it
  std::map<std::string, FilterChain> chains;
  bool operator==(const Filter&) const = default;
};

// `card` is the name of the interface that has the node's address.
std::vector<Filter> parse_iptables(const std::string& tool, std::string_view saved,
                                   std::string_view card);
// Reads the output of `nft -j list table`.
Result<Filter> parse_nftables(std::string_view listed, std::string_view card);
// Whether a name of iptables ("eth+") or nftables ("eth*") matches the interface.
bool names_card(std::string_view pattern, std::string_view card);

// Returns the hooked chains that drop by default.
std::vector<std::string> denying_chains(const Filter& filter);
// Returns a script for the filter's tool that puts shoal's rule at the right place in each of the
// denying_chains(), and removes it from all other chains. Without `admit`, it only removes. Empty
// if nothing must change.
std::string admit_script(const Filter& filter, bool admit);

// Computes the nftables table `shoal-firewall`, which marks the packets that other programs'
// firewalls must admit. It opens no port of the machine to the outside or to other nodes, except
// those of the tunnel, of Ceph if there is a StoragePool, and of the health checks of load
// balancers. Pure.
Items admit_marks(const LocalNode& node, const ClusterRanges& ranges,
                  const std::set<uint16_t>& health_ports, bool has_pool = false);

}  // namespace shoal::network
