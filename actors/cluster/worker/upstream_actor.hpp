#pragma once
// UpstreamActor takes the place of RaftActor on a worker, and has the same mailbox type. It
// keeps the state in memory current by following one replica, its upstream: first it gets a
// snapshot, then the entries that the upstream has applied. It forwards requests for a read index
// to the leader. Writes need no help, because the proposer sends them to the leader itself.
//
// It chooses another upstream if the link fails, or if the state neither advances nor is confirmed
// as current for upstream_timeout. All replicas have the same entries, so clients notice only a
// delay.

#include <set>

#include "actors/cluster/context/cluster_context.hpp"
#include "actors/cluster/rules/peer_messages.hpp"

namespace shoal::cluster {

// Doubles with each upstream in a row that exceeds it, so that a slow network still makes progress.
inline constexpr Duration upstream_timeout = std::chrono::seconds(1);
inline constexpr Duration upstream_timeout_max = std::chrono::seconds(8);
inline constexpr size_t forwarded_reads_max = 65536;

class UpstreamActor final : public Actor<UpstreamActor, replica::RaftMail> {
 public:
  UpstreamActor(Context& context, ClusterContextPtr cluster)
      : Actor(context), cluster_(std::move(cluster)) {}
  Status start() override;
  void on(const replica::ReadIndex& m);
  void on(const replica::GetStatus& m);
  void on(const replica::ChangeMembers& m) { m.reply.answer(no_replica_here()); }
  void on(const replica::TransferLeadership& m) { m.reply.answer(no_replica_here()); }
  void on(const replica::PeerReached&) { link_changed(); }
  void on(const replica::PeerRefused&) { link_changed(); }
  void on(const replica::PeerUnreachable&) { link_changed(); }
  // These concern only members of the Raft group.
  void on(const replica::PeerMessage&) {}
  void on(const replica::Submit&) {}
  void on(const replica::SnapshotReport&) {}
  void on(const replica::Stalled&) {}

 private:
  LogIndex applied() const { return cluster_->snapshot().applied(); }
  template <class Request, class Then>
  void ask(const NodeName& to, Request request, Duration deadline, Then then);
  NodeName best_upstream() const;
  void choose();
  void leave(const std::string& why);
  void poll();
  void take(ChangesAnswer answer);
  void fetch_snapshot(uint64_t parts_seen);
  void install(const raft::SnapshotMeta& meta);
  void advanced();
  void note_healthy();
  void check();
  void link_changed();
  void publish_leader();
  void forward_reads();

  ClusterContextPtr cluster_;
  NodeName upstream_;
  std::set<NodeName> failed_;  // upstreams that were left since the state was last healthy
  uint64_t poll_ = 0;     // number of the newest request for changes; older answers are ignored
  bool polling_ = false;  // that request has no answer yet
  bool links_changed_ = false;
  MonoTime healthy_at_{};
  MonoTime checked_at_{};
  Duration timeout_ = upstream_timeout;
  Duration retry_after_{};
  MemberId leader_;  // as reported by the upstream
  Term term_;
  std::vector<Reply<LogIndex>> reads_;  // not sent to the leader yet
  bool reading_ = false;
};

}  // namespace shoal::cluster
