#include "node/workers/writes/request_queue.hpp"

#include <algorithm>

namespace shoal::workers {

void RequestQueue::add(const cluster::Member& from, RemoteMessage request) {
  if (const Status status = enqueue(from, request); !status.ok())
    return request.reply.answer(status);
  wake();
}

Status RequestQueue::enqueue(const cluster::Member& from, RemoteMessage& request) {
  const size_t bytes = request.bytes.size();
  if (bytes > bounds_.request_max_bytes)
    return {Code::too_large, "the request of the worker " + from.name + " is too large"};
  const Lock lock(mutex_);
  Share& share = shares_[from.name];
  if (share.waiting.size() >= bounds_.waiting_max ||
      share.waiting_bytes + bytes > bounds_.waiting_max_bytes)
    return {Code::too_many_requests, "the worker " + from.name + " sends too many requests"};
  if (!share.member || !(*share.member == from))
    share.member = std::make_shared<const cluster::Member>(from);
  if (share.waiting.empty()) turns_.push_back(&share);
  share.waiting_bytes += bytes;
  share.waiting.push_back(std::move(request));
  return {};
}

std::optional<RequestQueue::Turn> RequestQueue::take() {
  const Lock lock(mutex_);
  const size_t bound = active_ < bounds_.all_active_max ? bounds_.active_max : bounds_.active_min;
  const auto next = std::ranges::find_if(turns_, [&](Share* each) { return each->active < bound; });
  if (next == turns_.end()) return std::nullopt;
  Share* share = *next;
  turns_.erase(next);
  const auto end = [self = shared_from_this(), share](void*) { self->release(*share); };
  Turn turn{share->member, std::move(share->waiting.front()), std::shared_ptr<void>(share, end)};
  share->waiting.pop_front();
  share->waiting_bytes -= turn.request.bytes.size();
  if (!share->waiting.empty()) turns_.push_back(share);
  ++share->active;
  ++active_;
  return turn;
}

void RequestQueue::release(Share& share) {
  Lock lock(mutex_);
  --share.active;
  --active_;
  if (turns_.empty()) return;
  lock.unlock();
  wake();
}

// A full mailbox already has enough of these messages.
void RequestQueue::wake() {
  (void)actors_[next_actor_++ % actors_.size()].send(RequestsWait{});
}

Status RequestQueue::spend(const cluster::Member& worker, bool about_node, Budget budget,
                           size_t amount) {
  const Rate rates[] = {bounds_.request_bytes, bounds_.log_bytes, bounds_.events,
                        bounds_.creations};
  Rate rate = rates[static_cast<size_t>(budget)];
  const bool is_bytes = budget == Budget::request_bytes || budget == Budget::log_bytes;
  if (is_bytes) rate.per_second *= 1 + worker.simulated_nodes / 16.0;
  const auto time_for = [&](double units) {
    return Duration(int64_t(units * 1e9 / rate.per_second));
  };
  const Lock lock(mutex_);
  RateLimiter& limiter = shares_[worker.name].budgets[{about_node, budget}];
  if (limiter.take(clock_.mono(), time_for(double(amount)), time_for(rate.burst))) return {};
  return {Code::too_many_requests,
          "the worker " + worker.name +
              (is_bytes ? " writes too much" : " creates too many such objects") +
              "; try again later"};
}

void RequestQueue::note_deletion(const NodeName& worker, std::string pod) {
  const Lock lock(mutex_);
  auto& pods = shares_[worker].deleted_pods;
  pods.push_back(std::move(pod));
  if (pods.size() > bounds_.deleted_pods_max) pods.pop_front();
}

bool RequestQueue::has_deleted(const NodeName& worker, const std::string& pod) {
  const Lock lock(mutex_);
  return std::ranges::count(shares_[worker].deleted_pods, pod) > 0;
}

}  // namespace shoal::workers
