#include "storage/replica/raft_actor.hpp"

#include <algorithm>

#include "schema/actor/trace.hpp"
#include "schema/base/log/logging.hpp"
#include "storage/log/transaction.hpp"
#include "storage/raft/distance.hpp"
#include "storage/replica/paged_reader.hpp"
#include "storage/replica/replica_metrics.hpp"

namespace shoal::replica {
namespace {

// The lines of an election carry the monotonic time, so that its steps can be measured.
int64_t mono_ns(const Context& context) {
  return context.now().time_since_epoch().count();
}

}  // namespace

RaftActor::RaftActor(Context& context, std::shared_ptr<const RaftSetup> setup)
    : Actor(context), setup_(std::move(setup)) {
  // The contexts of reads must never repeat, neither between incarnations nor between members.
  next_read_ = this->context().random().next() | 1;
  if (setup_->metrics) metrics_ = std::make_unique<RaftMetrics>(*setup_->metrics);
}

RaftActor::~RaftActor() {
  setup_->leadership->set_sole_replica(false);
  setup_->peers->set_repeated_heartbeats({}, {});
}

Status RaftActor::start() {
  const auto self = incarnation();
  reader_ = std::make_shared<PagedReader>(
      setup_->disk->reader(), *setup_->read_executor, [self](PagedReader::Page page) {
        self.send(PageLoaded{page.from, std::move(page.entries)});
      });
  // Raft is created on the disk's executor, because it searches the log for memberships.
  const auto create = [self, config = config(), reader = reader_](Result<raft::Start> start) {
    if (!start.ok()) return self.send(LogOpened{start.status()});
    self.send(LogOpened{Status(), std::make_shared<raft::Raft>(config, *start, *reader),
                        start->applied, start->membership_as_of});
  };
  setup_->disk->open(context().generation(), create);
  return {};
}

void RaftActor::on(const PageLoaded& m) {
  (void)awake();
  reader_->offer({m.from, m.entries}, [this] {
    raft_->entries_loaded();
    drain();
  });
}

raft::Config RaftActor::config() {
  raft::Config config;
  config.id = setup_->id;
  config.seed = context().random().seed();
  config.election_ticks = setup_->timing.election_ticks;
  config.cache_bytes_max = setup_->cache_bytes_max;
  config.heartbeat_ticks = setup_->timing.heartbeat_ticks;
  config.evidence_step_ms = setup_->timing.evidence_step_ms;
  config.election_retry_ms = setup_->timing.election_retry_ms;
  config.stall_ticks = static_cast<int>(setup_->timing.disk_stall / setup_->timing.tick);
  config.repeated_heartbeats = true;
  return config;
}

void RaftActor::on(const LogOpened& m) {
  if (!m.status.ok()) context().die("the log cannot be opened: " + m.status.message());
  raft_ = m.instance;
  if (m.applied >= m.membership_as_of)
    setup_->machine->began(context().generation(), raft_->membership_at(m.applied));
  const auto& membership = raft_->membership();
  // The only voter need not wait for an election timeout, because there can be no other leader.
  if (membership.voters.size() == 1 && membership.voters[0] == setup_->id && !membership.joint())
    raft_->campaign();
  ticked_ = context().now();
  drain();
}

void RaftActor::follow_distance() {
  const Duration round_trip =
      raft::election_round_trip(raft_->membership(), setup_->id, raft_->leader(),
                                std::bind_front(&PeerSender::round_trip, setup_->peers));
  const Duration allowance = raft::allowance_for(round_trip);
  const Duration tick = setup_->timing.tick;
  raft_->set_distance(static_cast<int>((allowance + tick - 1ns) / tick),
                      static_cast<uint32_t>(std::min(round_trip, allowance) / 1ms));
}

// Raft gets skipped ticks, which have no effect, all at once before the next input.
void RaftActor::pass_time(int ticks_max) {
  const auto passed = (context().now() - ticked_) / setup_->timing.tick;
  const auto ticks = std::clamp<int64_t>(passed, 0, ticks_max);
  std::vector<std::pair<MemberId, MonoTime>> heard;
  for (MemberId peer : repeating_) heard.emplace_back(peer, setup_->peers->heard(peer));
  for (int64_t i = 0; i < ticks; ++i) {
    const auto since = std::exchange(ticked_, ticked_ + setup_->timing.tick);
    for (const auto& [peer, at] : heard)
      if (at > since) raft_->heard(peer);
    raft_->tick();
  }
  if (!repeating_.empty()) setup_->peers->renew_repeated_heartbeats(repeat_until());
}

// Longer than the longest sleep of an idle member (Raft::idle_ticks).
MonoTime RaftActor::repeat_until() const {
  return context().now() + setup_->timing.tick * (2 * setup_->timing.election_ticks);
}

void RaftActor::repeat_heartbeats(std::vector<raft::RepeatedHeartbeat> repeated_heartbeats) {
  repeating_.clear();
  for (const auto& repeated : repeated_heartbeats)
    repeating_.push_back(repeated.leader == setup_->id ? repeated.follower : repeated.leader);
  setup_->peers->set_repeated_heartbeats(std::move(repeated_heartbeats), repeat_until());
}

// Called before an input. A tick that is due right now is left to the timer, because the input may
// be the leader's heartbeat.
bool RaftActor::awake() {
  if (raft_) pass_time(raft_->idle_ticks() - 1);
  return raft_ != nullptr;
}

bool RaftActor::warm() const {
  return raft_ && raft_->leader();
}

void RaftActor::wake_in_time() {
  const int ticks = waiting_.empty() ? raft_->idle_ticks() : 1;
  const auto due = std::max(ticked_ + setup_->timing.tick * ticks, context().now());
  if (waking_ != MonoTime{} && waking_ <= due) return;
  waking_ = due;
  const TraceScope no_request({});  // otherwise, all later ticks would inherit the current one
  send_later(due - context().now(), Tick{++wakings_});
}

void RaftActor::on(const ElectionTimer& m) {
  (void)awake();
  raft_->woken(m.id);
  drain();
}

void RaftActor::on(const Tick& m) {
  if (m.number != wakings_) return;
  waking_ = {};
  follow_distance();
  pass_time(2 * setup_->timing.election_ticks);
  // After a long pause of the process, most of the missed ticks are skipped.
  ticked_ = std::max(ticked_, context().now() - setup_->timing.tick);
  awaited_ = {};
  flush_submits();
  drain();
}

void RaftActor::on(const PeerMessage& m) {
  if (!awake()) return;
  // Without its parts, a snapshot cannot be installed. The sender tries again.
  if (m.message.snapshot && !setup_->disk->claim_snapshot(*m.message.snapshot)) return;
  raft_->step(m.message);
  if (awaited_) flush_submits();
  drain();
}

void RaftActor::on(const Submit& m) {
  if (!awake() || !raft_->is_leader()) return;
  for (const Bytes& transaction : m.transactions) {
    if (waiting_bytes_ + transaction.size() > submits_waiting_max_bytes) break;
    waiting_bytes_ += transaction.size();
    waiting_.push_back(transaction);
  }
  flush_submits();
  drain();
}

bool RaftActor::may_propose() const {
  return writes_under_way_ < writes_under_way_max &&
         (raft_->committed() >= awaited_ || waiting_bytes_ >= entry_bytes_max);
}

// Creates one entry from the waiting transactions, unless they have to wait for the previous one.
void RaftActor::flush_submits() {
  while (raft_ && !waiting_.empty() && may_propose()) {
    if (!raft_->is_leader()) return drop_submits();
    std::vector<Bytes> batch;
    size_t bytes = 0;
    while (!waiting_.empty() && batch.size() < log::entry_transactions_max &&
           (batch.empty() || bytes + waiting_.front().size() <= entry_bytes_max)) {
      bytes += waiting_.front().size();
      batch.push_back(std::move(waiting_.front()));
      waiting_.pop_front();
    }
    auto proposed = raft_->propose(setup_->make_entry(batch, context().wall()));
    if (proposed.ok()) {
      if (metrics_) metrics_->entry_transactions.observe(static_cast<double>(batch.size()));
      waiting_bytes_ -= bytes;
      awaited_ = batch.size() >= busy_entry_transactions ? proposed->index : LogIndex{};
      drain();
      continue;
    }
    // A leadership transfer is in progress, or too much is uncommitted. The transactions keep their
    // order and wait for the next tick or finished write.
    waiting_.insert(waiting_.begin(), batch.begin(), batch.end());
    return;
  }
}

void RaftActor::drop_submits() {
  if (metrics_) metrics_->submits_dropped.add(waiting_.size());
  waiting_.clear();
  waiting_bytes_ = 0;
  awaited_ = {};
}

void RaftActor::on(const ReadIndex& m) {
  if (!awake())
    return m.reply.answer(Status(Code::unavailable, "this node is still opening its log"));
  uint64_t read = next_read_;
  next_read_ += 2;
  if (auto status = raft_->read_index(read); !status.ok()) return m.reply.answer(status);
  reads_.emplace(read, m.reply);
  drain();
}

void RaftActor::answer_reads(const std::vector<raft::ReadState>& states) {
  for (const raft::ReadState& state : states) {
    auto found = reads_.find(state.context);
    if (found == reads_.end()) continue;
    if (state.failed && metrics_) metrics_->reads_failed.add();
    if (state.failed)
      found->second.answer(Status(Code::unavailable, "leadership moved; try again"));
    else
      found->second.answer(state.index);
    reads_.erase(found);
  }
}

void RaftActor::on(const ChangeMembers& m) {
  if (!awake())
    return m.reply.answer(Status(Code::unavailable, "this node is still opening its log"));
  auto proposed = raft_->propose_conf_change(m.change);
  update_sole_replica();  // before other members learn of the change
  if (proposed.ok())
    m.reply.answer(Done{});
  else
    m.reply.answer(proposed.status());
  drain();
}

void RaftActor::on(const TransferLeadership& m) {
  if (!awake())
    return m.reply.answer(Status(Code::unavailable, "this node is still opening its log"));
  auto status = raft_->transfer_leadership(m.to);
  if (status.ok())
    m.reply.answer(Done{});
  else
    m.reply.answer(status);
  drain();
}

void RaftActor::on(const GetStatus& m) {
  if (!awake())
    return m.reply.answer(Status(Code::unavailable, "this node is still opening its log"));
  m.reply.answer(raft_->status());
}

void RaftActor::on(const PeerRefused& m) {
  if (!awake()) return;
  if (m.peer == raft_->leader() && !refusal_logged_) {
    refusal_logged_ = true;
    log_info("raft_peer_refused",
             {{"mono_ns", mono_ns(context())}, {"term", raft_->term()}, {"peer", m.peer}});
  }
  raft_->peer_link_refused(m.peer);
  drain();
}

void RaftActor::on(const PeerReached& m) {
  if (!awake()) return;
  raft_->peer_link_up(m.peer);
}

// A large message delays the heartbeats behind it, so its progress counts as one. A follower counts
// only bytes that it receives: the leader's link confirms sent bytes even if its Raft actor hangs.
void RaftActor::on(const PeerBusy& m) {
  if (!awake() || !(m.incoming || raft_->is_leader())) return;
  raft_->heard(m.peer);
  drain();
}

void RaftActor::on(const PeerUnreachable& m) {
  if (!awake()) return;
  raft_->report_unreachable(m.peer);
  drain();
}

void RaftActor::on(const SnapshotReport& m) {
  if (!awake()) return;
  raft_->report_snapshot(m.peer, m.delivered);
  drain();
}

void RaftActor::on(const Stalled& m) {
  if (!awake()) return;
  raft_->set_stalled(m.stalled);
  drain();
}

void RaftActor::drain() {
  while (raft_->has_ready()) carry_out(raft_->take_ready());
  seek_skip();
  if (metrics_) measure();
  wake_in_time();
}

// A held replica continues when it finds a record in the log that skips the entry.
void RaftActor::seek_skip() {
  if (!raft_->held_at() || seeking_ || raft_->readable() <= sought_) return;
  seeking_ = true;
  sought_ = raft_->readable();
  setup_->machine->seek_skip(context().generation(), sought_,
                             [self = incarnation()](bool found) { self.send(SkipSought{found}); });
}

void RaftActor::on(const SkipSought& m) {
  seeking_ = false;
  if (m.found) raft_->release();
  drain();
}

void RaftActor::carry_out(raft::Ready ready) {
  if (ready.repeated_heartbeats) repeat_heartbeats(*std::move(ready.repeated_heartbeats));
  if (ready.soft_state) announce(*ready.soft_state);
  for (const auto& message : ready.send_now) setup_->peers->send(message);
  write(std::move(ready.save), std::move(ready.send_after_save));
  if (!ready.apply.empty()) {
    auto membership = raft_->membership_at(ready.apply.back().index);
    setup_->machine->apply(context().generation(), std::move(ready.apply), std::move(membership),
                           [self = incarnation(), began = context().now()](LogIndex index) {
                             self.send(EntriesApplied{index, began});
                           });
  }
  answer_reads(ready.read_states);
  if (ready.wake)
    send_later(std::chrono::milliseconds(ready.wake->milliseconds), ElectionTimer{ready.wake->id});
  log_first_commit();
}

void RaftActor::write(raft::Save save, std::vector<raft::Message> after) {
  if (!save.empty()) {
    last_write_ = save.token;
    ++writes_under_way_;
    // Other saves need no sync, so their time says little about the disk.
    auto on_saved = save.entries.empty() ? nullptr : setup_->on_saved;
    setup_->disk->write(
        context().generation(), std::move(save),
        [self = incarnation(), token = last_write_, began = context().now(),
         on_saved = std::move(on_saved), clock = &context().clock()](Status status) {
          if (on_saved) on_saved(clock->mono() - began);
          self.send(LogSaved{token, began, std::move(status)});
        });
  }
  if (last_saved_ == last_write_) {
    for (const auto& message : after) setup_->peers->send(message);
  } else if (!after.empty()) {
    after_.emplace_back(last_write_, std::move(after));
  }
}

void RaftActor::on(const LogSaved& m) {
  if (metrics_) metrics_->save_seconds.observe(context().now() - m.began);
  if (!m.status.ok()) context().die("the log cannot be written: " + m.status.message());
  (void)awake();
  --writes_under_way_;
  last_saved_ = m.save;
  while (!after_.empty() && after_.front().first <= last_saved_) {
    for (const auto& message : after_.front().second) setup_->peers->send(message);
    after_.pop_front();
  }
  raft_->saved(m.save);
  flush_submits();
  drain();
}

void RaftActor::on(const EntriesApplied& m) {
  if (metrics_) metrics_->applied(context().now() - m.began);
  raft_->applied(m.index);
  update_sole_replica();
  drain();
}

void RaftActor::announce(const raft::SoftState& state) {
  log_election(state);
  if (metrics_ && state.leader && state.leader != setup_->leadership->leader())
    metrics_->leader_changes.add();
  setup_->leadership->set(state.leader, raft_->term());
  if (state.role != raft::Role::leader) drop_submits();
  update_sole_replica();
  const LeaderChanged change{state.leader, raft_->term(), state.role == raft::Role::leader};
  setup_->route->leader_changed(change);
  setup_->proposer.send_unbounded(change);
}

void RaftActor::log_election(const raft::SoftState& state) {
  if (state.leader) {
    refusal_logged_ = campaign_logged_ = false;
    opening_ = {};
  }
  if (state.role == raft::Role::leader) {
    opening_ = raft_->status().last;
    log_info("elected", {{"mono_ns", mono_ns(context())}, {"term", raft_->term()}});
  } else if (state.role != raft::Role::follower && !campaign_logged_) {
    campaign_logged_ = true;
    log_info("campaign", {{"mono_ns", mono_ns(context())}, {"term", raft_->term()}});
  }
}

void RaftActor::log_first_commit() {
  if (!opening_ || raft_->committed() < opening_) return;
  log_info("first_commit",
           {{"mono_ns", mono_ns(context())}, {"term", raft_->term()}, {"index", opening_}});
  opening_ = {};
}

void RaftActor::measure() {
  auto set = [](metrics::Gauge& gauge, auto value) { gauge.set(static_cast<int64_t>(value)); };
  set(metrics_->committed, raft_->committed().value);
  set(metrics_->submits_waiting, waiting_.size());
  set(metrics_->submit_bytes_waiting, waiting_bytes_);
  set(metrics_->saves_under_way, writes_under_way_);
  set(metrics_->reads_waiting, reads_.size());
}

void RaftActor::update_sole_replica() {
  if (!raft_->is_leader() || raft_->membership().voters.size() > 1)
    return setup_->leadership->set_sole_replica(false);
  auto status = raft_->status();
  const auto& members = status.membership;
  // When an entry of this term is applied, all entries of earlier terms are applied, too.
  bool caught_up = status.applied && status.applied == status.committed;
  const bool sole = members.members().size() == 1 && !members.joint();
  setup_->leadership->set_sole_replica(sole && (setup_->leadership->sole_replica() || caught_up));
}

}  // namespace shoal::replica
