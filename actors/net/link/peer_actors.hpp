#pragma once
// PeerActors keeps one actor for each peer, below the supervisor "links". When such an actor dies,
// the connections to its peer are closed and opened again. Used on the thread of the links, except
// for tree(). Must be owned by a shared_ptr.

#include <functional>
#include <memory>
#include <set>

#include "actors/runtime/services/io_loop.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "schema/base/ids.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::link {

// Lets a callback that may outlive the links post a job to their thread. Thread safe.
class JobGate {
 public:
  explicit JobGate(IoLoop& loop) : loop_(&loop) {}
  void post(std::function<void()> job) {
    Lock lock(mutex_);
    if (loop_) loop_->post(std::move(job));
  }
  void close() {
    Lock lock(mutex_);
    loop_ = nullptr;
  }

 private:
  Mutex mutex_;
  IoLoop* loop_ GUARDED_BY(mutex_);
};

class PeerActors : public std::enable_shared_from_this<PeerActors> {
 public:
  using Reconnect = std::function<void(const NodeName&)>;  // called through `gate`
  PeerActors(std::shared_ptr<JobGate> gate, Reconnect reconnect)
      : gate_(std::move(gate)), reconnect_(std::move(reconnect)) {}

  ActorSpec tree() const;
  // add() does nothing if the peer has an actor, and remove() does nothing if it has none.
  void add(const NodeName& peer);
  void remove(const NodeName& peer);

 private:
  void start(const NodeName& peer);

  const std::shared_ptr<JobGate> gate_;
  const Reconnect reconnect_;
  const SupervisorRef supervisor_ = make_supervisor_ref();
  std::set<NodeName> peers_;
};

}  // namespace shoal::link
