#include <gtest/gtest.h>

#include "actors/chaos/faults/record.hpp"
#include "node/operations/chaos/api/fault_api.hpp"

namespace shoal::chaos {
namespace {

// The witness a and the replica b answer at once that they have the fault. c never answers.
struct FaultNames : ::testing::Test {
  void answer(const NodeName& name, const cluster::FaultRequest& request, Duration) {
    if (name == "c") return unanswered.push_back(request);
    live::Fault fault;
    fault.metadata.name = "cut";
    fault.spec.node = name;
    request.reply.answer(std::vector<std::string>{fault_json(fault)});
  }

  std::string found;
  std::vector<cluster::FaultRequest> unanswered;
  const FaultNodes nodes{[] { return std::vector<NodeName>{"a", "b", "c"}; },
                         std::bind_front(&FaultNames::answer, this),
                         [] { return std::set<NodeName>{"b"}; }};
};

TEST_F(FaultNames, a_member_without_a_replica_cannot_hide_the_fault_of_a_replica) {
  ask_nodes(nodes, {{"a", 1s}, {"b", 1s}, {"c", 1s}}, {.name = "cut"}, AskUntil::replica_has_found,
            [&](const FaultAnswers& answers) {
              for (const auto& fault : answers.faults) found += fault.spec.node;
            });
  EXPECT_EQ(found, "ba");
}

TEST_F(FaultNames, a_fault_with_another_name_is_an_error) {
  ask_nodes(nodes, {{"a", 1s}}, {.name = "pause"}, AskUntil::replica_has_found,
            [&](const FaultAnswers& answers) {
              EXPECT_TRUE(answers.faults.empty());
              for (const auto& [node, error] : answers.errors) found += node;
            });
  EXPECT_EQ(found, "a");
}

TEST_F(FaultNames, a_member_without_a_replica_reserves_names_only_for_itself) {
  EXPECT_EQ(nodes_that_reserve_names(nodes, "c"), (std::set<NodeName>{"b", "c"}));
}

}  // namespace
}  // namespace shoal::chaos
