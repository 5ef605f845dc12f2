#pragma once
// ClusterContext contains what the parts of a node's Cluster share. There is one per node. Parts
// and callbacks hold a shared pointer to it, so it still exists when a late answer arrives. For
// this folder only. Thread safe.

#include <memory>
#include <set>

#include "actors/cluster/context/cluster.hpp"
#include "actors/cluster/context/directory.hpp"
#include "actors/cluster/context/disk_reports.hpp"
#include "actors/cluster/context/hash_exchange.hpp"
#include "actors/cluster/context/live_snapshot.hpp"
#include "actors/cluster/context/member_records.hpp"
#include "actors/cluster/context/peer_observations.hpp"
#include "actors/cluster/context/round_trips.hpp"
#include "actors/cluster/rules/peer_messages.hpp"
#include "actors/net/link/links.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::cluster {

struct ClusterContext {
  explicit ClusterContext(ClusterSetup s)
      : setup(std::move(s)), directory(setup.identity.known), hashes(setup.metrics) {}

  ClusterSetup setup;
  Directory directory;
  MemberRecords records;
  PeerObservations peer_observations;
  RoundTrips round_trips;
  DiskReportTable disks;
  LiveExports exports;
  HashExchange hashes;
  std::atomic<bool> readable{false};  // of a replica that has stopped applying entries, see Held
  // The last entry that Cluster::applied() was called for. It is behind the store's index while the
  // applier waits for the disk.
  std::atomic<uint64_t> notified{0};
  // The actors that are notified when the members change. Set before anything runs.
  std::vector<Notifier> notifiers;
  // Runs a job on the thread that reads snapshots. Set before anything runs.
  std::function<void(std::function<void()> job)> read_later;

  const NodeName& name() const { return setup.self.name; }
  store::Snapshot snapshot() const { return setup.disk->store().snapshot(); }
  bool leads() const { return setup.leadership->leader() == setup.self.id; }
  bool witness() const { return setup.self.witness; }
  bool worker() const { return setup.self.worker; }
  bool founder() const { return !setup.identity.first_membership.voters.empty(); }

  // The links of this node. There are none before open() and after close(). The caller of close()
  // must destroy the links without holding a lock, because this waits for callbacks that may call
  // functions of this class.
  void open(std::unique_ptr<Links> links);
  std::unique_ptr<Links> close();
  bool is_up(const NodeName& node, LinkClass lane = LinkClass::control) const;
  // Workers have no links to each other.
  bool has_link_to(const Member& member) const { return !worker() || !member.worker; }
  std::set<NodeName> linked_replicas() const;  // those whose connections are both up
  void respond(const NodeName& to, const Frame& request, Result<Bytes> answer,
               LinkClass lane) const;
  // Logs a message that its sender may not send, and returns the error for the sender.
  Status refuse(const NodeName& from, std::string_view message);
  void beats_began() const;  // call this when LinkCallbacks::beat has something to send
  // Records what this node observes about a peer, and informs all others if it has changed.
  void see(const NodeName& peer, PeerHealth health, MonoTime since);
  void observed(const NodeName& peer) const;  // call this when an observation has changed
  // Replaces all observations that the member `from` has made: it hears all nodes except `unheard`.
  void receive_unheard(const NodeName& from, const std::vector<Observation>& unheard);

  // Call this when the members or their observed states have changed.
  void notify_actors() const {
    for (const Notifier& notifier : notifiers) notifier.notify();
  }
  // Reads the members from the replicated state again and updates the links.
  void refresh();
  // Members send each other the list of members. This is for nodes whose own state lacks it: a
  // witness has no state, and a replica that was disconnected may not know the current leader. A
  // node uses the newest list it has received until its own state is as new. Workers get the
  // members with their feed.
  void send_members(const Member& to) const;
  void receive_members(MemberList reported);
  // These find members that have changed their address, even without a leader. Each member tells
  // its peers its own address, and the new addresses of its other peers.
  void send_addresses(const NodeName& to) const;
  void receive_addresses(const NodeName& from, const Members& reported);
  // Send and receive reports about free disk space.
  void send_disk_report(const NodeName& to) const;
  void receive_disk_report(const NodeName& from, const DiskReport& report);
  // Sends a message without a reply.
  Sent send(const NodeName& to, const PeerMail& message) const;
  // The same for the control connection, but real links may wait a moment for the next message.
  Sent send_with_next(const NodeName& to, const PeerMail& message) const;
  // Sends a message whose reply gets the answer, on any thread. It gets `unavailable` as soon as
  // the link is lost, and `timeout` after `deadline`.
  void request(const NodeName& to, const PeerMail& message, Duration deadline) const;
  void request(const NodeName& to, std::string_view target, RemoteMessage remote, LinkClass lane,
               Duration deadline) const;
  // Sends an Inspection. The answer of a worker is reduced to facts about itself. A worker inspects
  // no other node.
  void inspect(const NodeName& to, Inspection inspection, Duration deadline) const;
  // Like Links::join(): for a node that may not know this one.
  void ask_stranger(const PeerAddress& at, const KeyPin& pin, Bytes request, Duration deadline,
                    std::function<void(Result<Bytes>)> done) const;
  // Sends transactions to the leader, without this node's proposer. Returns false if no leader is
  // known or its link is full.
  bool submit(std::vector<Bytes> transactions) const;
  // Proposes a transaction through this node's proposer. `done` gets the outcome after this replica
  // has applied it.
  void propose(log::Transaction transaction, Duration timeout,
               std::function<void(Result<store::Outcome>)> done,
               const journal::Cause& cause = {}) const;

 private:
  void remember(const Member& member);
  // Returns true if the address has changed.
  bool note_moved(const PeerAddress& at, bool moved);
  void suggest(const PeerAddress& place) const;
  void follow(Members members);
  mutable Mutex heard_mutex_;
  Revision heard_ GUARDED_BY(heard_mutex_);  // the revision of the newest list of members received
  mutable Mutex moved_mutex_;
  // Members that report another address than the replicated state contains.
  std::map<NodeName, PeerAddress> moved_ GUARDED_BY(moved_mutex_);
  Mutex refused_mutex_;
  std::set<std::pair<NodeName, std::string>> refused_
      GUARDED_BY(refused_mutex_);  // senders and messages that were logged
  mutable SharedMutex links_mutex_;
  std::unique_ptr<Links> links_ GUARDED_BY(links_mutex_);
};
using ClusterContextPtr = std::shared_ptr<ClusterContext>;

inline constexpr Duration write_timeout = std::chrono::seconds(5);
inline constexpr Duration status_deadline =
    std::chrono::seconds(1);  // for an answer of the local RaftActor

Frame frame_for(const PeerMail& message);  // for a message without a reply

inline Status no_replica_here() {
  return {Code::unavailable, "this is a worker; ask a node with a replica"};
}

// Adds a write of the member's record to the transaction, with a precondition for the stored object
// `before`, which is null for a new member.
void put_member(log::Transaction& transaction, const Member& member,
                const store::ObjectPtr& before);

}  // namespace shoal::cluster
