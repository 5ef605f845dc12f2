#pragma once
// FeedActor serves the feeds of the workers that have chosen this replica as their upstream
// (docs/internals/workers.md). Without workers it has no state and gets no messages. When it dies,
// the workers open their sessions again.
//
// A worker waits long for a slow replica, so a replica that makes no progress must say so. Reads
// get `unavailable` if the replica is behind and applies nothing, or if this actor does not run.

#include <atomic>

#include "actors/feed/feed_actor.capnp.hpp"
#include "actors/feed/rules/router.hpp"
#include "schema/actor/actor.hpp"
#include "schema/actor/remote.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "schema/base/rate_limiter.hpp"
#include "storage/objects/report.capnp.hpp"
#include "storage/replica/leadership.hpp"
#include "storage/replica/replica.capnp.hpp"

namespace shoal::feed {

// A worker may open this many sessions at once, and then one per open_gap.
inline constexpr int open_burst = 4;
inline constexpr Duration open_gap = std::chrono::seconds(1);
// The session of a worker that sends no request for this time is closed.
inline constexpr Duration session_idle_max = std::chrono::seconds(10);
inline constexpr Duration standstill_max = std::chrono::seconds(1);

// The handle with which other threads reach the actor. Copies refer to the same one.
class FeedHandle {
 public:
  explicit FeedHandle(const Clock& clock) : clock_(&clock) {}

  // A cluster::WorkerService for feed_target.
  void serve(const cluster::Member& worker, RemoteMessage request) const;
  // Call this after the replica has applied an entry or a snapshot.
  void state_advanced() const;

  // For the actor. After listen(), the next state_advanced() sends a message.
  const Ref<FeedMail>& actor() const { return actor_; }
  void listen() const { shared_->listens = true; }
  void note_running() const { shared_->unread_since = MonoTime::max(); }
  // The actor counts as running for as long as `work` takes.
  template <class Work>
  auto compute(Work work) const {
    shared_->computes = true;
    auto result = work();
    note_running();
    shared_->computes = false;
    return result;
  }
  void note_start() const {
    shared_->computes = false;
    note_running();
  }

 private:
  struct Shared {
    std::atomic<bool> listens{false}, computes{false};
    // When the first read was sent after the actor last ran.
    std::atomic<MonoTime> unread_since{MonoTime::max()};
  };
  bool note_read() const;

  const Clock* clock_;
  Ref<FeedMail> actor_{std::make_shared<Mailbox>()};
  std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
};

struct FeedMetrics {
  explicit FeedMetrics(metrics::Registry& registry);
  metrics::Gauge& sessions;
  metrics::Counter &opened, &objects, &bytes;
};

struct FeedSetup {
  FeedHandle handle;
  const objects::LocalReplica* replica = nullptr;
  const replica::Leadership* leadership = nullptr;
  Ref<replica::RaftMail> raft;
  FeedMetrics metrics;
  Ref<objects::EventsMail> events = {};  // about pods that exceed a budget
};

class FeedActor final : public Actor<FeedActor, FeedMail> {
 public:
  FeedActor(Context& context, FeedSetup setup) : Actor(context), setup_(std::move(setup)) {}
  Status start() override;
  void on(const StateAdvanced&);
  void on(const WorkerPoll& m);
  void on(const WorkerRead& m);

 private:
  struct Subscriber {
    cluster::Member member;
    std::optional<Poll> poll;  // has no answer yet
    uint64_t session = 0, sent = 0;
    LogIndex opened_at;
    std::optional<Transfer> transfer;
    LogIndex wanted;
    MonoTime heard_at{};
    RateLimiter opens;
    bool opens_later = false;

    bool accepts(const WorkerPoll& m) const;
  };
  Subscriber& hear(const NodeName& worker);
  void advance();
  void serve(const NodeName& worker);
  void open(const NodeName& worker, Subscriber& subscriber);
  void send_part(Subscriber& subscriber);
  void send_reads();
  bool stands_still(const Result<LogIndex>& read_index);
  void report_budget_warnings();
  void drop_idle();

  const FeedSetup setup_;
  std::optional<Router> router_;
  std::map<NodeName, Subscriber> subscribers_;
  std::set<NodeName> ahead_;  // workers that wait until this replica has applied more
  std::vector<WorkerRead> reads_;
  bool reading_ = false, advance_due_ = false;
  MonoTime advanced_at_{};
  // While reads find this replica behind: its applied index, and since when that has not changed.
  std::optional<std::pair<LogIndex, MonoTime>> behind_;
};

}  // namespace shoal::feed
