#pragma once
// WritePermits limits the status writes of all simulated nodes of a process together. Thousands of
// agents would otherwise overflow the queue of the proposer, and then use all CPU time to plan
// writes that it refuses. It is a semaphore with a lock, because any thread may destroy a permit,
// for example with a killed actor or its mail. Must be owned by a shared_ptr.

#include <deque>
#include <memory>

#include "node/agent/parts/agent.capnp.hpp"
#include "schema/actor/ref.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::agent {

using AgentRef = Ref<AgentMail>;

class WritePermits : public std::enable_shared_from_this<WritePermits> {
 public:
  using Permit = std::shared_ptr<const WritePermit>;  // returned when its last copy is destroyed

  explicit WritePermits(size_t permits) : free_(permits) {}
  // Returns a permit if one is free. Otherwise returns null, and sends PermitGranted to the agent
  // later, in the order of the requests. An agent may have only one request waiting.
  Permit take(AgentRef agent);

 private:
  friend class WritePermit;
  Permit issue() REQUIRES(mutex_);
  void give_back();

  Mutex mutex_;
  size_t free_ GUARDED_BY(mutex_);
  std::deque<AgentRef> waiting_ GUARDED_BY(mutex_);
  bool granting_ GUARDED_BY(mutex_) =
      false;  // avoids recursion when a receiver returns its permit at once
};

class WritePermit {
 public:
  explicit WritePermit(std::shared_ptr<WritePermits> owner) : owner_(std::move(owner)) {}
  ~WritePermit() { owner_->give_back(); }
  WritePermit(const WritePermit&) = delete;
  WritePermit& operator=(const WritePermit&) = delete;

 private:
  const std::shared_ptr<WritePermits> owner_;
};

}  // namespace shoal::agent
