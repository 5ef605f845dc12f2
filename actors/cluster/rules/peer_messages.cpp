#include "actors/cluster/rules/peer_messages.hpp"

namespace shoal::cluster {
namespace {

template <class... Wanted, class Union>
bool holds_one_of(const Union& message) {
  return (std::holds_alternative<Wanted>(message) || ...);
}

}  // namespace

LinkClass lane_of(const PeerMail& message) {
  const Inspection* inspection = std::get_if<Inspection>(&message);
  // Other requests about faults must not wait behind a snapshot.
  if (const auto* request = std::get_if<FaultRequest>(inspection))
    return request->verb == FaultVerb::list && request->name.empty() ? LinkClass::bulk
                                                                     : LinkClass::control;
  const bool large =
      inspection ? holds_one_of<ListActors, SampleUsage, PollTrace, journal::Read>(*inspection)
                 : holds_one_of<Chunk, MemberList, AskController>(message);
  return large ? LinkClass::bulk : LinkClass::control;
}

bool waits_long(const PeerMail& message) {
  return holds_one_of<TransferRequest, AskController>(message);
}

std::vector<Transactions> split_transactions(std::vector<Bytes> transactions) {
  std::vector<Transactions> messages;
  size_t size = 0;
  for (Bytes& transaction : transactions) {
    if (messages.empty() || size + transaction.size() > submit_bytes_max) {
      messages.emplace_back();
      size = 0;
    }
    size += transaction.size();
    messages.back().all.push_back(std::move(transaction));
  }
  return messages;
}

}  // namespace shoal::cluster
