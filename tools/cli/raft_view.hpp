#pragma once
// Shows the state of Raft, as a table and as one sentence. It is based on what each node reports
// about itself (raftstatuses of shoal.dev/v1alpha1). Pure, except ask_raft().

#include <string>
#include <vector>

#include "tools/cli/arguments.hpp"

namespace shoal::cli {

// The answer of one node, or the reason why there is none.
struct RaftAnswer {
  std::string node;
  std::string item;  // JSON; empty if the node did not answer
  std::string why;   // why it did not answer
};

struct RaftView {
  std::string text;     // text for people
  std::string verdict;  // the last line of `text`
  // A node reports that it is the leader, and a majority of its voters answers it.
  bool led = false;
};
// Asks every node of the cluster, or only the node --node.
[[nodiscard]] Result<std::vector<RaftAnswer>> ask_raft(const Arguments& arguments);

RaftView view_raft(const std::vector<RaftAnswer>& answers);
// {"items":[..],"unanswered":[{"node":..,"why":..}],"leader":..,"verdict":..}
std::string raft_json(const std::vector<RaftAnswer>& answers);

}  // namespace shoal::cli
