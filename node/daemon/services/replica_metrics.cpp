// Metrics about the replica and the actors.

#include <algorithm>
#include <map>

#include "actors/cluster/rules/member.hpp"
#include "node/daemon/services/node_metrics.hpp"
#include "storage/store/late_writes.hpp"

namespace shoal::daemon {
namespace {

void measure_leadership(metrics::Registry& registry, node::State& state) {
  auto& leadership = state.leadership();
  registry.gauge_read("etcd_server_has_leader", "Whether this node knows a leader",
                      [&leadership] { return leadership.leader() ? 1.0 : 0.0; });
  registry.gauge_read("etcd_server_is_leader", "Whether this node leads", [&] {
    return leadership.leader() && leadership.leader() == state.member() ? 1.0 : 0.0;
  });
  registry.gauge_read("shoal_raft_term", "The term of Raft that this node is in",
                      [&leadership] { return static_cast<double>(leadership.term().value); });
  registry.gauge_read("etcd_server_proposals_applied_total",
                      "Index of the newest log entry that this node has applied",
                      [&state] { return static_cast<double>(state.store().applied().value); });
}

void measure_held(metrics::Registry& registry, node::State& state) {
  registry.gauge_read(
      "shoal_apply_held_index",
      "Index of the log entry that repeatedly crashed this node and is not applied; 0: none",
      [&state] { return static_cast<double>(state.disk().held_at().value); });
}

void measure_content(metrics::Registry& registry, node::State& state) {
  const auto number = [&state](auto read) {
    return [&state, read] { return static_cast<double>(read(state)); };
  };
  registry.gauge_read("etcd_debugging_mvcc_current_revision", "The revision this node has applied",
                      number([](node::State& s) { return s.store().snapshot().revision().value; }));
  registry.gauge_read("etcd_debugging_mvcc_compact_revision",
                      "The revision up to which history has been compacted",
                      number([](node::State& s) { return s.store().window().horizon().value; }));
  registry.gauge_read("etcd_debugging_mvcc_keys_total", "Objects this node holds",
                      number([](node::State& s) { return s.store().snapshot().count(""); }));
  registry.gauge_read("shoal_watch_window_changes", "Number of changes in the history for watches",
                      number([](node::State& s) { return s.store().window().count(); }));
  registry.gauge_read("shoal_watch_window_bytes", "Size of the history for watches, in bytes",
                      number([](node::State& s) { return s.store().window().bytes(); }));
  registry.gauge_read("etcd_mvcc_db_total_size_in_bytes", "Size of the state database, in bytes",
                      number([](node::State& s) { return s.state_bytes(); }));
  registry.gauge_read("shoal_log_size_bytes", "Size of the log, in bytes",
                      number([](node::State& s) { return s.log_bytes(); }));
  registry.gauge_read("shoal_late_commits",
                      "Transactions of a deposed controller that took effect; must be 0",
                      number([](node::State& s) {
                        return s.store().snapshot().counter(store::late_commits_counter);
                      }));
}

void measure_members(metrics::Registry& registry, node::State& state) {
  registry.gauges_read(
      "shoal_member_declared_dead", "Whether the leader has declared a replica or witness dead",
      {"member"}, [&state](const metrics::Registry::Emit& emit) {
        for (const auto& [name, member] : cluster::members_of(state.store().snapshot()))
          if (!member.worker) emit({name}, member.dead ? 1 : 0);
      });
  registry.gauges_read(
      "shoal_member_clock_differs", "Whether the clock of a member differs from the others",
      {"member"}, [&state](const metrics::Registry::Emit& emit) {
        for (const auto& [name, member] : cluster::members_of(state.store().snapshot())) {
          const bool differs = member.clock != cluster::ClockVerdict::agrees;
          if (differs || !member.worker) emit({name}, differs ? 1 : 0);
        }
      });
}

}  // namespace

void measure_disk(metrics::Registry& registry, std::function<disk_pressure::DiskSpace()> space) {
  registry.gauge_read("shoal_disk_available_bytes", "Free space on the data disk, in bytes",
                      [space] { return static_cast<double>(space().free); });
  registry.gauge_read("shoal_disk_size_bytes", "Size of the data disk, in bytes",
                      [space] { return static_cast<double>(space().size); });
}

namespace {

struct Branch {
  size_t actors = 0, letters = 0, degraded = 0;
  uint64_t restarts = 0;
  Duration oldest{};
};

// Returns "controllers" for "n1/controllers/deployment/shard-0", and an empty string for the root.
std::string_view branch_of(std::string_view path) {
  auto slash = path.find('/');
  if (slash == std::string_view::npos) return {};
  path.remove_prefix(slash + 1);
  return path.substr(0, path.find('/'));
}

using Branches = std::map<std::string, Branch, std::less<>>;

Branches branches_of(const std::vector<ActorView>& tree) {
  Branches branches;
  for (const auto& actor : tree) {
    auto name = branch_of(actor.path);
    if (name.empty()) continue;
    auto& branch = branches[std::string(name)];
    ++branch.actors;
    branch.letters += actor.mailbox_depth;
    branch.degraded += actor.state == ActorState::degraded;
    branch.restarts += actor.restarts;
    branch.oldest = std::max(branch.oldest, actor.oldest_message);
  }
  return branches;
}

}  // namespace

void measure_replica(metrics::Registry& registry, node::State& state) {
  measure_leadership(registry, state);
  measure_held(registry, state);
  measure_members(registry, state);
  measure_content(registry, state);
}

void measure_actors(metrics::Registry& registry, std::function<std::vector<ActorView>()> tree) {
  // One walk of the tree serves all gauges of a page. The registry renders one page at a time.
  struct Walk {
    uint64_t number = 0;
    Branches branches;
  };
  const auto walk = std::make_shared<Walk>();
  auto by_branch = [&](std::string_view name, std::string_view help, auto value) {
    auto read = [tree, value, walk,
                 shown = uint64_t{0}](const metrics::Registry::Emit& emit) mutable {
      if (shown == walk->number) *walk = {shown + 1, branches_of(tree())};
      shown = walk->number;
      for (const auto& [name, branch] : walk->branches) emit({name}, value(branch));
    };
    registry.gauges_read(name, help, {"branch"}, std::move(read));
  };
  by_branch("shoal_actors", "Actors in one top-level branch of the supervision tree",
            [](const Branch& branch) { return static_cast<double>(branch.actors); });
  by_branch("shoal_actors_degraded",
            "Actors of a branch that failed too often and are restarted slowly",
            [](const Branch& branch) { return static_cast<double>(branch.degraded); });
  by_branch("shoal_actor_restarts", "Restarts of the current actors of a branch",
            [](const Branch& branch) { return static_cast<double>(branch.restarts); });
  by_branch("shoal_mailbox_letters", "Messages that wait in the mailboxes of a branch",
            [](const Branch& branch) { return static_cast<double>(branch.letters); });
  by_branch(
      "shoal_mailbox_oldest_seconds", "Age of the oldest message in the mailboxes of a branch",
      [](const Branch& branch) { return std::chrono::duration<double>(branch.oldest).count(); });
}

ApplyMetrics::ApplyMetrics(metrics::Registry& r)
    : committed_(r.counter("etcd_mvcc_txn_total", "Transactions that took effect")),
      repeated_(r.counter("shoal_transactions_repeated_total",
                          "Duplicate transactions, which were answered with their first outcome")),
      refused_(r.counters("shoal_transactions_refused_total",
                          "Refused transactions, by the precondition or rule that refused them",
                          {"refusal"})),
      puts_(r.counter("etcd_mvcc_put_total", "Objects written")),
      deletes_(r.counter("etcd_mvcc_delete_total", "Objects deleted")) {}

void ApplyMetrics::count(const store::Applied& applied) {
  uint64_t committed = 0, repeated = 0, puts = 0;
  for (const auto& one : applied.outcomes) {
    if (one.repeated)
      ++repeated;
    else if (one.outcome.committed())
      ++committed;
    else
      refused_.with({store::to_string(one.outcome.refusal)}).add();
  }
  for (const auto& change : applied.changes) puts += change.after != nullptr;
  if (committed) committed_.add(committed);
  if (repeated) repeated_.add(repeated);
  if (puts) puts_.add(puts);
  if (applied.changes.size() > puts) deletes_.add(applied.changes.size() - puts);
}

}  // namespace shoal::daemon
