#include "actors/feed/feed_actor.hpp"

#include "actors/cluster/feed/receiver.hpp"
#include "storage/store/key.hpp"

namespace shoal::feed {
namespace {

// The first change is routed at once. Those that follow within this time are routed together.
constexpr Duration advance_gap = std::chrono::milliseconds(2);
constexpr Duration feed_read_deadline = std::chrono::seconds(1);
// An expensive session delays the next one of its worker by a multiple of its cost. The limit is
// below the time after which that worker would give up and open a session elsewhere.
constexpr int open_cost_factor = 20;
constexpr Duration open_delay_max = open_burst * open_gap;
constexpr Duration open_credit = (open_burst - 1) * open_gap;
// A worker that waits for a session keeps sending reads. One that is silent for longer has left.
constexpr Duration waiting_silence_max = std::chrono::seconds(3);

}  // namespace

// The link limits the open requests of each worker.
void FeedHandle::serve(const cluster::Member& worker, RemoteMessage request) const {
  const Reply<Bytes> reply = request.reply;
  auto message = from_remote<UpstreamMail>(std::move(request));
  if (!message.ok()) return reply.answer(message.status());
  if (auto* poll = std::get_if<Poll>(&*message); poll && poll->reply)
    return actor_.send_unbounded(WorkerPoll{worker, std::move(*poll)});
  auto* read = std::get_if<Read>(&*message);
  if (!read || !read->reply)
    return reply.answer(Status(Code::bad_request, "a request for the feed needs a reply"));
  if (!note_read()) return reply.answer(Status(Code::unavailable, "its feed does not run"));
  actor_.send_unbounded(WorkerRead{worker.name, std::move(*read)});
}

// Returns false if the actor has neither taken an earlier read nor worked on anything else.
bool FeedHandle::note_read() const {
  const MonoTime now = clock_->mono();
  MonoTime since = MonoTime::max();
  return shared_->unread_since.compare_exchange_strong(since, now) || shared_->computes ||
         now - since < standstill_max;
}

void FeedHandle::state_advanced() const {
  if (shared_->listens && shared_->listens.exchange(false)) actor_.send_unbounded(StateAdvanced{});
}

FeedMetrics::FeedMetrics(metrics::Registry& registry)
    : sessions(
          registry.gauge("shoal_feed_sessions", "Workers that get their state from this node")),
      opened(registry.counter("shoal_feed_sessions_opened_total",
                              "Sessions that workers have opened with this node")),
      objects(registry.counter("shoal_feed_sent_objects_total",
                               "Objects that this node has sent to workers")),
      bytes(registry.counter("shoal_feed_sent_bytes_total",
                             "Size of the keys and objects that this node has sent to workers")) {}

Status FeedActor::start() {
  setup_.handle.note_start();
  setup_.metrics.sessions.set(0);
  return {};
}

void FeedActor::on(const StateAdvanced&) {
  const Duration wait = advanced_at_ + advance_gap - context().now();
  if (wait <= Duration::zero()) return advance();
  if (advance_due_) return;
  advance_due_ = true;
  context().later(
      wait,
      [this] {
        advance_due_ = false;
        advance();
      },
      "advance");
}

void FeedActor::advance() {
  if (!router_) return;
  advanced_at_ = context().now();
  setup_.handle.listen();
  auto due = std::exchange(ahead_, {});
  auto concerned = setup_.handle.compute([&] { return router_->advance(*setup_.replica); });
  if (concerned.ok()) {
    due.merge(*concerned);
    report_budget_warnings();
  } else {
    router_.reset();
    for (const auto& [worker, subscriber] : subscribers_) due.insert(worker);
  }
  for (const NodeName& worker : due) serve(worker);
  setup_.metrics.sessions.set(router_ ? int64_t(router_->sessions()) : 0);
}

void FeedActor::report_budget_warnings() {
  objects::PodReports reports;
  for (auto& [key, message] : router_->take_budget_warnings()) {
    const auto pod = router_->view().snapshot().get(key);
    const auto parts = store::split_key(key);
    if (pod)
      reports.all.push_back({std::string(parts.namespace_),
                             std::string(parts.name),
                             pod->uid,
                             {true, "WorkerBudgetExceeded", std::move(message), ""}});
  }
  if (!reports.all.empty() && setup_.events) (void)setup_.events.send(std::move(reports));
}

FeedActor::Subscriber& FeedActor::hear(const NodeName& worker) {
  setup_.handle.note_running();
  if (subscribers_.empty())
    context().later(session_idle_max / 2, [this] { drop_idle(); }, "drop idle");
  Subscriber& subscriber = subscribers_[worker];
  subscriber.heard_at = context().now();
  return subscriber;
}

void FeedActor::drop_idle() {
  const MonoTime now = context().now();
  std::erase_if(subscribers_, [&](auto& each) {
    if (now - each.second.heard_at < session_idle_max ||
        each.second.opens.delay(now, open_credit) > 0s)
      return false;
    if (each.second.poll)
      each.second.poll->reply.answer(Status(Code::expired, "the session is idle"));
    if (router_) router_->close(each.first);
    return true;
  });
  setup_.metrics.sessions.set(router_ ? int64_t(router_->sessions()) : 0);
  if (subscribers_.empty()) return router_.reset();
  context().later(session_idle_max / 2, [this] { drop_idle(); }, "drop idle");
}

// A late copy of the first poll must not open its session again, because nobody gets that answer.
// If this actor has forgotten the session, the worker notices that by Part::opened_at.
bool FeedActor::Subscriber::accepts(const WorkerPoll& m) const {
  if (m.poll.received == 0) return m.poll.session != session || sent == 0;
  return m.poll.session == session && m.poll.received == sent && m.worker.pin == member.pin;
}

// A worker has one open poll. An earlier one gets an error, which the worker ignores.
void FeedActor::on(const WorkerPoll& m) {
  Subscriber& subscriber = hear(m.worker.name);
  if (!subscriber.accepts(m))
    return m.poll.reply.answer(Status(Code::expired, "this replica does not have the session"));
  subscriber.member = m.worker;
  subscriber.poll = m.poll;
  subscriber.wanted = std::max(subscriber.wanted, m.poll.wanted);
  serve(m.worker.name);
}

// Answers the poll of a worker if there is a reason to.
void FeedActor::serve(const NodeName& worker) {
  const auto found = subscribers_.find(worker);
  if (found == subscribers_.end() || !found->second.poll) return;
  Subscriber& subscriber = found->second;
  if (subscriber.poll->received == 0) return open(worker, subscriber);
  if (!router_ || !router_->is_open(worker)) {
    subscriber.transfer.reset();
    return std::exchange(subscriber.poll, {})
        ->reply.answer(Status(Code::expired, "the session ended"));
  }
  const bool waits = subscriber.poll->applied < subscriber.wanted;
  const LogIndex applied = router_->view().snapshot().applied();
  if (!subscriber.transfer &&
      (router_->has_changes(worker) || (waits && subscriber.poll->applied < applied)))
    subscriber.transfer = setup_.handle.compute([&] { return router_->take(worker); });
  if (subscriber.transfer) return send_part(subscriber);
  if (waits) ahead_.insert(worker);
}

void FeedActor::open(const NodeName& worker, Subscriber& subscriber) {
  const MonoTime began = context().now();
  if (const Duration delay = subscriber.opens.delay(began, open_credit); delay > 0s) {
    if (!subscriber.opens_later) {
      subscriber.opens_later = true;
      context().later(
          delay,
          [this, worker] {
            if (!subscribers_.contains(worker)) return;
            subscribers_[worker].opens_later = false;
            serve(worker);
          },
          "open");
    }
    return;
  }
  if (began - subscriber.heard_at > waiting_silence_max)
    return std::exchange(subscriber.poll, {})
        ->reply.answer(Status(Code::expired, "the request for a session has waited too long"));
  if (!router_) {
    setup_.handle.listen();
    setup_.handle.compute([&] { return &router_.emplace(setup_.replica->view()); });
  }
  Poll& poll = *subscriber.poll;
  const store::Snapshot& state = router_->view().snapshot();
  // A restore ends all memberships, so no session continues in another epoch.
  if (poll.applied && state.applied() && poll.cluster_epoch != state.cluster_epoch().value)
    return std::exchange(subscriber.poll, {})
        ->reply.answer(Status(Code::forbidden, "the state of " + worker +
                                                   " is from another cluster epoch; restart it"));
  // The worker must not go back in time.
  if (state.applied() < poll.applied) return void(ahead_.insert(worker));
  auto transfer =
      setup_.handle.compute([&] { return router_->open(subscriber.member, std::move(poll.held)); });
  report_budget_warnings();
  const Duration cost = open_cost_factor * (context().now() - began);
  subscriber.opens.charge(began, std::clamp(cost, open_gap, open_delay_max));
  setup_.metrics.sessions.set(int64_t(router_->sessions()));
  if (!transfer.ok()) return std::exchange(subscriber.poll, {})->reply.answer(transfer.status());
  setup_.metrics.opened.add();
  subscriber.session = poll.session;
  subscriber.sent = 0;
  subscriber.opened_at = state.applied();
  subscriber.transfer = std::move(*transfer);
  send_part(subscriber);
}

void FeedActor::send_part(Subscriber& subscriber) {
  Part part =
      setup_.handle.compute([&] { return subscriber.transfer->take_part(router_->view().keys()); });
  part.opened_at = subscriber.opened_at;
  if (part.end) {
    subscriber.transfer.reset();
    part.end->leader = setup_.leadership->leader();
    part.end->term = setup_.leadership->term();
  }
  size_t bytes = 0;
  for (const SentObject& object : part.objects) bytes += object.key.size() + object.body.size();
  for (const std::string& key : part.removed) bytes += key.size();
  setup_.metrics.objects.add(part.objects.size());
  setup_.metrics.bytes.add(bytes);
  ++subscriber.sent;
  std::exchange(subscriber.poll, {})->reply.answer(std::move(part));
}

void FeedActor::on(const WorkerRead& m) {
  hear(m.worker);
  reads_.push_back(m);
  send_reads();
}

bool FeedActor::stands_still(const Result<LogIndex>& read_index) {
  if (!router_) return false;
  const LogIndex applied = router_->view().snapshot().applied();
  if (read_index.ok() && applied >= *read_index) {
    behind_.reset();
    return false;
  }
  if (!behind_ || behind_->first != applied) behind_.emplace(applied, context().now());
  return context().now() - behind_->second >= standstill_max;
}

// All workers share one request. A read never joins one that was already sent, because the leader
// must take its commit index after the read has begun.
void FeedActor::send_reads() {
  if (reading_ || reads_.empty()) return;
  reading_ = true;
  const auto answer = [this, reads = std::exchange(reads_, {})](Result<LogIndex> index) {
    reading_ = false;
    if (stands_still(index) && index.status().code() != Code::unavailable)
      index = Status(Code::unavailable, "it does not apply the log");
    for (const auto& [worker, read] : reads) {
      read.reply.answer(index);
      const auto found = subscribers_.find(worker);
      if (!index.ok() || found == subscribers_.end()) continue;
      found->second.wanted = std::max(found->second.wanted, *index);
      serve(worker);
    }
    send_reads();
  };
  // If the mailbox is full, the message is destroyed, and its reply reports the error.
  (void)setup_.raft.send(replica::ReadIndex{reply_here<LogIndex>(feed_read_deadline, answer)});
}

}  // namespace shoal::feed
