#include "actors/cluster/rules/no_leader.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::cluster {
namespace {

// Describes a choice of `needed` names: "n2 or n3", "n2 and n3", "2 of n2, n3, n4".
std::string choice(const std::vector<std::string>& names, size_t needed) {
  if (needed != 1 && needed != names.size())
    return fmt::format("{} of {}", needed, fmt::join(names, ", "));
  return fmt::format("{}", fmt::join(names, needed == names.size() ? " and " : " or "));
}

}  // namespace

std::string why_no_leader(const Members& members, const raft::Membership& group,
                          const NodeName& self, const std::set<NodeName>& reached) {
  // While the group changes, a majority of the voters before and after the change is needed.
  for (const auto* voters : {&group.voters, &group.voters_outgoing}) {
    std::vector<std::string> missing;
    for (const MemberId id : *voters) {
      const auto* member = find_member(members, id);
      const auto name = member ? member->name : "member " + std::to_string(id.value);
      if (name != self && !reached.contains(name)) missing.push_back(name);
    }
    std::sort(missing.begin(), missing.end());
    const size_t there = voters->size() - missing.size();
    const size_t needed = voters->size() / 2 + 1;
    if (there >= needed || voters->empty()) continue;
    return fmt::format(
        "the cluster has no leader: {} reaches {} of {} voters, and {} are needed. Start {}, or "
        "repair the network between them; if their disks are lost, see `shoal recover --help`",
        self, there, voters->size(), needed, choice(missing, needed - there));
  }
  return "the cluster has no leader that " + self +
         " can reach, although it reaches enough voters; try another node, and see "
         "`shoal raft status`";
}

}  // namespace shoal::cluster
