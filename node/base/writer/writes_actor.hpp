#pragma once
// WritesActor passes the requests of a worker to its upstream, a limited number at a time. Requests
// about the node itself have a queue of their own. It repeats a request until a replica has decided
// on it, and answers when the worker's state shows the result. If it is killed, all open requests
// fail, and their senders try again.

#include <deque>

#include "node/base/writer/writes.capnp.hpp"
#include "schema/actor/actor.hpp"
#include "schema/actor/remote.hpp"
#include "storage/replica/applied_gate.hpp"

namespace shoal::node {

inline constexpr std::string_view writes_target = "writes";
inline constexpr Duration request_deadline = 25s;  // shorter than the timeout of the senders
// These limits apply separately to the requests about the node and to all others.
// The pods of the node can fill the second group while the replicas are slow.
inline constexpr size_t requests_in_flight_max = 256, requests_queued_max = 16384;

// Whether the request writes the Node, its Lease or its CSINode. Such requests have bounds of their
// own, so that the pods of a worker cannot make it look dead.
bool is_about_node(const NodeRequest& request);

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
    size_t in_flight = 0;  // including those that wait for their next attempt
  };
  Lane& lane_of(const NodeRequest& request) { return is_about_node(request) ? node_ : others_; }
  void send_queued(Lane& lane);
  void finish(const Open& open, NodeAnswer answer);
  void send(const OpenPtr& open);
  void failed(const OpenPtr& open, const Status& why);
  void decided(const Open& open, NodeAnswer answer);
  void expire_waits();

  const WritesSetup setup_;
  Lane node_, others_;
  bool expiring_ = false;
};

}  // namespace shoal::node
