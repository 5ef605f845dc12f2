#pragma once
// RequestQueue holds the requests of workers until an actor begins them. Workers take turns, and
// each has bounds of its own. It also keeps the state that must survive restarts of the actors.
// Thread safe; must be owned by a shared_ptr.

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "actors/cluster/rules/member.hpp"
#include "node/workers/writes/worker_writes.capnp.hpp"
#include "schema/actor/ref.hpp"
#include "schema/actor/remote.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/rate_limiter.hpp"

namespace shoal::workers {

struct Rate {
  double burst = 0, per_second = 1;  // the rate must be positive
};

struct WorkerBounds {
  size_t request_max_bytes = 256u << 10;
  size_t waiting_max = 1024, waiting_max_bytes = 8u << 20;
  // Requests in progress. A worker may have active_min of them even if all_active_max is reached.
  size_t active_min = 4, active_max = 256, all_active_max = 1024;
  // Each simulated node adds a sixteenth to these two rates.
  Rate request_bytes{16 << 20, 1 << 20};
  Rate log_bytes{32 << 20, 2 << 20};  // a small request can rewrite a large object
  Rate events{1000, 5};
  Rate creations{256, 2};  // of mirror pods, certificate requests and quarantine records
  size_t deleted_pods_max = 256;
};

class RequestQueue : public std::enable_shared_from_this<RequestQueue> {
 public:
  struct Turn {
    std::shared_ptr<const cluster::Member> worker;
    RemoteMessage request;
    std::shared_ptr<void> place;  // the request is in progress until this is destroyed
  };
  enum class Budget : uint8_t { request_bytes, log_bytes, events, creations };

  // The queue wakes the `actors`. The clock must outlive it.
  RequestQueue(std::vector<Ref<WorkerWritesMail>> actors, const Clock& clock,
               WorkerBounds bounds = {})
      : actors_(std::move(actors)), clock_(clock), bounds_(bounds) {}

  // Answers too_many_requests or too_large beyond the bounds.
  void add(const cluster::Member& from, RemoteMessage request);
  std::optional<Turn> take();

  // Code::too_many_requests: the worker has used up the budget. The requests that are
  // `about_node` (see is_about_node()) have budgets of their own.
  Status spend(const cluster::Member& worker, bool about_node, Budget budget, size_t amount = 1);
  // The Events of a pod may arrive after its deletion.
  void note_deletion(const NodeName& worker, std::string pod);
  bool has_deleted(const NodeName& worker, const std::string& pod);

 private:
  struct Share {
    std::shared_ptr<const cluster::Member> member;
    std::deque<RemoteMessage> waiting;
    size_t waiting_bytes = 0, active = 0;
    std::map<std::pair<bool, Budget>, RateLimiter> budgets;
    std::deque<std::string> deleted_pods;
  };
  Status enqueue(const cluster::Member& from, RemoteMessage& request);
  void release(Share& share);
  void wake();

  const std::vector<Ref<WorkerWritesMail>> actors_;
  const Clock& clock_;
  const WorkerBounds bounds_;
  std::atomic<size_t> next_actor_ = 0;
  Mutex mutex_;
  std::map<NodeName, Share> shares_
      GUARDED_BY(mutex_);                        // one for each name that has ever sent a request
  std::deque<Share*> turns_ GUARDED_BY(mutex_);  // those with waiting requests
  size_t active_ GUARDED_BY(mutex_) = 0;
};

}  // namespace shoal::workers
