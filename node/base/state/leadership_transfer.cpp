#include "node/base/state/leadership_transfer.hpp"

#include <algorithm>
#include <future>
#include <thread>

namespace shoal::node {
namespace {

constexpr Duration leader_poll_gap = std::chrono::milliseconds(1);

}  // namespace

std::optional<MemberId> next_leader(const raft::RaftStatus& status) {
  if (status.role != raft::Role::leader) return std::nullopt;
  const raft::PeerStatus* best = nullptr;
  const auto& voters = status.membership.voters;
  for (const auto& peer : status.peers) {
    bool votes = std::find(voters.begin(), voters.end(), peer.id) != voters.end();
    votes = votes && !status.membership.is_witness(peer.id);
    if (!votes || peer.id == status.id || !peer.recently_active) continue;
    if (!best || best->match < peer.match) best = &peer;
  }
  return best ? std::optional(best->id) : std::nullopt;
}

void transfer_leadership(const Ref<replica::RaftActor::Mail>& raft,
                         const replica::Leadership& leadership, MemberId self, Duration timeout) {
  if (leadership.leader() != self) return;
  const auto until = std::chrono::steady_clock::now() + timeout;
  auto asked = std::make_shared<std::promise<Result<raft::RaftStatus>>>();
  auto answer = asked->get_future();
  raft.send_unbounded(replica::GetStatus{Reply<raft::RaftStatus>(
      [asked](Result<raft::RaftStatus> status) { asked->set_value(std::move(status)); })});
  if (answer.wait_until(until) != std::future_status::ready) return;
  auto status = answer.get();
  auto heir = status.ok() ? next_leader(*status) : std::nullopt;
  if (!heir) return;
  raft.send_unbounded(replica::TransferLeadership{*heir, {}});
  // Wait until the new leader is known. Before that, this member is the leader or there is none.
  auto over = [&] { return leadership.leader() != self && leadership.leader() != MemberId{}; };
  while (!over() && std::chrono::steady_clock::now() < until)
    std::this_thread::sleep_for(leader_poll_gap);
}

}  // namespace shoal::node
