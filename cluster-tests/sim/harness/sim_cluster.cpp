#include "cluster-tests/sim/harness/sim_cluster.hpp"

#include <algorithm>

#include "actors/cluster/rules/join.hpp"
#include "actors/cluster/rules/roles.hpp"
#include "cluster-tests/sim/harness/administrator.hpp"
#include "schema/base/invariant.hpp"
#include "storage/raft/config_change.hpp"
#include "storage/raft/quorum.hpp"

namespace shoal::sim {
namespace {

// Applies the changes that follow `index` in the log to `membership`, which is that of `index`.
raft::Membership newest_membership(const log::LogStore& log, LogIndex index,
                                   raft::Membership membership) {
  if (log.last_index() <= index) return membership;
  for (const auto& entry : log.entries(index.next(), log.last_index().next(), SIZE_MAX)) {
    if (entry.kind != raft::EntryKind::conf_change) continue;
    const auto change = raft::decode_conf_change(entry.data);
    if (!change.ok()) continue;
    if (const auto after = raft::change_membership(membership, *change); after.ok())
      membership = *after;
  }
  return membership;
}

constexpr Duration unconfirmed_max = 1s;
constexpr Duration worker_lag_max = 1500ms;
constexpr uint64_t appended_ahead_max = 64;  // entries; a later change cannot have been known yet
constexpr size_t scan_bytes_max = 4 << 20;

std::string state_text(SimNode& node) {
  if (!node.up()) return " down";
  if (node.paused()) return " paused";

  const auto status = node.status();
  std::string text = " term " + std::to_string(status.term.value) + " log " +
                     std::to_string(status.first.value) + ".." + std::to_string(status.last.value) +
                     " committed " + std::to_string(status.committed.value) + " applied " +
                     std::to_string(node.store().applied().value) + " of " +
                     std::to_string(status.membership.voters.size()) + " voters";
  if (!status.membership.is_voter(status.id))
    text += status.membership.is_learner(status.id) ? ", a learner" : ", not in its own membership";
  if (status.leader == status.id) text += ", leads";
  if (!status.leader) text += ", knows no leader";
  return text;
}

std::string progress_text(const raft::PeerStatus& peer) {
  return "state " + std::to_string(static_cast<int>(peer.state)) + " match " +
         std::to_string(peer.match.value) + " next " + std::to_string(peer.next.value) +
         " snapshot " + std::to_string(peer.pending_snapshot.value) +
         (peer.recently_active ? "" : " silent") + (peer.paused ? " paused" : "");
}

}  // namespace

SimCluster::SimCluster(uint64_t seed, size_t nodes, size_t spares, size_t workers, bool witness,
                       std::string_view zones)
    : random_(seed), founders_(nodes) {
  std::vector<cluster::Member> members;
  std::vector<NodeName> names;
  cluster::Members first;
  raft::Membership voters;
  for (size_t i = 0; i < nodes + spares + workers; ++i) {
    cluster::Member member;
    member.name = names.emplace_back("n" + std::to_string(i + 1));
    member.id = {random_.next() | 1};
    member.pin = std::string(cluster::pin_bytes, static_cast<char>('1' + i));
    member.worker = i >= nodes + spares;
    member.witness = witness && i + 1 == nodes;
    member.host = "10.0.0." + std::to_string(i + 1);
    member.port = 7443;
    member.zone = zones[std::min(i, zones.size() - 1)];
    member.pod_cidr = "10.244." + std::to_string(i) + ".0/24";
    // The run begins during an upgrade: some nodes run the old program until they restart.
    const bool of_before = i < nodes && i % 2 == 0;
    member.set_levels({log::level_first, of_before ? log::level_first : log::Levels{}.highest});
    members.push_back(member);
    if (i >= nodes) continue;
    first.emplace(member.name, member);
    voters.voters.push_back(member.id);
    if (member.witness) voters.witnesses.push_back(member.id);
  }
  std::sort(voters.voters.begin(), voters.voters.end());
  replicas_.began_with(voters);
  network_ = std::make_unique<Network>(loop_, Random(random_.next()), names);
  for (const auto& member : members) network_->place(member.name, member.zone);
  for (auto& member : members)
    nodes_.push_back(std::make_unique<SimNode>(
        NodeParts{member, first, random_.next(), &loop_, network_.get(), events()}));
  for (size_t i = nodes + spares; i < nodes_.size(); ++i) nodes_[i]->want(true);
}

NodeEvents SimCluster::events() {
  NodeEvents events;
  events.led = [this](const std::string& node, Term term) { replicas_.led(node, term); };
  events.applied = [this](const std::string& node, const raft::Entry& entry,
                          const store::Applied& applied, uint64_t hash) {
    replicas_.applied(node, entry, applied, hash);
    if (applied.index <= committed_) return;
    committed_ = applied.index;
    committed_at_[committed_] = loop_.now();
    for (const auto& listener : on_committed_) listener(entry, applied);
  };
  events.started = [this](const std::string& node) {
    worker_states_.worker_started(node);
    for (const auto& each : nodes_)
      if (each->name() == node && !each->worker())
        replicas_.started(node, each->id(), each->log().state().hard_state.term);
    on_started_(node);
  };
  events.has_state = [this](const cluster::Member& node, const store::Snapshot& state) {
    node.worker ? worker_states_.worker_has(node, state) : worker_states_.replica_has(state);
  };
  events.installed = [this](const std::string& node, const store::Store& store) {
    ++snapshots_;
    replicas_.installed(node, store.applied(), store.state_hash());
  };
  events.membership = [this](const std::string& node, const std::vector<raft::Entry>& entries,
                             const raft::SnapshotMeta& meta) {
    replicas_.membership(node, entries, meta);
  };
  events.crashed = [this](const std::string&, const CrashReport& report) {
    ++deaths_;
    if (is_broken_invariant(report.reason))
      violations_.add("invariants_hold", report.path + ": " + report.reason);
  };
  events.cannot_start = [this](const std::string& node, const std::string& why) {
    violations_.add("every_death_is_answered", node + " cannot start: " + why);
  };
  events.rebuilt = [this](const std::string& name, const std::string& why) {
    for (auto& node : nodes_)
      if (node->name() == name) note_lost_disks(*node);
    violations_.add("no_replica_finds_itself_wrong", name + ": " + why);
  };
  events.join = [this](const cluster::Member& self,
                       std::function<void(Result<cluster::Members>)> done) {
    join(self, std::move(done));
  };
  return events;
}

// Asks another running node, chosen at random. The caller retries.
void SimCluster::join(const cluster::Member& self,
                      std::function<void(Result<cluster::Members>)> done) {
  auto place = random_.below(nodes_.size());
  for (size_t i = 0; i < nodes_.size(); ++i, ++place)
    if (const auto& node = *nodes_[place % nodes_.size()];
        node.serves() && node.name() != self.name)
      break;
  auto& at = *nodes_[place % nodes_.size()];
  cluster::JoinRequest request{std::string(join_token_id), std::string(join_token_secret), self};
  network_->join(self.name, at.name(), {self.pin, self.host, cluster::encode(request)},
                 [done = std::move(done)](Result<Bytes> bytes) {
                   if (!bytes.ok()) return done(bytes.status());
                   auto answer = cluster::decode_join_answer(*bytes);
                   if (!answer.ok()) return done(answer.status());
                   done(std::move(answer->members));
                 });
}

SimCluster::~SimCluster() {
  for (auto& node : nodes_) node->end();
}

void SimCluster::found_from_disks(SimNode& founder, LogIndex index) {
  for (auto& node : nodes_) {
    node->want(false);
    node->upgrade_program();
    if (node.get() != &founder) node->lose_disks();
  }
  founder.found_from_disks();
  raft::Membership alone;
  alone.voters = {founder.id()};
  replicas_.began_with(alone, index);
  committed_ = index;
}

void SimCluster::start() {
  for (auto& node : nodes_) node->start();
}

void SimCluster::settle() {
  for (auto& node : nodes_) loop_.trace(node->run_ready());
}

// Advances to the next moment with an event, at most to `end`, and runs its events.
void SimCluster::step(Duration end) {
  settle();
  check_unconfirmed(loop_.now() - unconfirmed_max);
  if (network_->saw_message_storm() && !storm_reported_) {
    storm_reported_ = true;
    violations_.add("no_storm", "more than " + std::to_string(deliveries_max) +
                                    " messages in one simulated second");
  }
  Duration next = std::min(end, loop_.next().value_or(end));
  for (auto& node : nodes_) next = std::min(next, node->next_timer().value_or(end));
  loop_.advance(next);
  for (auto& node : nodes_) node->fire_timers();
  loop_.run_due();
}

void SimCluster::run_for(Duration d) {
  Duration end = loop_.now() + d;
  while (loop_.now() < end && !(stop_at_first_ && !violations_.empty())) step(end);
  settle();
}

bool SimCluster::run_until(Duration limit, const std::function<bool()>& done) {
  Duration end = loop_.now() + limit;
  for (settle(); !done(); settle()) {
    if (loop_.now() >= end || (stop_at_first_ && !violations_.empty())) return false;
    step(std::min(end, loop_.now() + 10ms));
  }
  return true;
}

SimNode* SimCluster::leader() {
  SimNode* best = nullptr;
  for (auto& node : nodes_) {
    if (!node->up() || node->paused() || node->leadership().leader() != node->id()) continue;
    if (!best || node->leadership().term() > best->leadership().term()) best = node.get();
  }
  return best;
}

std::optional<objects::View> SimCluster::newest_view() {
  for (auto& node : nodes_)
    if (node->serves() && node->store().applied() >= committed_)
      return objects::View(node->store().snapshot(), cache_);
  return std::nullopt;
}

bool SimCluster::is_majority(const std::function<bool(size_t node)>& counts) {
  auto votes = [&](MemberId id) -> std::optional<bool> {
    for (size_t i = 0; i < nodes_.size(); ++i)
      if (nodes_[i]->id() == id) return counts(i);
    return false;
  };
  const auto wins = [&](const raft::Membership& membership) {
    return raft::quorum_vote(membership, votes) == raft::VoteResult::won;
  };
  const raft::Membership& committed = replicas_.membership_at(committed_);
  for (size_t i = 0; i < nodes_.size(); ++i)
    if (counts(i) && nodes_[i]->serves() &&
        !wins(newest_membership(nodes_[i]->log(), committed_, committed)))
      return false;
  return wins(committed);
}

// Entries that change nothing for a worker reach it only about once a second.
bool SimCluster::has_caught_up(SimNode& node, SimNode& leader) {
  const LogIndex applied = node.store().applied();
  if (!node.worker() || !applied) return applied == leader.log().last_index();
  const auto missed = committed_at_.upper_bound(applied);
  return missed == committed_at_.end() || loop_.now() - missed->second < worker_lag_max;
}

bool SimCluster::converged() {
  SimNode* leads = leader();
  if (!leads) return false;
  return std::all_of(nodes_.begin(), nodes_.end(), [&](const auto& node) {
    if (!node->wanted()) return !node->up();
    return node->up() && !node->paused() && node->leadership().leader() == leads->id() &&
           has_caught_up(*node, *leads);
  });
}

bool SimCluster::membership_settled() {
  SimNode* leads = leader();
  if (!leads) return false;
  const auto membership = leads->status().membership;
  size_t members = 0;
  for (const auto& node : nodes_) {
    if (!node->wanted() || node->worker()) continue;
    if (!membership.contains(node->id())) return false;
    ++members;
  }
  return !membership.joint() && membership.members().size() == members &&
         membership.voters.size() >= cluster::voters_wanted(members);
}

std::string SimCluster::describe() {
  std::string out;
  for (const auto& node : nodes_) {
    out += "; " + node->name() + (node->wanted() ? "" : " (not a member)");
    out += state_text(*node);
  }
  SimNode* leads = leader();
  if (!leads) return out;
  for (const auto& [name, member] : leads->cluster().members())
    if (member.dead) out += "; " + name + " is declared dead";
  for (const auto& peer : leads->status().peers)
    for (const auto& node : nodes_)
      if (node->id() == peer.id)
        out += "; the leader's progress of " + node->name() + ": " + progress_text(peer);
  return out;
}

bool SimCluster::can_lose_a_disk() {
  if (!converged() || !membership_settled()) return false;
  const auto status = leader()->status();
  if (status.membership.voters.size() < 3 || status.committed < status.membership_index)
    return false;
  return std::all_of(nodes_.begin(), nodes_.end(), [&](const auto& node) {
    return !node->wanted() || node->worker() ||
           node->status().membership_index == status.membership_index;
  });
}

void SimCluster::note_lost_disks(SimNode& node) {
  if (auto log = log::LogStore::open(node.log_disk().open(), node.id()); log.ok())
    lost_logs_[node.id()] = (*log)->last_index();
}

bool SimCluster::quorum_holds(const raft::Membership& membership, LogIndex index, Term term) {
  auto holds = [&](MemberId id) -> std::optional<bool> {
    auto lost = lost_logs_.find(id);
    if (lost != lost_logs_.end() && index <= lost->second) return true;
    for (const auto& node : nodes_)
      if (node->id() == id) return node->holds(index, term);
    return false;
  };
  return raft::quorum_vote(membership, holds) == raft::VoteResult::won;
}

// The leader committed the entry under the membership in force at that index, or under a later one
// that was already in its log.
bool SimCluster::on_quorum(LogIndex index, Term term) {
  if (quorum_holds(replicas_.membership_at(index), index, term)) return true;
  for (const auto& node : nodes_) {
    const auto* log = node->log_on_disk();  // also of dead nodes, since the leader may have died
    if (!log) continue;
    auto membership = replicas_.membership_at(index);
    for (const auto& entry : log->entries(index.next(), log->last_index().next(), scan_bytes_max)) {
      if (entry.kind != raft::EntryKind::conf_change) continue;
      auto change = raft::decode_conf_change(entry.data);
      auto after = change.ok() ? raft::change_membership(membership, *change)
                               : Result<raft::Membership>(change.status());
      if (!after.ok()) continue;
      membership = std::move(*after);
      if (quorum_holds(membership, index, term)) return true;
    }
  }
  return false;
}

void SimCluster::note_unconfirmed(LogIndex index, Term term) {
  UnconfirmedEntry entry{index, loop_.now(), {}, who_holds(index, term)};
  for (const auto& [id, last] : lost_logs_)
    if (index <= last) entry.holders.insert(id);
  for (const auto& node : nodes_)
    if (node->holds(index, term)) entry.holders.insert(node->id());
  unconfirmed_.push_back(std::move(entry));
}

void SimCluster::check_unconfirmed(Duration before) {
  for (; !unconfirmed_.empty() && unconfirmed_.front().since <= before; unconfirmed_.pop_front()) {
    const auto& entry = unconfirmed_.front();
    auto held = [&](MemberId id) -> std::optional<bool> { return entry.holders.contains(id); };
    bool explained = false;
    for (uint64_t ahead = 1; ahead <= appended_ahead_max && !explained; ++ahead)
      explained = raft::quorum_vote(replicas_.membership_at({entry.index.value + ahead}), held) ==
                  raft::VoteResult::won;
    if (!explained)
      violations_.add("committed_is_durable",
                      "index " + std::to_string(entry.index.value) +
                          ": the entry was applied, but was not on the disks of a quorum," +
                          entry.who);
  }
}

std::string SimCluster::who_holds(LogIndex index, Term term) {
  std::string out = " under " + raft::to_string(replicas_.membership_at(index));
  for (const auto& node : nodes_) {
    const auto* log = node->log_on_disk();
    out += "; " + node->name() + " " + std::to_string(node->id().value) +
           (node->up() ? "" : " down") +
           (node->holds(index, term) ? " has the entry" : " lacks the entry");
    if (log)
      out += ", log " + std::to_string(log->first_index().value) + ".." +
             std::to_string(log->last_index().value);
  }
  return out;
}

void SimCluster::every_death_is_answered() {
  for (auto& node : nodes_) {
    if (!node->up()) continue;
    for (const auto& actor : node->system().tree())
      if (actor.state != ActorState::running)
        violations_.add("every_death_is_answered",
                        actor.path + " is " + std::string(actor_state_name(actor.state)));
  }
}

void SimCluster::compare() {
  for (auto& node : nodes_) {
    if (!node->up()) continue;
    const auto& log = node->log();
    auto from = log.first_index();
    while (from <= log.last_index()) {
      auto entries = log.entries(from, log.last_index().next(), 1 << 20);
      if (entries.empty()) break;
      replicas_.log(node->name(), entries);
      from = entries.back().index.next();
    }
  }
}

}  // namespace shoal::sim
