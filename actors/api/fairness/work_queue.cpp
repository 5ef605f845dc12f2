#include "actors/api/fairness/work_queue.hpp"

namespace shoal::fairness {
namespace {

constexpr Duration cost_per_job = 1us;  // users take turns even if the clock stands still

}  // namespace

void WorkQueue::push(const std::string& user, Job job) {
  const auto [entry, is_new] = users_.try_emplace(user);
  if (is_new) order_.emplace(entry->second.charged = virtual_time_, user);
  entry->second.jobs.push_back(std::move(job));
  ++size_;
}

void WorkQueue::run_next(const Clock& clock) {
  auto place = order_.extract(order_.begin());
  while (users_.at(place.value().second).jobs.empty()) {
    users_.erase(place.value().second);
    place = order_.extract(order_.begin());
  }
  User& user = users_.at(place.value().second);
  virtual_time_ = user.charged;
  const Job job = std::move(user.jobs.front());
  user.jobs.pop_front();
  --size_;
  const MonoTime began = clock.mono();
  const auto bytes = static_cast<int64_t>(job());
  user.charged += clock.mono() - began + cost_per_job + bytes * cost_per_byte;
  place.value().first = user.charged;
  order_.insert(std::move(place));
}

}  // namespace shoal::fairness
