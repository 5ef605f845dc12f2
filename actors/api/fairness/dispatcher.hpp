#pragma once
// Dispatcher divides the seats of a node among priority levels, and decides when a request starts.
// Not thread safe. Pure.
//
// A level can always use its nominal seats. Beyond those, it borrows lendable seats that other
// levels do not use at the moment. A lender does not wait for its seats to come back, so the total
// is exceeded until the requests on borrowed seats have ended.
//
// Long requests, which want several seats, start only while they hold less than three quarters of
// the nominal seats. Short requests overtake them then, and never wait for the end of a long one.

#include <memory>
#include <optional>
#include <vector>

#include "actors/api/fairness/fair_queues.hpp"

namespace shoal::fairness {

inline constexpr Duration queue_wait_max = std::chrono::seconds(15);

struct Level {
  LevelLimits limits;
  int64_t nominal = 0, lendable = 0, upper = 0;  // seats; `upper` includes borrowed ones
  int64_t used = 0, used_by_long = 0;
  bool deleted = false;  // the level only finishes its current requests
  FairQueues queues;
};

// The seats of a request that has started. Give them back with Dispatcher::finish().
struct Seats {
  Level* level = nullptr;
  int64_t count = 0;
  MonoTime since{};
  std::optional<uint32_t> queue;  // if the request has waited
  bool is_long = false;
};

class Dispatcher {
 public:
  explicit Dispatcher(int64_t seats) : seats_(seats) {}

  // Afterwards, `level` in the functions below is an index in `levels`. Requests keep their level.
  void configure(const std::vector<LevelLimits>& levels);

  // Returns nothing if there are no free seats, or if other requests wait for them.
  std::optional<Seats> try_start(size_t level, int64_t seats, MonoTime now);
  // Returns false if the request must be rejected.
  bool enqueue(size_t level, uint64_t flow, const QueuedRequest& request);
  void finish(const Seats& seats, MonoTime now);

  struct Started {
    uint64_t id = 0;
    Seats seats;
  };
  // Starts one waiting request, if there are seats for it.
  std::optional<Started> start_next(MonoTime now);
  // Removes the requests that have waited for queue_wait_max, and returns their ids.
  std::vector<uint64_t> expire(MonoTime now);

  const std::vector<std::unique_ptr<Level>>& levels() const { return levels_; }

 private:
  bool has_room(const Level& level, int64_t seats) const;

  const int64_t seats_;
  std::vector<std::unique_ptr<Level>> levels_;  // deleted levels come last
};

}  // namespace shoal::fairness
