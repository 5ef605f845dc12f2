#pragma once
// Cluster connects a node with the other members. It knows the members, manages the links to them
// and what they carry (Raft messages, writes for the leader, snapshots, requests for views), and
// provides the actors that manage membership, detect dead nodes and place controller shards. shoald
// sets up a node in this order:
//
//    1. log   = LogStore::open(rocks(DATA/log), random id)         the member id is part of the log
//    2. identity = cluster::enter_cluster({...})                   reads, creates or joins; blocks
//    3. disk  = Disk::create({..., first_membership = identity.first_membership,
//                  on_applied  = [&](const store::Applied& a) { cluster->applied(a); ...others },
//                  on_replaced = [&] { cluster->replaced(); ...others }})
//    4. refs  = make_ref<RaftActor>(), make_ref<ProposerActor>()   before the actors run
//    5. cluster = Cluster::create({...})                           opens the peer port
//    6. RaftSetup.peers = &cluster->peers(); the route of Raft and of the proposer is `cluster`
//    7. system->run(): raft, proposer, supervisor("cluster", {}, cluster->actors()), ...
//    8. to stop: first cluster->close(), which closes the links, then the system, then the disk
//
// Thread safe. Functions never block, except create() and close(). Callbacks run on any thread and
// must return quickly.

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/cluster/context/hosted_shards.hpp"
#include "actors/cluster/identity/identity.hpp"
#include "actors/cluster/keys/key_rotation.capnp.hpp"
#include "actors/cluster/rules/cluster_actors.capnp.hpp"
#include "actors/cluster/rules/peers.capnp.hpp"
#include "actors/cluster/rules/retention.hpp"
#include "actors/cluster/rules/roles.hpp"
#include "actors/cluster/rules/state_hashes.hpp"
#include "actors/cluster/usage/usage.hpp"
#include "actors/runtime/supervision/tree.hpp"
#include "actors/runtime/tap/tap.capnp.hpp"
#include "schema/actor/actor_spec.hpp"
#include "schema/actor/remote.hpp"
#include "schema/base/executor.hpp"
#include "schema/base/link.hpp"
#include "storage/disk_pressure/disk_pressure.hpp"
#include "storage/journal/journal.capnp.hpp"
#include "storage/replica/disk.hpp"
#include "storage/replica/handles.hpp"
#include "storage/replica/proposer_actor.hpp"
#include "storage/replica/raft_actor.hpp"

namespace shoal {
class System;
}
namespace shoal::link {
class LinkFaults;
}

namespace shoal::cluster {

class PeerComparison;

struct ClusterSetup {
  Identity identity;
  Member self;  // as passed to enter_cluster(), with_known_role()
  std::string listen_host = "0.0.0.0";
  uint16_t listen_port = 0;  // 0: any, for tests; then self.port is set to it
  // An additional address of some member (--join), besides those in the state. Port 0: none.
  PeerAddress seed;
  std::string data_dir;  // join-token is written here by the founder ("": not written)
  bool init = false;     // the node runs with --init, see save_cluster_note()
  std::optional<Ipv4Range> cluster_cidr;  // the range of all pods, if this node founds the cluster
  // The names and values of the flags that shoald was given. New nodes get the shared ones.
  std::vector<std::pair<std::string, std::string>> flags;
  // DATA/identity, where the members are kept for a node that lost its log ("": not kept).
  std::string identity_dir;
  const Clock* clock = nullptr;
  std::shared_ptr<PeerComparison> comparison;  // null: the Cluster creates one
  replica::Disk* disk = nullptr;
  Ref<replica::RaftActor::Mail> raft;
  replica::ProposerRef proposer;
  replica::Leadership* leadership = nullptr;
  std::shared_ptr<HostedShards> shards = std::make_shared<HostedShards>();
  Duration spread_after = cluster::spread_after;
  Duration extra_patience{};  // for slow networks: added to the limits for dead and stalled nodes
  uint32_t worker_simulated_nodes_max = 0;  // the limit that this replica grants to each worker
  Retention retention;
  // Reports the cluster's feature level to a witness, which cannot read it from its own state.
  // Called on the links' thread.
  std::function<void(uint32_t level)> on_feature_level;
  System* system = nullptr;  // runs this node's actors, which administrators can list and kill
  Ref<SamplerMail> sampler;  // null if this node runs no pods
  // Records the writes of the cluster's own actors. Null on a witness, which does not write.
  replica::WriteJournal* writes = nullptr;
  // Answers another node from the journal, on a thread that may be busy for some milliseconds.
  std::function<void(const journal::Read&)> read_journal = [](const journal::Read& read) {
    read.reply.answer(journal::Page{});
  };
  // Serves requests about this node's faults, and adds their fields to its status.
  std::function<void(const FaultRequest&)> serve_faults = [](const FaultRequest& request) {
    request.reply.answer(Status(Code::method_not_allowed, "this node has no faults"));
  };
  std::function<void(NodeStatus&)> describe_faults = [](NodeStatus&) {};
  // Returns whether the parts of this node work. Called on any thread; must not block.
  std::function<std::vector<Check>()> checks = [] { return std::vector<Check>(); };
  // Passes a review to the active process of an external controller on this node.
  std::function<void(const AskController&)> serve_review = [](const AskController&) {};
  // Called if this replica's state must not be used any more. It must then be rebuilt from other
  // members, after a restart of the process. Called at most once, from any thread.
  std::function<void(const std::string& why)> rebuild;
  // Ends the process when this node is no longer a member. If unset, membership is not checked.
  std::function<void(const Status& why)> end_membership;
  // Called when this node has got or lost its replica, after the members were saved with its new
  // role. The process must restart. May be called repeatedly, from any thread.
  std::function<void(bool worker)> change_role = [](bool) {};
  Ref<keys::KeysMail> keys_actor;  // carries out `shoal rotate`; null on a witness
  // Returns the current value of Secrets::rotated_keys, for a node that joins.
  std::function<std::string()> rotated_keys = [] { return std::string(); };
  // Returns the newest data key. Not set: keys are never rotated, so it is that of `identity`.
  std::function<std::string()> data_key;
  replica::CatchUp catch_up;
  // Answers IssueKubeconfig (schema/messages/admin.capnp). Not set on a witness.
  std::function<Result<std::string>(int64_t seconds, const std::string& server)> kubeconfig;
  // Kills this process soon, so that an answer can still be sent. Not set on a witness.
  std::function<void()> kill_process;
  // Number of entries between two state hashes that are compared.
  uint64_t hash_every = state_hash_every;
  metrics::Registry* metrics = nullptr;  // may be null
  // Returns the free space on the disk with this member's log and state; null: always enough.
  std::function<disk_pressure::DiskSpace()> disk_space;
  disk_pressure::DiskLimits disk_limits;
  // For the simulator. If null, uses real links and a thread that reads snapshots.
  std::function<Result<std::unique_ptr<Links>>(LinkCallbacks)> make_links;
  std::function<std::unique_ptr<Executor>()> make_snapshot_reader;
};

// The state of a replica that has stopped applying entries because the next one crashes it.
struct Held {
  LogIndex at;  // 0: it applies entries normally
  // Its state includes every acknowledged write (see rules/replica_position.hpp).
  bool readable = false;
};

// Serves the requests of workers. The link has authenticated `from`, which is a worker; everything
// in the request is untrusted. It runs on the links' thread, so it must only pass the request on,
// and it must bound the requests that wait for each worker.
using WorkerService = std::function<void(const Member& from, RemoteMessage request)>;

class Cluster : public replica::LeaderRoute {
 public:
  [[nodiscard]] static Result<std::unique_ptr<Cluster>> create(ClusterSetup setup);
  virtual void close() = 0;
  virtual uint16_t port() const = 0;

  virtual replica::PeerSender& peers() = 0;
  // Called on the executor that applies entries, when the new state can be read.
  virtual void applied(const store::Applied& applied) = 0;
  virtual void replaced() = 0;

  // Returns actors for the node's tree: "members" (manages members and voters), "watch" (declares
  // nodes dead or stalled), "placement" (starts controller shards) and "disk" (reports free space).
  // A witness and a worker have only the first and the last.
  virtual std::vector<ActorSpec> actors() = 0;
  // Returns the actors of real links (RealLinks::actors()). Call it once, before close().
  virtual std::vector<ActorSpec> link_actors() = 0;
  // The faults that are set in the result affect only real links.
  virtual std::shared_ptr<link::LinkFaults> link_faults() const = 0;
  // Returns the actor that a worker runs instead of RaftActor.
  virtual ActorSpec upstream(Ref<replica::RaftActor::Mail> mailbox) = 0;

  // On a replica: serves the requests for this target, which get `unavailable` until then.
  virtual void serve_workers(std::string_view target, WorkerService service) = 0;
  // On a worker: sends a request to that target of the upstream, once. Its reply gets `unavailable`
  // if there is no upstream or the worker leaves it, and `timeout` after the deadline.
  virtual void ask_upstream(std::string_view target, RemoteMessage request, Duration deadline) = 0;

  // All members, sorted by name. The node's own record contains its range of pod addresses.
  virtual Members members() const = 0;
  virtual bool connected(const NodeName& node) const = 0;
  virtual Duration round_trip(const NodeName& node) const = 0;  // zero: not known, or very short
  // The allowance (storage/raft/distance.hpp) for the farthest live replica or witness.
  virtual Duration allowance() const = 0;
  // Whether the leader cannot hear this node. If there is no leader, it returns is_partly_cut_off()
  // (rules/death.hpp).
  virtual bool partly_cut_off() const = 0;

  // Names the other members whose disks are too full to create objects, in the format of
  // disk_pressure::refusal. Empty if there are none.
  virtual std::string full_disks() const = 0;

  // Creates a join token that is valid for `life`. The text is a secret.
  virtual void make_join_token(Duration life, Reply<std::string> reply) = 0;
  // Answers a request of the shoal command that came through the API (admin/requests.hpp).
  // The caller must have checked that `user` is an administrator.
  virtual void administer(const std::string& user, std::string_view name, Bytes payload,
                          Reply<Bytes> reply) = 0;
  // Removes a member permanently: first its record, then its place in the Raft group. The others
  // remove a voter with a joint configuration change.
  virtual void leave(const NodeName& node, Reply<Done> reply) = 0;

  virtual Held held() const = 0;

  // These return the resources of shoal.dev/v1alpha1 as JSON documents of a List. Nodes that do not
  // answer within a second are missing in the list of actors, and are shown as not connected in the
  // list of peers.
  virtual void list_peers(Reply<std::string> reply) = 0;
  // Unless `under` is empty, it asks only one node, for that path and those below it.
  virtual void list_actors(const std::string& under, Reply<std::string> reply) = 0;
  // Merges the answers of the samplers of this node and of all that answer within a second.
  virtual void ask_usage(const usage::Namespaces& namespaces, Reply<usage::Samples> reply) = 0;
  // Asks the journals of all other nodes. Those that do not answer in time are missing.
  virtual void read_journals(const std::string& namespace_,
                             std::function<void(std::map<NodeName, journal::Page>)> done) = 0;
  // Asks the node of the traced actor. Returns not_found if there is no such node.
  virtual void poll_trace(tap::Poll poll, Reply<tap::Page> reply) = 0;
  // Passes the request to a member, which may be this node.
  virtual void ask_faults(const NodeName& node, const FaultRequest& request, Duration deadline) = 0;
  virtual void ask_controller(const NodeName& node, const AskController& request,
                              Duration deadline) = 0;
  // list_raft() returns the state of Raft on every node that answers, raft_status() only on this
  // one.
  virtual void list_raft(Reply<std::string> reply) = 0;
  virtual void raft_status(Reply<std::string> reply) = 0;
  // `name` is the name in the list: the actor's path with ':' instead of '/'. Returns not_found if
  // there is no such actor or if its node does not answer.
  virtual void kill_actor(const std::string& name, Reply<Done> reply) = 0;
};

}  // namespace shoal::cluster
