#pragma once
// UpstreamActor takes the place of RaftActor on a worker, and has the same mailbox type. It chooses
// one replica, the upstream, applies the batches of its feed, and asks it for read indexes
// (docs/internals/workers.md).
//
// It chooses another upstream if the link fails, or if reads have failed or made no progress for
// upstream_timeout. An idle worker reads once a second for that purpose. Later, it returns to the
// replica that choose_upstream() prefers.

#include <set>

#include "actors/cluster/feed/receiver.hpp"
#include "actors/cluster/worker/requests.hpp"

namespace shoal::cluster {

// This is short enough that lease-bound pods survive an upstream that hangs.
inline constexpr Duration upstream_timeout = std::chrono::seconds(1);
// Changing the upstream fails the open writes, and the next replica must open a session. Workers
// must not overload one replica after another in this way. After a change because of a timeout, a
// worker therefore uses this longer timeout, until no read has been late for upstream_calm_after.
// This matters only for slow replicas: the link reports a silent replica, and a replica that makes
// no progress refuses reads.
inline constexpr Duration upstream_timeout_after_trouble = std::chrono::seconds(8);
inline constexpr Duration upstream_calm_after = std::chrono::seconds(30);
// After leaving a replica, a worker waits between one and two times this long before it returns.
// The time doubles whenever it must leave again within upstream_calm_after of a return.
inline constexpr Duration upstream_return_first = std::chrono::seconds(4);
inline constexpr Duration upstream_return_max = std::chrono::seconds(64);
inline constexpr size_t upstream_reads_max = 65536;

class UpstreamActor final : public Actor<UpstreamActor, replica::RaftMail> {
 public:
  UpstreamActor(Context& context, ClusterContextPtr cluster,
                std::shared_ptr<UpstreamRequests> requests)
      : Actor(context), cluster_(std::move(cluster)), requests_(std::move(requests)) {}
  Status start() override;
  void on(const replica::ReadIndex& m);
  void on(const replica::GetStatus& m);
  void on(const replica::ChangeMembers& m) { m.reply.answer(no_replica_here()); }
  void on(const replica::TransferLeadership& m) { m.reply.answer(no_replica_here()); }
  // The messages without a reply concern only members of the Raft group. Here, requests fail when
  // their link does, and check() looks at the other links.
  template <class Message>
  void on(const Message&) {
    static_assert(!requires(Message m) { m.reply; }, "a request needs a handler that answers it");
  }

 private:
  LogIndex applied() const { return cluster_->snapshot().applied(); }
  template <class Request, class Then>
  void ask(Request request, Duration deadline, Then then);
  std::set<NodeName> silent_replicas() const;
  NodeName best_upstream(const std::set<NodeName>& except) const;
  bool has_untried_replica() const;
  void choose();
  void leave(const std::string& why);
  void postpone_return();
  void open_session();
  void poll();
  void take(feed::Part part);
  void advanced();
  bool is_late(Duration timeout) const;
  void check();
  void note_read_index(LogIndex index);
  void note_failed_read(const Status& status);
  void note_current();
  void set_leader(MemberId leader, Term term);
  void send_reads();

  ClusterContextPtr cluster_;
  std::shared_ptr<UpstreamRequests> requests_;
  NodeName upstream_;
  std::set<NodeName> failed_;  // upstreams that were left since the state was last current
  bool tried_all_ = false;     // failed_ has contained all linked replicas since then
  std::optional<feed::FeedReceiver> receiver_;
  uint64_t poll_ = 0;      // number of the newest poll; older answers are ignored
  bool applying_ = false;  // no session may begin or end meanwhile
  LogIndex wanted_;        // the highest read index
  LogIndex awaited_;       // the first read index that the state has not reached; 0: none
  LogIndex reached_;       // the index that the last batch has reached
  // Since when the worker waits for this upstream to make its state current.
  std::optional<MonoTime> waiting_since_;
  std::optional<MonoTime> failing_since_;  // all reads since then have failed, at any upstream
  MonoTime checked_at_{}, read_at_{}, progressed_at_{}, calm_at_{}, return_at_{};
  Duration retry_after_{}, return_after_{};
  std::vector<Reply<LogIndex>> reads_;  // not sent yet
  bool reading_ = false;
};

}  // namespace shoal::cluster
