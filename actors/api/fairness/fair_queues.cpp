#include "actors/api/fairness/fair_queues.hpp"

#include <algorithm>

#include "schema/base/random.hpp"

namespace shoal::fairness {
namespace {

// A queue is charged this when a request starts, and the difference when its cost is known.
constexpr double estimated_s = 0.001;

}  // namespace

// Floyd's algorithm for a random subset.
std::vector<uint32_t> deal_hand(uint64_t flow, uint32_t queues, uint32_t hand_size) {
  Random random(flow);
  std::vector<uint32_t> hand;
  for (uint32_t top = queues - std::min({hand_size, hand_size_max, queues}); top < queues; ++top) {
    const auto card = static_cast<uint32_t>(random.below(top + 1));
    hand.push_back(std::ranges::find(hand, card) == hand.end() ? card : top);
  }
  return hand;
}

bool FairQueues::push(const LevelLimits& limits, uint64_t flow, QueuedRequest request) {
  if (bytes_ + request.bytes > level_bytes_max) return false;
  size_t shortest = limits.queue_length_max;
  for (const uint32_t index : deal_hand(flow, limits.queues, limits.hand_size)) {
    const auto found = queues_.find(index);
    const size_t length = found == queues_.end() ? 0 : found->second.waiting.size();
    if (length >= shortest) continue;
    if (length > 0 && found->second.bytes + request.bytes > queue_bytes_max) continue;
    shortest = length;
    request.queue = index;
  }
  if (shortest == limits.queue_length_max) return false;
  Queue& queue = queues_[request.queue];
  // A queue gets no credit for the time in which it was empty.
  if (queue.waiting.empty()) queue.served_s = std::max(queue.served_s, virtual_time_s_);
  queue.waiting.push_back(request);
  queue.bytes += request.bytes;
  bytes_ += request.bytes;
  ++waiting_;
  return true;
}

const QueuedRequest* FairQueues::front(bool long_ones) const {
  const auto rank = [](const Queue& queue) {
    return std::pair(queue.served_s, queue.waiting.front().id);
  };
  const Queue* best = nullptr;
  for (const auto& [index, queue] : queues_)
    if (!queue.waiting.empty() && (long_ones || queue.waiting.front().seats == 1) &&
        (!best || rank(queue) < rank(*best)))
      best = &queue;
  return best ? &best->waiting.front() : nullptr;
}

QueuedRequest FairQueues::take_first(Queue& queue) {
  const QueuedRequest request = queue.waiting.front();
  queue.waiting.pop_front();
  queue.bytes -= request.bytes;
  bytes_ -= request.bytes;
  --waiting_;
  return request;
}

QueuedRequest FairQueues::pop(uint32_t index) {
  Queue& queue = queues_.at(index);
  virtual_time_s_ = std::max(virtual_time_s_, queue.served_s);
  queue.served_s += estimated_s;
  ++queue.executing;
  return take_first(queue);
}

void FairQueues::finish(uint32_t index, Duration used) {
  Queue& queue = queues_.at(index);
  const double used_s = std::chrono::duration<double>(used).count();
  queue.served_s += used_s - estimated_s;
  --queue.executing;
  if (!queue.idle()) return;
  // The queue forgets its charge. The virtual time advances instead; otherwise, flows that send one
  // request after another would always come before those with a backlog.
  virtual_time_s_ += used_s / static_cast<double>(queues_.size());
  queues_.erase(index);
}

void FairQueues::expire(MonoTime time, std::vector<uint64_t>& out) {
  for (auto& [index, queue] : queues_)
    while (!queue.waiting.empty() && queue.waiting.front().since <= time)
      out.push_back(take_first(queue).id);
  std::erase_if(queues_, [](const auto& one) { return one.second.idle(); });
}

}  // namespace shoal::fairness
