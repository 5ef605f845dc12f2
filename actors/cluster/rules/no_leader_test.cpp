#include "actors/cluster/rules/no_leader.hpp"

#include <gtest/gtest.h>

namespace shoal::cluster {
namespace {

struct Case {
  std::vector<MemberId> voters, outgoing;
  std::set<NodeName> reached;  // by n1
  std::string reported;
};

TEST(NoLeader, names_the_voters_that_are_missing_and_how_many_are_needed) {
  Members members;
  for (uint64_t id = 1; id <= 5; ++id) {
    const auto name = "n" + std::to_string(id);
    members[name].name = name;
    members[name].id = {id};
  }
  for (const auto& [voters, outgoing, reached, reported] : std::vector<Case>{
           {{{1}, {2}, {3}}, {}, {}, "n1 reaches 1 of 3 voters, and 2 are needed. Start n2 or n3,"},
           {{{1}, {2}, {3}, {4}, {5}},
            {},
            {},
            "n1 reaches 1 of 5 voters, and 3 are needed. Start 2 of n2, n3, n4, n5,"},
           {{{2}}, {}, {}, "n1 reaches 0 of 1 voters, and 1 are needed. Start n2,"},
           {{{1}}, {{1}, {2}, {3}}, {}, "n1 reaches 1 of 3 voters"},
           {{{1}, {2}, {3}}, {}, {"n2"}, "no leader that n1 can reach"},
           {{{1}, {9}}, {}, {}, "Start member 9,"}}) {
    const auto why = why_no_leader(members, {voters, outgoing, {}, {}, {}, false}, "n1", reached);
    EXPECT_NE(why.find(reported), why.npos) << why;
  }
}

}  // namespace
}  // namespace shoal::cluster
