#include "actors/cluster/failure_detection/failure_detector_actor.hpp"

#include "actors/cluster/context/peer_comparison.hpp"
#include "schema/base/backoff.hpp"
#include "schema/base/log/logging.hpp"
#include "storage/log/transaction.hpp"
#include "storage/planted/planted.hpp"

namespace shoal::cluster {
namespace {

constexpr Duration watch_round = std::chrono::milliseconds(200);
constexpr Duration watch_soon = std::chrono::milliseconds(20);
constexpr Duration member_ask_gap = watch_round / 2;
constexpr Duration member_ask_deadline = std::chrono::seconds(2);
// The leader's verdict about itself must reach the log before its term ends.
constexpr Duration hand_over_delay = std::chrono::milliseconds(100);
constexpr Duration hand_over_gap = std::chrono::seconds(1);
constexpr Duration disk_probe_gap = std::chrono::seconds(2);
constexpr Duration write_backoff_first = std::chrono::milliseconds(50);
constexpr Duration write_backoff_max = std::chrono::seconds(1);
constexpr Duration write_backoff_reset = std::chrono::seconds(2);  // without a write
constexpr Duration report_gap = std::chrono::seconds(2);
constexpr Duration worker_report_gap = std::chrono::seconds(10);
constexpr Duration yield_gap = std::chrono::seconds(20);
constexpr size_t verdicts_in_flight_max = 128;
constexpr size_t node_cache_bytes_max = 4u << 20;

static_assert(2 * watch_round < pause_min);

std::set<NodeName> workers_without_node(const Members& members, const store::Snapshot& state) {
  std::set<NodeName> joining;
  for (const auto& [name, member] : members)
    if (member.worker && !state.get("/nodes/" + name)) joining.insert(name);
  return joining;
}

std::map<NodeName, Duration> allowances_of(const Members& members, const RoundTrips& round_trips) {
  std::map<NodeName, Duration> allowances;
  for (const auto& [name, member] : members)
    if (const Duration allowance = round_trips.allowance(name); allowance > Duration())
      allowances[name] = allowance;
  return allowances;
}

StallDetector stall_detector(Duration extra_patience) {
  StallRules rules;
  for (Duration* limit : {&rules.held_state, &rules.lag_max, &rules.keeps_up_lag,
                          &rules.worker_lag_max, &rules.worker_keeps_up_lag})
    *limit += extra_patience;
  return StallDetector(rules);
}

void take_report(const ClusterContextPtr& cluster, const Member& from, MonoTime asked,
                 const Result<NodeStatus>& status) {
  PeerComparison& comparison = *cluster->setup.comparison;
  const Duration took = comparison.mono() - asked;
  // If this node was paused, the answer can be older than its deadline.
  if (!status.ok() || took > clock_reading_error) return;
  cluster->round_trips.note_answer(from.name, took);
  const bool ignored_zones = comparison.ignores_zones(from.name);
  comparison.note_report(from, *status);
  if (comparison.ignores_zones(from.name) != ignored_zones) cluster->notify_actors();
}

}  // namespace

FailureDetectorActor::FailureDetectorActor(Context& context, ClusterContextPtr cluster)
    : Actor(context),
      cluster_(std::move(cluster)),
      cache_(std::make_shared<objects::Cache>(node_cache_bytes_max)),
      rounds_(context, watch_soon, watch_round, [this] { reconcile(); }) {}

Status FailureDetectorActor::start() {
  rounds_.begin();
  return {};
}

void FailureDetectorActor::on(const CheckLiveness&) {
  reconcile();
}

void FailureDetectorActor::reconcile() {
  const MonoTime now = context().now();
  // All actors that poll do so at multiples of their period, so that the process wakes up less.
  rounds_.check(now + watch_round - now.time_since_epoch() % watch_round);
  const MonoTime running_since = cluster_->peer_observations.note_running(now);
  flaps_.follow(*cluster_->directory.members(), now);
  collect_reports();
  if (!cluster_->leads()) return leader_state_.reset();
  if (leader_state_ && leader_state_->term != cluster_->setup.leadership->term())
    leader_state_.reset();
  if (leader_state_ && leader_state_->leader.running_since != running_since) {
    leader_state_->leader.running_since = running_since;
    leader_state_->stalls = stall_detector(cluster_->setup.extra_patience);
  }
  if (leader_state_) judge();
  if (asking_raft_) return;
  asking_raft_ = true;
  cluster_->setup.raft.send_unbounded(replica::GetStatus{
      reply_here<raft::RaftStatus>(status_deadline, [this](Result<raft::RaftStatus> status) {
        asking_raft_ = false;
        if (status.ok()) take_status(*status);
      })});
}

// The role and the term come from one answer, so a verdict never gets the term of a successor.
void FailureDetectorActor::take_status(const raft::RaftStatus& status) {
  if (status.role != raft::Role::leader) return leader_state_.reset();
  if (!leader_state_ || leader_state_->term != status.term) {
    const MonoTime running_since = cluster_->peer_observations.running_since(context().now());
    leader_state_ = LeaderState{status.term,
                                {cluster_->name(), {}, running_since},
                                stall_detector(cluster_->setup.extra_patience)};
    rounds_.soon();
  }
  leader_state_->leader.group = status.membership;
  leader_state_->stalls.note_committed(status.committed, context().now());
}

void FailureDetectorActor::judge() {
  const MonoTime now = context().now();
  leader_state_->stalls.note_applied(cluster_->name(), LogIndex{cluster_->notified.load()}, now);
  const objects::View view(cluster_->snapshot(), cache_);
  const auto stored = cluster_->records.of(view.snapshot());
  const Members& members = stored->all;
  const auto seen = cluster_->peer_observations.seen();
  const auto restarts = leader_state_->restarts.decide(nodes_.announced_restarts(view), now);
  DeathRules rules{.planned_restarts = restarts.valid,
                   .joining = workers_without_node(members, view.snapshot()),
                   .allowances = allowances_of(members, cluster_->round_trips)};
  rules.grace_silent += cluster_->setup.extra_patience;
  rules.reconnect += cluster_->setup.extra_patience;
  auto deaths = decide_deaths(members, seen, leader_state_->leader, now, rules);
  flaps_.hold_back(deaths, cluster_->name(), now);
  leader_state_->stalls.set_allowances(rules.allowances);
  const auto stalls = leader_state_->stalls.decide(members, deaths.suspected, now);
  Members wanted = members;
  for (const auto& name : deaths.dead) wanted.at(name).dead = true;
  for (const auto& name : deaths.back) wanted.at(name).dead = false;
  for (const auto& name : stalls.stalled) wanted.at(name).stalled = true;
  for (const auto& name : stalls.recovered) wanted.at(name).stalled = false;
  judge_clocks(wanted);
  reconcile(view, members, wanted, restarts.expired);
  if (stalls.stalled.contains(cluster_->name()))
    hand_over(members, stalls.keeping_up);
  else
    yield_to_better_voter(members, stalls.keeping_up);
  yield_to_majority_zone(members, seen, stalls.keeping_up, rules);
  std::erase_if(leader_state_->asked,
                [&](const auto& each) { return now - each.second >= member_ask_gap; });
  for (const auto& name : stalls.ask) ask(name);
  // Observations are sent when they change, and that message may have been lost.
  if (deaths.disputed || !deaths.suspected.empty())
    for (const auto& [name, member] : members)
      if (!member.dead && !member.worker) ask(name);
  // A node that has lost only the leader must be declared stalled, so that its addresses move.
  if (deaths.disputed || deaths.ask_again) probe_disks();
  if (deaths.ask_again) rounds_.check(*deaths.ask_again);
}

// Only the leader asks the workers, because there may be a thousand.
void FailureDetectorActor::collect_reports() {
  const MonoTime now = context().now();
  const auto& comparison = cluster_->setup.comparison;
  const auto members =
      cluster_->leads() ? cluster_->directory.members() : cluster_->directory.group();
  comparison->follow(*members);
  const Status clock = comparison->check_clock();
  const bool began_to_differ = own_clock_ok_ && !clock.ok();
  own_clock_ok_ = clock.ok();
  if (began_to_differ) {
    log_warning("own_clock_differs", {{"reason", clock.message()}});
    reports_asked_.clear();  // the other clocks may have been set, too
  }
  std::erase_if(reports_asked_, [&](const auto& each) {
    const auto member = members->find(each.first);
    return member == members->end() || now - each.second >= report_gap_of(member->second);
  });
  for (const auto& [name, member] : *members) {
    if (name == cluster_->name() || reports_asked_.contains(name) || !cluster_->is_up(name))
      continue;
    reports_asked_[name] = now;
    const Reply<NodeStatus> reply(
        std::bind_front(take_report, cluster_, member, comparison->mono()));
    const GetNodeStatus question{.reply = reply, .round_trip = cluster_->round_trips.to(name)};
    cluster_->inspect(name, question, clock_reading_error);
  }
}

// The first reports follow each other quickly, so that the round trip is known soon.
Duration FailureDetectorActor::report_gap_of(const Member& member) const {
  const Duration usual = member.worker ? worker_report_gap : report_gap;
  return cluster_->round_trips.is_measured(member.name) ? usual : usual / 10;
}

// A verdict waits for the next reports, because all clocks may have been set at the same time.
void FailureDetectorActor::judge_clocks(Members& wanted) {
  const MonoTime now = context().now();
  const auto before = std::exchange(leader_state_->clock_changes, {});
  for (const auto& [name, verdict] : cluster_->setup.comparison->clock_verdicts()) {
    const auto member = wanted.find(name);
    if (member == wanted.end() || member->second.dead || member->second.clock == verdict) continue;
    if (!before.contains(name)) reports_asked_.erase(name);
    const MonoTime since = before.contains(name) ? before.at(name) : now;
    leader_state_->clock_changes[name] = since;
    if (now - since >= 2 * report_gap) member->second.clock = verdict;
  }
}

// The leader's clock dates Events and log entries, and every write waits for its disk.
void FailureDetectorActor::yield_to_better_voter(const Members& members,
                                                 const std::vector<NodeName>& keeping_up) {
  const auto self = members.find(cluster_->name());
  if (self == members.end() || context().now() < yields_again_) return;
  const bool wrong_clock = self->second.clock == ClockVerdict::wrong;
  const raft::Membership& group = leader_state_->leader.group;
  auto better = wrong_clock ? keeping_up : cluster_->setup.comparison->much_faster_members();
  std::erase_if(better, [&](const NodeName& name) {
    return !members.contains(name) || !group.is_voter(members.at(name).id);
  });
  // Without a fast majority, the writes of the next leader would wait for a slow disk, too.
  if (!wrong_clock && 2 * better.size() <= group.voters.size()) return;
  for (const NodeName& name : better) {
    if (members.at(name).stands_back() || std::ranges::count(keeping_up, name) == 0) continue;
    yields_again_ = context().now() + yield_gap;
    log_warning("leader_yields",
                {{"successor", name},
                 {"reason", wrong_clock ? "its clock is wrong" : "its disk is much slower"}});
    return cluster_->setup.raft.send_unbounded(
        replica::TransferLeadership{members.at(name).id, {}});
  }
}

// The successor must have no reason to give up the leadership again.
void FailureDetectorActor::yield_to_majority_zone(const Members& members, const Observations& seen,
                                                  std::vector<NodeName> keeping_up,
                                                  const DeathRules& rules) {
  auto better = better_placed_voters(members, leader_state_->leader, seen, std::move(keeping_up));
  std::erase_if(better, [&](const NodeName& name) {
    return rules.planned_restarts.contains(name) ||
           cluster_->disks.reported()[name].state != disk_pressure::DiskState::ok ||
           cluster_->setup.comparison->has_much_slower_disk(name);
  });
  const auto successor = zone_handover_.due(leader_state_->term, better, context().now());
  if (!successor) return;
  const Member& member = members.at(*successor);
  log_info("leader_moves_to_zone", {{"successor", member.name}, {"zone", member.zone}});
  cluster_->setup.raft.send_unbounded(replica::TransferLeadership{member.id, {}});
}

// Asks a member for its position in the log, and for the members that it does not hear.
void FailureDetectorActor::ask(const NodeName& name) {
  if (name == cluster_->name() || !leader_state_->asked.try_emplace(name, context().now()).second)
    return;
  const Reply<NodeStatus> reply(
      [back = context().reentry(), cluster = cluster_, this, name](Result<NodeStatus> status) {
        if (!status.ok()) return;
        cluster->receive_unheard(name, status->unheard);
        back.post(
            [this, name, index = status->notified] {
              if (leader_state_) leader_state_->stalls.note_applied(name, index, context().now());
            },
            "position");
      });
  cluster_->inspect(name, GetNodeStatus{reply},
                    member_ask_deadline + cluster_->setup.extra_patience);
}

// In an idle cluster, a disk may hang unnoticed. An empty transaction reveals that during the grace
// period of a suspected node, so that working controllers take over its pods when it is dead.
void FailureDetectorActor::probe_disks() {
  if (context().now() - leader_state_->probed < disk_probe_gap) return;
  leader_state_->probed = context().now();
  cluster_->propose({}, write_timeout, [](const auto&) {});
}

// A leader that does not apply the log decides about an old state.
void FailureDetectorActor::hand_over(const Members& members,
                                     const std::vector<NodeName>& keeping_up) {
  if (planted::on(planted::Bug::leadership_kept_with_hung_disk)) return;
  if (context().now() - leader_state_->handed_over < hand_over_gap) return;
  const auto successor = std::ranges::find_if(keeping_up, [&](const NodeName& name) {
    return leader_state_->leader.group.is_voter(members.at(name).id);
  });
  if (successor == keeping_up.end()) return;
  leader_state_->handed_over = context().now();
  log_warning("leader_stalled", {{"successor", *successor}});
  context().later(
      hand_over_delay,
      [this, to = members.at(*successor).id] {
        cluster_->setup.raft.send_unbounded(replica::TransferLeadership{to, {}});
      },
      "hand over");
}

void FailureDetectorActor::reconcile(const objects::View& view, const Members& stored,
                                     const Members& wanted,
                                     const std::set<NodeName>& expired_restarts) {
  std::erase_if(leader_state_->writes, [&](const auto& each) {
    return !each.second.in_flight && context().now() - each.second.ended >= write_backoff_reset;
  });
  auto outdated = nodes_.outdated(view, wanted, cluster_->name(), expired_restarts);
  for (const auto& [name, member] : wanted) {
    auto nodes = outdated.extract(name);
    if (nodes.empty() && member == stored.at(name)) continue;
    write(view, name, &stored.at(name), &member,
          nodes.empty() ? OutdatedNodes{state_of(member), {}} : std::move(nodes.mapped()));
  }
  for (auto& [host, nodes] : outdated) write(view, host, nullptr, nullptr, std::move(nodes));
}

// `stored` and `wanted` are null if the host is no longer a member.
void FailureDetectorActor::write(const objects::View& view, const NodeName& host,
                                 const Member* stored, const Member* wanted,
                                 OutdatedNodes outdated) {
  const bool verdict = stored && *stored != *wanted;
  const bool lost = outdated.host == HostState::lost;
  if (planted::on(planted::Bug::verdict_after_own_pause) && lost && !verdict) return;
  const auto in_flight = std::ranges::count_if(
      leader_state_->writes, [](const auto& each) { return each.second.in_flight; });
  if (static_cast<size_t>(in_flight) >= verdicts_in_flight_max) return;
  Writes& writes = leader_state_->writes[host];
  if (writes.in_flight) return;
  const MonoTime due = writes.ended + (verdict ? write_backoff_first : writes.backoff);
  if (due > context().now()) return rounds_.check(due);
  // A Node that keeps changing must not delay the verdict.
  if (verdict && writes.failed) outdated.nodes.clear();
  auto transaction =
      correct_nodes(view, host, outdated, cluster_->setup.comparison->wall(), context().random());
  // The backoff grows while the same Nodes are corrected again, because a client undoes that.
  const bool advances = verdict || transaction.preconditions.size() < outdated.nodes.size();
  writes.backoff = advances ? write_backoff_first
                            : next_backoff(write_backoff_first, write_backoff_max, writes.backoff);
  const auto record = view.snapshot().get(member_key(host));
  if (verdict)
    put_member(transaction, *wanted, record);
  else if (record)
    transaction.preconditions.push_back(
        log::precondition::AtRevision{record->key, record->revision});
  else
    transaction.preconditions.push_back(log::precondition::Absent{member_key(host)});
  // Writes of the dead node are refused from now on, also if its Node needs no change.
  if (verdict && lost && (outdated.nodes.empty() || outdated.nodes.front() != host))
    transaction.records.push_back(
        log::record::NodeEpochRaise{host, view.snapshot().node_epoch(host).next()});
  // Every node logs stalls itself (placement_actor.hpp).
  const Verdict logged = !stored                        ? Verdict::not_member
                         : stored->dead == wanted->dead ? Verdict::none
                         : wanted->dead                 ? Verdict::dead
                                                        : Verdict::back;
  propose(host, std::move(transaction), logged);
}

void FailureDetectorActor::log_verdict(const NodeName& host, Verdict verdict) {
  if (verdict == Verdict::dead) log_warning("node_declared_dead", {{"node", host}});
  if (verdict == Verdict::back) log_info("node_back", {{"node", host}});
  if (verdict == Verdict::not_member) log_info("node_not_member", {{"node", host}});
}

void FailureDetectorActor::propose(const NodeName& host, log::Transaction transaction,
                                   Verdict verdict) {
  if (!planted::on(planted::Bug::verdict_after_own_pause))
    transaction.preconditions.push_back(log::in_term(leader_state_->term));
  leader_state_->writes[host].in_flight = true;
  auto reply = reply_here<store::Outcome>(
      2 * write_timeout, [this, host, verdict](Result<store::Outcome> outcome) {
        const bool committed = outcome.ok() && outcome->committed();
        if (committed) log_verdict(host, verdict);
        if (!leader_state_) return;
        Writes& writes = leader_state_->writes[host];
        writes = {false, !committed, context().now(), writes.backoff};
        rounds_.soon();
      });
  const char* reason = verdict == Verdict::dead         ? "declared dead"
                       : verdict == Verdict::back       ? "declared alive again"
                       : verdict == Verdict::not_member ? "no longer a member"
                                                        : "health of the member recorded";
  cluster_->propose(std::move(transaction), write_timeout,
                    [reply](Result<store::Outcome> outcome) { reply.answer(std::move(outcome)); },
                    {{journal::Trigger::observation}, reason});
}

}  // namespace shoal::cluster
