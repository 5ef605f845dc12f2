#include "actors/cluster/worker/upstream_actor.hpp"

#include <algorithm>

#include "actors/cluster/rules/worker_roles.hpp"
#include "schema/base/backoff.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::cluster {
namespace {

constexpr Duration upstream_check_every = std::chrono::milliseconds(500);
constexpr Duration idle_read_every = std::chrono::milliseconds(900);  // every second check
constexpr Duration upstream_poll_deadline = std::chrono::minutes(1);
constexpr Duration upstream_read_deadline = std::chrono::seconds(2);
constexpr Duration upstream_retry_first = std::chrono::milliseconds(2);
constexpr Duration upstream_retry_max = std::chrono::milliseconds(200);
// An upstream that sends newer states may stay behind for this many timeouts.
constexpr int timeouts_with_progress = 3;

}  // namespace

// Disk::open() waits for the batch that an earlier incarnation may have passed on.
Status UpstreamActor::start() {
  auto opened = [this](const Status& status) {
    if (!status.ok()) context().die("the state cannot be opened: " + status.message());
    choose();
    check();
  };
  cluster_->setup.disk->open(context().generation(), [back = context().reentry(),
                                                      opened](const Result<raft::Start>& start) {
    back.post([opened, status = start.status()] { opened(status); }, "opened");
  });
  return {};
}

// `then` runs in this incarnation of the actor.
template <class Request, class Then>
void UpstreamActor::ask(Request request, Duration deadline, Then then) {
  using Value = AnswerTo<Request>;
  request.reply = Reply<Value>([back = context().reentry(), then](Result<Value> answer) {
    back.post([then, answer = std::move(answer)]() mutable { then(std::move(answer)); }, "answer");
  });
  requests_->ask(feed::feed_target, to_remote(feed::UpstreamMail(std::move(request))), deadline);
}

std::set<NodeName> UpstreamActor::silent_replicas() const {
  std::set<NodeName> silent;
  for (const auto& unheard : cluster_->peer_observations.unheard_by(cluster_->name()))
    silent.insert(unheard.peer);
  return silent;
}

// A short silence is no reason to leave the upstream.
NodeName UpstreamActor::best_upstream(const std::set<NodeName>& except) const {
  auto candidates = cluster_->linked_replicas();
  for (const auto& name : except) candidates.erase(name);
  for (const auto& name : silent_replicas())
    if (name != upstream_) candidates.erase(name);
  return choose_upstream(*cluster_->directory.members(), cluster_->setup.self, candidates);
}

bool UpstreamActor::has_untried_replica() const {
  auto tried = failed_;
  tried.insert(upstream_);
  return !tried_all_ && !best_upstream(tried).empty();
}

void UpstreamActor::choose() {
  if (!failed_.empty() && best_upstream(failed_).empty()) {
    failed_.clear();
    tried_all_ = true;
  }
  upstream_ = best_upstream(failed_);
  if (upstream_.empty()) return leave("");
  log_info("upstream", {{"node", upstream_}});
  requests_->set_upstream(upstream_);
  waiting_since_ = context().now();
  open_session();
  if (!reading_) on(replica::ReadIndex{});
}

void UpstreamActor::leave(const std::string& why) {
  if (!upstream_.empty()) {
    log_info("upstream_left", {{"node", upstream_}, {"reason", why}});
    postpone_return();
    failed_.insert(std::exchange(upstream_, {}));
  }
  ++poll_;
  requests_->set_upstream("");
  set_leader({}, cluster_->setup.leadership->term());
  retry_after_ = next_backoff(upstream_retry_first, upstream_retry_max, retry_after_);
  context().later(retry_after_, [this] { choose(); }, "choose");
}

void UpstreamActor::postpone_return() {
  const MonoTime now = context().now();
  if (now >= return_at_ + upstream_calm_after) return_after_ = {};
  if (now >= return_at_)
    return_after_ = next_backoff(upstream_return_first, upstream_return_max, return_after_);
  return_at_ = now + return_after_ + Duration(context().random().below(return_after_.count()));
}

void UpstreamActor::open_session() {
  receiver_.emplace(context().random().next(), cluster_->snapshot());
  poll();
}

void UpstreamActor::poll() {
  ask(receiver_->next_poll(wanted_), upstream_poll_deadline,
      [this, number = ++poll_](Result<feed::Part> part) {
        if (number != poll_) return;
        if (part.ok()) return take(std::move(*part));
        // Nothing has changed. Reads detect an upstream that hangs.
        if (part.status().code() == Code::timeout) return poll();
        if (part.status().code() == Code::expired) return open_session();
        leave(part.status().message());
      });
}

void UpstreamActor::take(feed::Part part) {
  if (part.end) set_leader(part.end->leader, part.end->term);
  auto batch = receiver_->take(std::move(part));
  if (!batch.ok()) return leave(batch.status().message());
  if (!*batch) {
    // A large batch may take long. is_late() limits the time for a stream of small ones.
    if (waiting_since_) waiting_since_ = context().now();
    return poll();
  }
  applying_ = true;
  cluster_->setup.disk->apply_batch(
      context().generation(), std::make_shared<const store::Batch>(std::move(**batch)),
      [back = context().reentry(), this] { back.post([this] { advanced(); }, "applied"); });
}

void UpstreamActor::advanced() {
  applying_ = false;
  const auto reached = applied();
  if (reached_ < reached) progressed_at_ = context().now();
  reached_ = reached;
  if (awaited_ && awaited_ <= applied()) note_current();
  poll();
}

void UpstreamActor::note_read_index(LogIndex index) {
  failing_since_.reset();
  wanted_ = std::max(wanted_, index);
  if (!awaited_) awaited_ = index;
  if (awaited_ <= applied()) note_current();
}

// An election makes all replicas refuse reads for a moment. A longer refusal may mean that the
// upstream is in a minority, so the worker tries each of the others once, without waiting there.
void UpstreamActor::note_failed_read(const Status& status) {
  if (status.code() != Code::unavailable || applying_ || !failing_since_) return;
  if (context().now() - *failing_since_ >= upstream_timeout && has_untried_replica())
    leave(status.message());
}

void UpstreamActor::note_current() {
  awaited_ = {};
  waiting_since_.reset();
  tried_all_ = false;
  retry_after_ = {};
  failed_.clear();
}

bool UpstreamActor::is_late(Duration timeout) const {
  return waiting_since_ &&
         context().now() >= std::min(std::max(*waiting_since_, progressed_at_) + timeout,
                                     *waiting_since_ + timeouts_with_progress * timeout);
}

// An upstream that is cut off or cannot apply entries looks like an idle one. A read index tells
// them apart.
void UpstreamActor::check() {
  context().later(upstream_check_every, [this] { check(); }, "check");
  const MonoTime now = context().now();
  // The upstream is not blamed for a pause of this node.
  const bool paused = now - std::exchange(checked_at_, now) > upstream_check_every + pause_min;
  if (paused && waiting_since_) waiting_since_ = now;
  if (paused) failing_since_.reset();
  if (upstream_.empty() || applying_) return;
  if (is_late(upstream_timeout)) {
    if (silent_replicas().contains(upstream_) && !best_upstream({upstream_}).empty())
      return leave("it is silent");
    const bool calm = now >= std::exchange(calm_at_, now + upstream_calm_after);
    if (calm || is_late(upstream_timeout_after_trouble))
      return leave("it is behind the leader, or no leader answers");
  }
  // Without this, workers would collect at the replica that has failed least. While reads are late,
  // the cluster is overloaded, and a new session would add to the load.
  if (now < calm_at_ && return_at_ < calm_at_)
    return_at_ = calm_at_ + Duration(context().random().below(upstream_return_first.count()));
  if (!waiting_since_ && now >= return_at_ && best_upstream({}) != upstream_) return choose();
  if (!reading_ && (waiting_since_ || now - read_at_ >= idle_read_every)) on(replica::ReadIndex{});
}

void UpstreamActor::set_leader(MemberId leader, Term term) {
  auto& leadership = *cluster_->setup.leadership;
  if (leadership.leader() == leader && leadership.term() == term) return;
  leadership.set(leader, term);
  cluster_->notify_actors();
}

void UpstreamActor::on(const replica::ReadIndex& m) {
  if (reads_.size() >= upstream_reads_max)
    return m.reply.answer(Status(Code::too_many_requests, "too many reads wait for the upstream"));
  reads_.push_back(m.reply);
  send_reads();
}

// The leader must take its commit index after a read has begun, so a read never joins a request
// that was already sent.
void UpstreamActor::send_reads() {
  if (reading_ || reads_.empty()) return;
  reading_ = true;
  read_at_ = context().now();
  if (!waiting_since_) waiting_since_ = read_at_;
  ask(feed::Read{}, upstream_read_deadline,
      [this, asked = upstream_, reads = std::exchange(reads_, {})](Result<LogIndex> index) {
        reading_ = false;
        if (!index.ok() && !asked.empty() && asked == upstream_) note_failed_read(index.status());
        if (!index.ok() && !failing_since_) failing_since_ = read_at_;
        if (index.ok() && !*index) index = Status(Code::bad_request, "the read index is missing");
        if (!index.ok()) index = Status(Code::unavailable, index.status().message());
        if (index.ok()) note_read_index(*index);
        for (const auto& read : reads) read.answer(index);
        send_reads();
      });
}

void UpstreamActor::on(const replica::GetStatus& m) {
  raft::RaftStatus status;
  status.id = cluster_->setup.self.id;
  status.leader = cluster_->setup.leadership->leader();
  status.term = cluster_->setup.leadership->term();
  status.last = status.committed = status.applied = applied();
  status.first = status.last.next();
  m.reply.answer(status);
}

}  // namespace shoal::cluster
