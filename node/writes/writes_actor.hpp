#pragma once
// WritesActor passes the requests of a worker to its upstream, a limited number at a time. Those
// about the node itself go first, and namespaces take turns. It repeats a request until a replica
// has decided on it, and answers when the worker's state shows the result. If it is killed, all
// open requests fail, and their senders try again.

#include <deque>
#include <map>

#include "node/writes/writes.capnp.hpp"
#include "schema/actor/actor.hpp"
#include "schema/actor/remote.hpp"
#include "storage/replica/applied_gate.hpp"

namespace shoal::node {

inline constexpr std::string_view writes_target = "writes";
inline constexpr Duration request_deadline = 25s;  // less than the senders wait
inline constexpr size_t requests_in_flight_max = 512, requests_queued_max = 16384;

// Names whose share of a worker's bounds the request uses; usually, this is its namespace.
// The name is empty for the Node, its Lease and its CSINode.
std::string tenant_of(const NodeRequest& request);

struct WritesSetup {
  // Cluster::ask_upstream() for writes_target.
  std::function<void(RemoteMessage, Duration deadline)> ask_upstream;
  replica::AppliedGate* gate = nullptr;  // must outlive the actor
};

class WritesActor final : public Actor<WritesActor, WritesMail> {
 public:
  WritesActor(Context& context, WritesSetup setup) : Actor(context), setup_(std::move(setup)) {}
  void on(const NodeRequest& request);

 private:
  struct Open {
    NodeRequest request;
    MonoTime deadline{};
    Duration backoff{};
  };
  using OpenPtr = std::shared_ptr<Open>;
  struct Lane {
    std::deque<OpenPtr> waiting;
    size_t in_flight = 0;
  };
  using Lanes = std::map<std::string, Lane>;  // by tenant_of(); none is idle
  Lanes::iterator next_lane();
  void send_queued();
  void finish(const Open& open, NodeAnswer answer);
  void send(const OpenPtr& open);
  void failed(const OpenPtr& open, const Status& why);
  void decided(const Open& open, NodeAnswer answer);
  void expire_waits();

  const WritesSetup setup_;
  Lanes lanes_;
  std::string last_tenant_;
  size_t queued_ = 0;
  size_t in_flight_ = 0;  // including those that wait for their next attempt
  bool expiring_ = false;
};

}  // namespace shoal::node
