#include "actors/cluster/inspection/views.hpp"

#include <algorithm>

#include "actors/cluster/inspection/gather.hpp"
#include "actors/cluster/rules/documents.hpp"
#include "actors/cluster/rules/placement.hpp"
#include "actors/cluster/rules/raft_document.hpp"
#include "schema/base/actor_path.hpp"

namespace shoal::cluster {
namespace {

std::string role_of(const ClusterContext& cluster) {
  if (cluster.leads()) return "Leader";
  if (cluster.witness()) return "Witness";
  if (cluster.edge()) return "Edge";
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
               view.handling_message};
  if (view.last_crash) row.last_crash = view.last_crash->reason;
  return row;
}

std::vector<ActorRow> local_rows(const ClusterContext& cluster) {
  std::vector<ActorRow> rows;
  if (!cluster.setup.tree) return rows;
  for (const auto& view : cluster.setup.tree()) rows.push_back(row_of(view));
  return rows;
}

NodeStatus status_of(const ClusterContext& cluster) {
  return {cluster.setup.self.id,
          role_of(cluster),
          cluster.setup.leadership->term(),
          cluster.setup.disk->store().applied(),
          cluster.setup.disk->held_at(),
          LogIndex{cluster.notified.load()},
          cluster.peer_observations.unheard_by(cluster.name())};
}

}  // namespace

Bytes local_status(const ClusterContext& cluster) {
  return encode(status_of(cluster));
}
Bytes local_tree(const ClusterContext& cluster) {
  return encode(local_rows(cluster));
}

void list_peers(const ClusterContextPtr& cluster, Reply<std::string> reply) {
  gather(cluster, PeerFrame::status, LinkClass::control,
         [cluster, reply](const std::map<NodeName, Bytes>& answers) {
           std::vector<PeerRow> rows;
           const auto members = cluster->directory.members();
           const auto placed = hosts(cluster->setup.shards.shards, shard_hosts(*members));
           for (const auto& [name, member] : *members) {
             PeerRow row{member, {}, name == cluster->name()};
             for (const auto& [shard, host] : placed)
               if (host == name) row.shards.push_back(shard);
             if (row.connected) row.status = status_of(*cluster);
             auto answer = answers.find(name);
             auto status = answer == answers.end() ? Result<NodeStatus>(Code::unavailable, "")
                                                   : decode_node_status(answer->second);
             if (status.ok()) row.status = std::move(*status), row.connected = true;
             rows.push_back(std::move(row));
           }
           reply.answer(peers_document(rows));
         });
}

void list_actors(const ClusterContextPtr& cluster, Reply<std::string> reply) {
  gather(cluster, PeerFrame::actor_tree, LinkClass::bulk,
         [cluster, reply](const std::map<NodeName, Bytes>& answers) {
           auto rows = local_rows(*cluster);
           for (const auto& [name, answer] : answers) {
             auto theirs = decode_actor_rows(answer);
             if (theirs.ok()) rows.insert(rows.end(), theirs->begin(), theirs->end());
           }
           std::sort(rows.begin(), rows.end(),
                     [](const ActorRow& a, const ActorRow& b) { return a.path < b.path; });
           reply.answer(actors_document(rows, cluster->setup.clock->wall()));
         });
}

void raft_status(const ClusterContextPtr& cluster, Reply<std::string> reply) {
  auto respond = [cluster, reply](Result<raft::RaftStatus> raft) {
    const auto& log = cluster->setup.disk->log();
    RaftReport report;
    report.node = cluster->name();
    report.id = cluster->setup.self.id;
    if (raft.ok()) report.raft = std::move(*raft);
    report.log_first = log.first_index();
    report.log_last = log.last_index();
    report.applied = cluster->setup.disk->store().applied();
    if (cluster->edge()) {
      report.log_first = report.applied.next();
      report.log_last = report.applied;
    } else {
      report.offered = log.snapshot();
    }
    if (!cluster->witness())
      report.level =
          level_status(cluster->snapshot(),
                       report.raft ? report.raft->membership.members() : std::vector<MemberId>());
    reply.answer(raft_item(report, *cluster->directory.members()));
  };
  cluster->setup.raft.send_unbounded(replica::GetStatus{Reply<raft::RaftStatus>(respond)});
}

void list_raft(const ClusterContextPtr& cluster, Reply<std::string> reply) {
  auto with_own = [cluster, reply](Result<std::string> own) {
    gather(cluster, PeerFrame::raft_status, LinkClass::control,
           [cluster, reply, own](const std::map<NodeName, Bytes>& answers) {
             std::map<NodeName, std::string> items;
             if (own.ok()) items[cluster->name()] = *own;
             for (const auto& [name, answer] : answers) items[name] = answer.view();
             std::vector<std::string> sorted;
             for (auto& [name, item] : items) sorted.push_back(std::move(item));
             reply.answer(raft_list(sorted));
           });
  };
  raft_status(cluster, Reply<std::string>(with_own));
}

void ask_usage(const ClusterContextPtr& cluster, const Bytes& question,
               Reply<std::vector<Bytes>> reply) {
  const auto with_own = [cluster, question, reply](Result<Bytes> own) {
    const auto finish = [reply, own](const std::map<NodeName, Bytes>& answers) {
      std::vector<Bytes> all;
      if (own.ok()) all.push_back(*own);
      for (const auto& [name, answer] : answers) all.push_back(answer);
      reply.answer(std::move(all));
    };
    gather(cluster, PeerFrame::pod_usage, LinkClass::bulk, finish, question);
  };
  cluster->setup.usage(question, Reply<Bytes>(with_own));
}

void answer_usage(const ClusterContextPtr& cluster, const NodeName& from, const Frame& request) {
  const auto respond = [cluster, from, request](Result<Bytes> samples) {
    cluster->respond(from, request, std::move(samples), LinkClass::bulk);
  };
  cluster->setup.usage(request.payload, Reply<Bytes>(respond));
}

void kill_actor(const ClusterContextPtr& cluster, const std::string& name, Reply<Done> reply) {
  const std::string path = actor_path(name);
  const NodeName node = path.substr(0, path.find('/'));
  if (node == cluster->name()) {
    auto status = cluster->setup.kill ? cluster->setup.kill(path)
                                      : Status(Code::unavailable, "no actor can be killed here");
    return status.ok() ? reply.answer(Done{}) : reply.answer(status);
  }
  if (!cluster->directory.find(node))
    return reply.answer(Status(Code::not_found, "there is no node " + node));
  cluster->request(node, PeerFrame::actor_kill, Bytes::copy(path), LinkClass::control,
                   view_deadline, [reply](Result<Frame> answer) {
                     if (answer.ok())
                       reply.answer(Done{});
                     else
                       reply.answer(answer.status());
                   });
}

}  // namespace shoal::cluster
