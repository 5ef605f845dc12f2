#pragma once
// FlowGate applies API priority and fairness to the requests of one node. A request that finds free
// seats continues on its own thread. The others wait here until QueuesActor starts or rejects them.
// Thread safe. Must be owned by a shared_ptr.

#include <functional>
#include <map>
#include <memory>

#include "actors/api/fairness/dispatcher.hpp"
#include "actors/api/fairness/flow_rules.hpp"
#include "actors/api/fairness/gate/queues_actor.hpp"
#include "actors/api/rest/call.hpp"
#include "actors/net/http/exchange.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/published.hpp"

namespace shoal::metrics {
class Registry;
}

namespace shoal::fairness {

struct FlowSeries;

class FlowGate : public std::enable_shared_from_this<FlowGate> {
 public:
  using ExchangePtr = std::shared_ptr<http::Exchange>;
  using Resume = std::function<void(ExchangePtr)>;

  // The clock and the registry must outlive the gate and all requests.
  static std::shared_ptr<FlowGate> create(int64_t seats, const Clock& clock,
                                          metrics::Registry& registry);

  // Returns the exchange through which the request must be answered. The request has its seats
  // until its answer begins, or until this exchange is dropped. Returns null if there are no free
  // seats; then call wait(). `wanted` is the result of seats_for().
  ExchangePtr try_start(const objects::View& view, const api::Call& call, int64_t wanted,
                        const ExchangePtr& exchange);
  // Calls `resume` with such an exchange later, on another thread, or answers with status 429.
  // `bytes` is the memory that `resume` keeps.
  void wait(const objects::View& view, const api::Call& call, int64_t wanted, ExchangePtr exchange,
            size_t bytes, Resume resume);

  // The reference under which QueuesActor must run.
  const Ref<QueuesActor::Mail>& actor() const { return actor_; }
  // Rejects requests that have waited too long, and starts those that find seats. Returns whether
  // any request still waits.
  bool dispatch();

 private:
  class SeatedExchange;
  using SeriesPtr = std::shared_ptr<const FlowSeries>;
  struct Queued {
    SeriesPtr series;
    ExchangePtr exchange;
    Resume resume;
    MonoTime since;
  };

  FlowGate(int64_t seats, const Clock& clock, metrics::Registry& registry)
      : clock_(clock), registry_(registry), dispatcher_(seats) {}
  void measure_limit(std::string_view name, std::string_view help, int64_t (*of)(const Level&));
  void release(const Seats& seats, MonoTime now);
  void configure(std::shared_ptr<const FlowRules> rules) REQUIRES(mutex_);
  Flow classify(std::shared_ptr<const FlowRules> rules, const api::Call& call) REQUIRES(mutex_);
  Queued take(uint64_t id) REQUIRES(mutex_);
  void notify() REQUIRES(mutex_);

  const Clock& clock_;
  metrics::Registry& registry_;
  const Ref<QueuesActor::Mail> actor_ = make_ref<QueuesActor>();
  Published<std::vector<Level>> measured_;  // only their limits

  Mutex mutex_;
  Dispatcher dispatcher_ GUARDED_BY(mutex_);
  std::shared_ptr<const FlowRules> rules_ GUARDED_BY(mutex_);
  std::vector<SeriesPtr> series_
      GUARDED_BY(mutex_);  // for each schema; null until its first request
  std::map<uint64_t, Queued> queued_ GUARDED_BY(mutex_);
  uint64_t last_id_ GUARDED_BY(mutex_) = 0;
  bool notified_ GUARDED_BY(mutex_) = false;  // the actor will call dispatch()
};

}  // namespace shoal::fairness
