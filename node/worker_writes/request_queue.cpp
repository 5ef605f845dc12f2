#include "node/worker_writes/request_queue.hpp"

#include <algorithm>

namespace shoal::node {

bool RequestQueue::Bucket::take(double amount, const Rate& rate, MonoTime now) {
  const std::chrono::duration<double> passed = now - std::exchange(at, now);
  used = std::max(0.0, used - passed.count() * rate.per_second);
  if (used + amount > rate.burst) return false;
  used += amount;
  return true;
}

void RequestQueue::add(const cluster::Member& from, RemoteMessage request) {
  if (const Status status = enqueue(from, request); !status.ok())
    return request.reply.answer(status);
  wake();
}

Status RequestQueue::enqueue(const cluster::Member& from, RemoteMessage& request) {
  const size_t bytes = request.bytes.size();
  if (bytes > bounds_.request_max_bytes)
    return {Code::too_large, "the request of the worker " + from.name + " is too large"};
  const std::lock_guard lock(mutex_);
  Share& share = shares_[from.name];
  const double factor = 1 + from.simulated_nodes / 16.0;
  if (share.waiting.size() >= bounds_.waiting_max ||
      share.waiting_bytes + bytes > bounds_.waiting_max_bytes ||
      !share.bytes.take(double(std::max<size_t>(bytes, 1024)),
                        {bounds_.bytes.burst, bounds_.bytes.per_second * factor}, clock_.mono()))
    return {Code::too_many_requests, "the worker " + from.name + " sends too many requests"};
  if (!share.member || !(*share.member == from))
    share.member = std::make_shared<const cluster::Member>(from);
  if (share.waiting.empty()) turns_.push_back(&share);
  share.waiting_bytes += bytes;
  share.waiting.push_back(std::move(request));
  return {};
}

std::optional<RequestQueue::Turn> RequestQueue::take() {
  const std::lock_guard lock(mutex_);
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
  ++share->active, ++active_;
  return turn;
}

void RequestQueue::release(Share& share) {
  std::unique_lock lock(mutex_);
  --share.active, --active_;
  if (turns_.empty()) return;
  lock.unlock();
  wake();
}

// A full mailbox already has enough of these messages.
void RequestQueue::wake() {
  (void)actors_[next_actor_++ % actors_.size()].send(RequestsWait{});
}

bool RequestQueue::spend(const NodeName& worker, Budget budget) {
  const std::lock_guard lock(mutex_);
  Share& share = shares_[worker];
  return budget == Budget::events ? share.events.take(1, bounds_.events, clock_.mono())
                                  : share.creations.take(1, bounds_.creations, clock_.mono());
}

void RequestQueue::note_deletion(const NodeName& worker, std::string pod) {
  const std::lock_guard lock(mutex_);
  auto& pods = shares_[worker].deleted_pods;
  pods.push_back(std::move(pod));
  if (pods.size() > bounds_.deleted_pods_max) pods.pop_front();
}

bool RequestQueue::has_deleted(const NodeName& worker, const std::string& pod) {
  const std::lock_guard lock(mutex_);
  return std::ranges::count(shares_[worker].deleted_pods, pod) > 0;
}

}  // namespace shoal::node
