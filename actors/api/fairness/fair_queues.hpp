#pragma once
// FairQueues holds the waiting requests of one priority level. Not thread safe. Pure.
//
// Each flow may use a few of the queues, chosen by its hash (shuffle sharding), and joins the
// shortest of them. A flood fills only these queues, and another flow is unlikely to have exactly
// the same ones. The next request comes from the queue whose requests have occupied seats for the
// shortest time (start-time fair queuing). Empty queues use no memory.

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "schema/base/time.hpp"

namespace shoal::fairness {

// The memory that waiting requests may use, in one queue and in all queues of the level.
inline constexpr size_t queue_bytes_max = 4u << 20;
inline constexpr size_t level_bytes_max = 128u << 20;
inline constexpr uint32_t hand_size_max = 64;  // queues per flow; larger settings are clamped

// LevelLimits is a PriorityLevelConfiguration, reduced to the numbers that dispatching needs.
struct LevelLimits {
  std::string name;
  std::string uid;  // empty: a mandatory level whose object does not exist
  bool exempt = false;
  int64_t shares = 0;
  int64_t lendable_percent = 0;
  std::optional<int64_t> borrowing_percent;  // nothing: no limit
  uint32_t queues = 0;                       // 0: requests that find no seat are rejected
  uint32_t hand_size = 0;
  uint32_t queue_length_max = 0;
};

struct QueuedRequest {
  uint64_t id = 0;  // increases with each request
  int64_t seats = 1;
  size_t bytes = 0;
  MonoTime since{};
  uint32_t queue = 0;  // set by push()
};

// Returns the distinct queues that a flow may use.
std::vector<uint32_t> deal_hand(uint64_t flow, uint32_t queues, uint32_t hand_size);

class FairQueues {
 public:
  bool empty() const { return waiting_ == 0; }
  // Returns false if all queues of the flow are full.
  bool push(const LevelLimits& limits, uint64_t flow, QueuedRequest request);
  // Returns the request that must start next, or null. Unless `long_ones` is set, skips the queues
  // whose first request needs several seats.
  const QueuedRequest* front(bool long_ones) const;
  // Removes the first request of a queue. Call finish() when it has ended.
  QueuedRequest pop(uint32_t queue);
  // `used` is the time that the request took, multiplied by its seats.
  void finish(uint32_t queue, Duration used);
  // Removes the requests that arrived at `time` or earlier, and appends their ids to `out`.
  void expire(MonoTime time, std::vector<uint64_t>& out);

 private:
  struct Queue {
    std::deque<QueuedRequest> waiting;
    size_t bytes = 0;
    size_t executing = 0;
    double served_s = 0;  // seat-seconds, on the scale of virtual_time_s_
    bool idle() const { return waiting.empty() && executing == 0; }
  };
  QueuedRequest take_first(Queue& queue);

  std::map<uint32_t, Queue> queues_;
  double virtual_time_s_ = 0;  // served_s of the queue from which a request was taken last
  size_t waiting_ = 0, bytes_ = 0;
};

}  // namespace shoal::fairness
