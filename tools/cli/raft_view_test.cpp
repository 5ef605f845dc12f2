#include "tools/cli/raft_view.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace shoal::cli {
namespace {

RaftAnswer reported(const std::string& node, const std::string& role, int term,
                    const std::string& peers = "",
                    const std::string& voters = R"("n1","n2","n3")") {
  return {
      node,
      fmt::format(
          R"({{"metadata":{{"name":"{}"}},"status":{{"answered":true,"role":"{}","term":{},)"
          R"("log":{{"first":1,"last":9,"committed":9,"applied":8}},"configuration":{{"index":5,)"
          R"("voters":[{}]}},"peers":[{}]}}}})",
          node, role, term, voters, peers),
      ""};
}
std::string peer(const std::string& name, bool active) {
  return fmt::format(R"({{"name":"{}","state":"Replicating","match":9,"lag":0,"active":{}}})", name,
                     active);
}
RaftAnswer follower(const std::string& node, int term, const std::string& leader) {
  auto answer = reported(node, "Follower", term);
  answer.item.insert(answer.item.find(R"("log")"), fmt::format(R"("leader":"{}",)", leader));
  return answer;
}
RaftAnswer silent(const std::string& node) {
  return {node, "", "connection refused"};
}

TEST(RaftView, a_leader_that_hears_a_majority_is_named) {
  auto view = view_raft({reported("n1", "Follower", 3),
                         reported("n2", "Leader", 3, peer("n1", true) + "," + peer("n3", false)),
                         silent("n3")});
  EXPECT_TRUE(view.led);
  EXPECT_EQ(view.verdict, "n2 leads term 3 and hears 2 of 3 voters");
  EXPECT_NE(view.text.find("n3    does not answer: connection refused"), std::string::npos);
}

TEST(RaftView, a_leader_without_a_majority_is_reported_as_unable_to_write) {
  auto view = view_raft({reported("n1", "Leader", 3, peer("n2", false) + "," + peer("n3", false))});
  EXPECT_FALSE(view.led);
  EXPECT_EQ(view.verdict, "n1 reports that it leads, but hears too few voters: writes fail");
}

TEST(RaftView, the_higher_term_wins_if_two_nodes_claim_to_lead) {
  auto view =
      view_raft({reported("n1", "Leader", 3), reported("n2", "Leader", 4, peer("n3", true))});
  EXPECT_EQ(view.verdict, "n2 leads term 4 and hears 2 of 3 voters");
}

TEST(RaftView, without_a_leader_it_says_what_to_do) {
  auto view = view_raft({reported("n1", "PreCandidate", 3), silent("n2"), silent("n3")});
  EXPECT_FALSE(view.led);
  EXPECT_NE(view.verdict.find("1 of 3 nodes answer"), std::string::npos);
  EXPECT_NE(view.verdict.find("shoal recover --help"), std::string::npos);
}

TEST(RaftView, a_single_queried_follower_names_its_leader) {
  auto view = view_raft({follower("n2", 3, "n1")});
  EXPECT_TRUE(view.led);
  EXPECT_EQ(view.verdict, "n2 follows n1, the leader of term 3");
  view = view_raft({reported("n2", "PreCandidate", 3)});
  EXPECT_FALSE(view.led) << "and of the others it knows nothing";
  EXPECT_EQ(view.verdict.find("n2 hears no leader and cannot accept writes. Start"), 0u);
}

TEST(RaftView, a_silent_leader_counts_if_it_and_its_followers_are_a_majority) {
  auto view = view_raft({silent("n1"), follower("n2", 3, "n1"), follower("n3", 3, "n1")});
  EXPECT_TRUE(view.led);
  EXPECT_EQ(view.verdict, "n1 leads term 3 according to most voters, but does not answer");
  view = view_raft({silent("n1"), follower("n2", 3, "n1"), silent("n3")});
  EXPECT_TRUE(view.led) << "two of three";
  view = view_raft({silent("n1"), reported("n2", "PreCandidate", 3), follower("n3", 2, "n9")});
  EXPECT_FALSE(view.led) << "one of three, of a term that is over";
}

TEST(RaftView, a_held_replica_is_named) {
  auto held = reported("n1", "Leader", 3, peer("n2", true));
  held.item.insert(held.item.find(R"("log")"), R"("heldAt":57,)");
  auto view = view_raft({held, reported("n2", "Follower", 3)});
  EXPECT_NE(view.text.find("n1 is held before entry 57, which crashed it repeatedly"),
            std::string::npos)
      << view.text;
  EXPECT_EQ(view.text.find("n2 is held"), std::string::npos);
}

TEST(RaftView, a_malformed_answer_counts_as_missing) {
  auto view = view_raft({{"n1", "<html>", ""}});
  EXPECT_FALSE(view.led);
  EXPECT_NE(view.text.find("n1    does not answer"), std::string::npos);
}

TEST(RaftView, json_contains_all_answers_and_missing_ones) {
  auto text = raft_json({reported("n1", "Leader", 1, "", R"("n1")"), silent("n2")});
  EXPECT_NE(text.find(R"("unanswered":[{"node":"n2","why":"connection refused"}])"),
            std::string::npos);
  EXPECT_NE(text.find(R"("led":true)"), std::string::npos);
}

}  // namespace
}  // namespace shoal::cli
