#include "actors/cluster/worker/upstream_actor.hpp"

#include <algorithm>

#include "actors/cluster/rules/worker_roles.hpp"
#include "schema/actor/remote.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::cluster {
namespace {

constexpr Duration upstream_check_every = std::chrono::milliseconds(400);
constexpr Duration upstream_deadline = std::chrono::seconds(10);  // for one request
constexpr Duration forwarded_read_deadline = std::chrono::milliseconds(500);
constexpr Duration upstream_retry_first = std::chrono::milliseconds(2);
constexpr Duration upstream_retry_max = std::chrono::milliseconds(200);

}  // namespace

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
void UpstreamActor::ask(const NodeName& to, Request request, Duration deadline, Then then) {
  using Value = AnswerTo<Request>;
  request.reply = Reply<Value>([back = context().reentry(), then](Result<Value> answer) {
    back.post([then, answer = std::move(answer)]() mutable { then(std::move(answer)); }, "answer");
  });
  cluster_->request(to, std::move(request), deadline);
}

NodeName UpstreamActor::best_upstream() const {
  auto candidates = cluster_->linked_replicas();
  for (const auto& name : failed_) candidates.erase(name);
  return choose_upstream(*cluster_->directory.members(), cluster_->setup.self, candidates);
}

void UpstreamActor::choose() {
  if (best_upstream().empty()) failed_.clear();
  const NodeName before = std::exchange(upstream_, best_upstream());
  if (upstream_.empty()) return leave("");
  if (upstream_ != before) log_info("upstream", {{"node", upstream_}});
  healthy_at_ = context().now();
  poll();
}

void UpstreamActor::leave(const std::string& why) {
  if (!upstream_.empty()) {
    log_info("upstream_left", {{"node", upstream_}, {"reason", why}});
    failed_.insert(upstream_);
  }
  ++poll_;
  polling_ = false;
  retry_after_ = std::clamp(2 * retry_after_, upstream_retry_first, upstream_retry_max);
  context().later(
      retry_after_, [this] { choose(); }, "choose");
}

void UpstreamActor::poll() {
  polling_ = true;
  const ChangesRequest request{applied(), leader_, term_};
  ask(upstream_, request, upstream_deadline,
      [this, request, number = ++poll_](Result<ChangesAnswer> answer) {
        if (number != poll_) return;
        polling_ = false;
        // The cluster is idle. check() detects an upstream that hangs.
        if (answer.status().code() == Code::timeout) return poll();
        const Status valid =
            answer.ok() ? check_continues(*answer, request.applied) : answer.status();
        valid.ok() ? take(std::move(*answer)) : leave(valid.message());
      });
}

void UpstreamActor::take(ChangesAnswer answer) {
  leader_ = answer.leader;
  term_ = answer.term;
  publish_leader();
  if (answer.needs_snapshot) return fetch_snapshot(0);
  if (answer.entries.empty()) return poll();
  cluster_->setup.disk->apply(context().generation(), std::move(answer.entries),
                              std::move(answer.group),
                              [back = context().reentry(), this](LogIndex) {
                                back.post([this] { advanced(); }, "applied");
                              });
}

// The upstream sends the parts as it does to a new replica, and Transport receives them.
void UpstreamActor::fetch_snapshot(uint64_t parts_seen) {
  const FeedRequest request{cluster_->setup.self.id, applied().next(), parts_seen};
  ask(upstream_, request, upstream_deadline, [this](const Result<FeedProgress>& progress) {
    if (!progress.ok()) return leave(progress.status().message());
    progress->done ? install(progress->meta) : fetch_snapshot(progress->taken);
  });
}

void UpstreamActor::install(const raft::SnapshotMeta& meta) {
  auto& disk = *cluster_->setup.disk;
  if (meta.index <= applied() || !disk.staged(meta))
    return leave("its snapshot is incomplete or too old");
  raft::Save save;
  save.token = 1;
  save.snapshot = meta;
  // After an error, the disk ends the process.
  disk.write(context().generation(), std::move(save),
             [back = context().reentry(), this](const Status& status) {
               if (status.ok()) back.post([this] { advanced(); }, "installed");
             });
}

void UpstreamActor::advanced() {
  note_healthy();
  publish_leader();  // the leader may be a member that was unknown before
  poll();
}

void UpstreamActor::note_healthy() {
  healthy_at_ = context().now();
  timeout_ = upstream_timeout;
  retry_after_ = {};
  failed_.clear();
}

// An upstream that is cut off or cannot apply entries looks like an idle one. A read index tells
// them apart.
void UpstreamActor::check() {
  context().later(
      upstream_check_every, [this] { check(); }, "check");
  publish_leader();
  // The upstream is not blamed for a pause of this node.
  const MonoTime now = context().now();
  if (now - std::exchange(checked_at_, now) > upstream_check_every + pause_min) healthy_at_ = now;
  if (!polling_) return;
  if (now - healthy_at_ > timeout_) {
    timeout_ = std::min(2 * timeout_, upstream_timeout_max);
    return leave("it is behind the leader, or no leader answers");
  }
  // Without this, all workers would stay with the replica that they have reached first.
  if (std::exchange(links_changed_, false) && best_upstream() != upstream_) choose();
  if (!reading_) on(replica::ReadIndex{});
}

void UpstreamActor::link_changed() {
  links_changed_ = true;
  publish_leader();
}

// Like a follower, a worker has no leader while it cannot reach it.
void UpstreamActor::publish_leader() {
  const auto member = cluster_->directory.find(leader_);
  const bool reached = member && member->name != cluster_->name() && cluster_->is_up(member->name);
  const MemberId leader = reached ? leader_ : MemberId{};
  auto& leadership = *cluster_->setup.leadership;
  if (leadership.leader() == leader && leadership.term() == term_) return;
  leadership.set(leader, term_);
  cluster_->setup.proposer.send_unbounded(replica::LeaderChanged{leader, term_, false});
}

void UpstreamActor::on(const replica::ReadIndex& m) {
  if (reads_.size() >= forwarded_reads_max)
    return m.reply.answer(Status(Code::too_many_requests, "too many reads wait for the leader"));
  reads_.push_back(m.reply);
  forward_reads();
}

// The leader must take its commit index after a read has begun, so a read never joins a request
// that was already sent.
void UpstreamActor::forward_reads() {
  if (reading_ || reads_.empty()) return;
  auto finish = [this, reads = std::exchange(reads_, {})](Result<LogIndex> index) {
    reading_ = false;
    if (index.ok() && !*index) index = Status(Code::bad_request, "the read index is missing");
    if (!index.ok()) index = Status(Code::unavailable, index.status().message());
    if (index.ok() && *index <= applied()) note_healthy();
    for (const auto& read : reads) read.answer(index);
    forward_reads();
  };
  const auto leader = cluster_->directory.find(cluster_->setup.leadership->leader());
  if (!leader) return finish(Status(Code::unavailable, "no leader is known"));
  reading_ = true;
  ask(leader->name, ForwardedRead{}, forwarded_read_deadline, std::move(finish));
}

void UpstreamActor::on(const replica::GetStatus& m) {
  raft::RaftStatus status;
  status.id = cluster_->setup.self.id;
  status.leader = cluster_->setup.leadership->leader();
  status.term = term_;
  status.last = status.committed = status.applied = applied();
  status.first = status.last.next();
  if (const auto group = cluster_->setup.disk->log().snapshot()) {
    status.membership = group->membership;
    status.membership_index = group->membership_index;
  }
  m.reply.answer(status);
}

}  // namespace shoal::cluster
