#pragma once
// WritesActor passes the requests of a worker to its upstream, in order and a limited number at a
// time. It repeats a request until a replica has decided on it, and answers when the worker's state
// shows the result. If it is killed, all open requests fail, and their senders try again.

#include <deque>

#include "node/writes/writes.capnp.hpp"
#include "schema/actor/actor.hpp"
#include "schema/actor/remote.hpp"
#include "storage/replica/applied_gate.hpp"

namespace shoal::node {

inline constexpr std::string_view writes_target = "writes";
inline constexpr Duration request_deadline = 25s;  // less than the senders wait
inline constexpr size_t requests_in_flight_max = 512, requests_queued_max = 16384;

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
  void send_queued();
  void send(const OpenPtr& open);
  void failed(const OpenPtr& open, const Status& why);
  void decided(const Open& open, NodeAnswer answer);
  void expire_waits();

  const WritesSetup setup_;
  std::deque<OpenPtr> queue_;
  size_t in_flight_ = 0;  // including those that wait for their next attempt
  bool expiring_ = false;
};

}  // namespace shoal::node
