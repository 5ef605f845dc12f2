#include "actors/cluster/inspection/views.hpp"

#include <algorithm>

#include "actors/cluster/context/peer_comparison.hpp"
#include "actors/cluster/inspection/gather.hpp"
#include "actors/cluster/rules/documents.hpp"
#include "actors/cluster/rules/placement.hpp"
#include "actors/runtime/supervision/message_tap.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "schema/base/actor_path.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::cluster {
namespace {

std::string role_of(const ClusterContext& cluster) {
  if (cluster.leads()) return "Leader";
  if (cluster.witness()) return "Witness";
  if (cluster.worker()) return "Worker";
  auto meta = cluster.setup.disk->log().snapshot();
  bool voter = meta && meta->membership.is_voter(cluster.setup.self.id);
  return voter ? "Voter" : "Learner";
}

ActorRow row_of(const ActorView& view) {
  ActorRow row{view.path,
               view.kind,
               std::string(actor_state_name(view.state)),
               view.restarts,
               view.generation,
               view.mailbox_depth,
               view.oldest_message,
               view.started,
               view.handled,
               view.quarantined,
               "",
               view.handling_message,
               view.cpu_time,
               view.handler_time,
               view.wait_time};
  if (view.last_crash) row.last_crash = view.last_crash->reason;
  if (const auto& last = view.recovery)
    row.last_death = DeathRow{last->generation, last->died_wall, last->noticed,
                              last->started,    last->working,   last->idle};
  return row;
}

std::vector<ActorRow> local_rows(const ClusterContext& cluster, const std::string& under) {
  std::vector<ActorRow> rows;
  for (const auto& view : cluster.setup.system->tree(under)) rows.push_back(row_of(view));
  return rows;
}

NodeStatus status_of(const ClusterContext& cluster, bool with_checks) {
  NodeStatus status{cluster.setup.self.id,
                    role_of(cluster),
                    cluster.setup.leadership->term(),
                    cluster.setup.disk->store().applied(),
                    cluster.setup.disk->held_at(),
                    LogIndex{cluster.notified.load()},
                    cluster.peer_observations.unheard_by(cluster.name())};
  if (cluster.worker()) status.notified = status.applied;
  cluster.setup.comparison->describe(status);
  cluster.setup.describe_faults(status);
  if (with_checks) status.checks = cluster.setup.checks();
  return status;
}

void ask_sampler(const ClusterContext& cluster, const SampleUsage& request) {
  if (cluster.setup.sampler.send(request) != Delivery::accepted)
    request.reply.answer(Status(Code::unavailable, "this node cannot measure pods now"));
}

struct InspectionAnswers {
  const ClusterContextPtr& cluster;
  void operator()(const GetNodeStatus& m) const {
    auto status = status_of(*cluster, m.with_checks);
    status.skips_entry = cluster->setup.disk->is_skipping(m.entry);  // read after `applied`
    m.reply.answer(std::move(status));
  }
  void operator()(const GetRaftReport& m) const { report_raft(cluster, m.reply); }
  void operator()(const ListActors& m) const { m.reply.answer(local_rows(*cluster, m.under)); }
  void operator()(const journal::Read& m) const { cluster->setup.read_journal(m); }
  void operator()(const PollTrace& m) const {
    if (m.poll.must_exist && !cluster->setup.system->find(m.poll.path))
      return m.reply.answer(Status(Code::not_found, "there is no actor " + m.poll.path));
    m.reply.answer(cluster->setup.system->tap().poll(m.poll, cluster->setup.clock->mono()));
  }
  void operator()(const SampleUsage& m) const {
    // Only the reply holds the link's credit, which bounds the calls to the runtime.
    if (m.reply) ask_sampler(*cluster, m);
  }
  void operator()(const FaultRequest& m) const { cluster->setup.serve_faults(m); }
  void operator()(const KillOwnProcess& m) const {
    if (!cluster->setup.kill_process)
      return m.reply.answer(Status(Code::conflict, "this node cannot kill its process"));
    log_warning("process_killed_on_request");
    cluster->setup.kill_process();
    m.reply.answer(Done{});
  }
  void operator()(const KillActor& m) const {
    const Status status = cluster->setup.system->kill(m.path);
    m.reply.answer(status.ok() ? Result<Done>(Done{}) : status);
  }
};

void list_subtree(const ClusterContextPtr& cluster, const std::string& under,
                  const Reply<std::string>& reply) {
  using Rows = std::vector<ActorRow>;
  const NodeName node = under.substr(0, under.find('/'));
  const auto answer = [cluster, under, node, reply](Result<Rows> rows) {
    if (!rows.ok())
      return reply.answer(Status(Code::unavailable, "node " + node + " does not answer"));
    reply.answer(actors_document(*rows, cluster->setup.clock->wall()));
  };
  if (node == cluster->name()) return answer(local_rows(*cluster, under));
  if (!cluster->directory.find(node)) return answer(Rows());
  cluster->inspect(node, ListActors{Reply<Rows>(answer), under}, view_deadline);
}

}  // namespace

void answer_inspection(const ClusterContextPtr& cluster, const Inspection& inspection) {
  std::visit(InspectionAnswers{cluster}, inspection);
}

void list_peers(const ClusterContextPtr& cluster, Reply<std::string> reply) {
  gather(cluster, cluster->directory.members(), GetNodeStatus{.with_checks = true},
         [cluster, reply](const std::map<NodeName, NodeStatus>& answers) {
           std::vector<PeerRow> rows;
           const auto members = cluster->directory.members();
           const auto placed = hosts(cluster->setup.shards->all(),
                                     cluster->setup.comparison->controller_hosts(*members));
           for (const auto& [name, member] : *members) {
             PeerRow row{member, {}, name == cluster->name()};
             for (const auto& [shard, host] : placed)
               if (host == name) row.shards.push_back(shard);
             if (row.connected) row.status = status_of(*cluster, true);
             if (auto answer = answers.find(name); answer != answers.end()) {
               row.status = answer->second;
               row.connected = true;
             }
             rows.push_back(std::move(row));
           }
           reply.answer(peers_document(rows));
         });
}

void list_actors(const ClusterContextPtr& cluster, const std::string& under,
                 Reply<std::string> reply) {
  if (!under.empty()) return list_subtree(cluster, under, reply);
  gather(cluster, cluster->directory.members(), ListActors{},
         [cluster, reply](const std::map<NodeName, std::vector<ActorRow>>& answers) {
           auto rows = local_rows(*cluster, "");
           for (const auto& [name, theirs] : answers)
             rows.insert(rows.end(), theirs.begin(), theirs.end());
           std::sort(rows.begin(), rows.end(),
                     [](const ActorRow& a, const ActorRow& b) { return a.path < b.path; });
           reply.answer(actors_document(rows, cluster->setup.clock->wall()));
         });
}

void report_raft(const ClusterContextPtr& cluster, Reply<RaftReport> reply) {
  auto respond = [cluster, reply](Result<raft::RaftStatus> raft) {
    const auto& log = cluster->setup.disk->log();
    RaftReport report;
    report.node = cluster->name();
    report.id = cluster->setup.self.id;
    if (raft.ok()) report.raft = std::move(*raft);
    report.log_first = log.first_index();
    report.log_last = log.last_index();
    report.applied = cluster->setup.disk->store().applied();
    if (cluster->worker()) {
      report.log_first = report.applied.next();
      report.log_last = report.applied;
    } else if (const auto offered = log.snapshot()) {
      report.offered = offered->index;
    }
    if (cluster->setup.self.has_replica()) {
      const auto state = cluster->snapshot();
      report.level =
          level_status(state, cluster->records.of(state)->all,
                       report.raft ? report.raft->membership.members() : std::vector<MemberId>());
    }
    auto members = cluster->directory.members();
    if (cluster->worker())
      members = std::make_shared<const Members>(without_workers(*members, cluster->name()));
    for (const auto& [name, one] : *members)
      report.members.push_back({name, one.id, one.zone, one.levels().lowest, one.levels().highest,
                                one.dead, one.worker});
    reply.answer(std::move(report));
  };
  cluster->setup.raft.send_unbounded(replica::GetStatus{Reply<raft::RaftStatus>(respond)});
}

void raft_status(const ClusterContextPtr& cluster, Reply<std::string> reply) {
  report_raft(
      cluster, Reply<RaftReport>([reply](const Result<RaftReport>& report) {
        reply.answer(report.ok() ? Result<std::string>(raft_item(*report)) : report.status());
      }));
}

void list_raft(const ClusterContextPtr& cluster, Reply<std::string> reply) {
  auto with_own = [cluster, reply](Result<RaftReport> own) {
    gather(cluster, cluster->directory.members(), GetRaftReport{},
           [cluster, reply, own](std::map<NodeName, RaftReport> reports) {
             if (own.ok()) reports[cluster->name()] = *own;
             reply.answer(raft_list(reports));
           });
  };
  report_raft(cluster, Reply<RaftReport>(with_own));
}

void ask_usage(const ClusterContextPtr& cluster, const usage::Namespaces& namespaces,
               Reply<usage::Samples> reply) {
  const auto with_own = [cluster, namespaces, reply](Result<usage::Samples> own) {
    gather(cluster, cluster->directory.members(), SampleUsage{namespaces},
           [reply, own = std::move(own)](std::map<NodeName, usage::Samples> answers) {
             usage::Samples all = own.ok() ? *own : usage::Samples();
             for (auto& [name, samples] : answers) all.merge(samples);
             reply.answer(std::move(all));
           });
  };
  ask_sampler(*cluster, {namespaces, Reply<usage::Samples>(with_own)});
}

void read_journals(const ClusterContextPtr& cluster, const std::string& namespace_,
                   std::function<void(std::map<NodeName, journal::Page>)> done) {
  gather(cluster, cluster->directory.members(), journal::Read{namespace_}, std::move(done));
}

void poll_trace(const ClusterContextPtr& cluster, tap::Poll poll, Reply<tap::Page> reply) {
  const NodeName node = poll.path.substr(0, poll.path.find('/'));
  const PollTrace request{std::move(poll), reply};
  if (node == cluster->name()) return answer_inspection(cluster, request);
  if (!cluster->directory.find(node))
    return reply.answer(Status(Code::not_found, "there is no node " + node));
  cluster->inspect(node, request, view_deadline);
}

void kill_actor(const ClusterContextPtr& cluster, const std::string& name, Reply<Done> reply) {
  const std::string path = actor_path(name);
  const NodeName node = path.substr(0, path.find('/'));
  if (node == cluster->name()) return answer_inspection(cluster, KillActor{path, reply});
  if (!cluster->directory.find(node))
    return reply.answer(Status(Code::not_found, "there is no node " + node));
  cluster->inspect(node, KillActor{path, reply}, view_deadline);
}

}  // namespace shoal::cluster
