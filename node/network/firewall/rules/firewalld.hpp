#pragma once
// Since version 2.2, firewalld locks its table, and its rules cannot match marks. The package gives
// it two empty policies and two sets (tools/packaging/debian/firewalld/), which a node fills at
// runtime. They admit the same traffic as admit_marks(), and leave every node in its zone. Pure.

#include <set>

#include "node/network/firewall/rules/filter.hpp"
#include "node/network/rules/service_rules.hpp"

namespace shoal::network {

struct FirewalldEntries {
  std::set<std::string> pods, nodes;     // the sets shoal-pods and shoal-nodes
  std::set<std::string> input, forward;  // the rich rules of shoal-input and shoal-forward
  bool operator==(const FirewalldEntries&) const = default;
};

// The rules are spelled as firewall-cmd lists them.
FirewalldEntries firewalld_entries(const LocalNode& node, const ClusterRanges& ranges,
                                   const std::set<uint16_t>& health_ports, bool has_pool = false);

bool is_locked_firewalld(const Filter& filter);
// firewalld reads the files of the policies only when it starts or reloads.
bool has_shoal_policies(const Filter& filter);

}  // namespace shoal::network
