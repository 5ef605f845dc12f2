#include "actors/runtime/tasks/task_limiter.hpp"

namespace shoal {

TaskLimiter::Permit::Permit(TaskLimiter& limiter, std::string key, Priority priority)
    : limiter(limiter), key(std::move(key)), priority(priority), granted(limiter.loop_) {
  place = limiter.waiting_.insert(limiter.waiting_.end(), this);
  limiter.grant();
}

TaskLimiter::Permit::~Permit() {
  if (place) {
    limiter.waiting_.erase(*place);
  } else {
    if (!overdue) --limiter.running_;
    limiter.running_keys_.erase(key);
  }
  limiter.grant();
}

TaskLimiter::Permit* TaskLimiter::next() const {
  Permit* first_low = nullptr;
  std::set<std::string_view> passed_keys;
  for (Permit* permit : waiting_) {
    if (running_keys_.contains(permit->key) || passed_keys.contains(permit->key)) continue;
    if (permit->priority == Priority::normal) return permit;
    if (!first_low) first_low = permit;
    if (!permit->key.empty()) passed_keys.insert(permit->key);
  }
  return first_low;
}

void TaskLimiter::grant() {
  for (Permit* permit; running_ < running_max_ && (permit = next()); ++running_) {
    waiting_.erase(*std::exchange(permit->place, std::nullopt));
    if (!permit->key.empty()) running_keys_.insert(permit->key);
    permit->granted.callback()(true);
    if (overdue_after_)
      permit->until_overdue = Wait(*loop_, -1, {}, loop_->now() + *overdue_after_,
                                   [this, permit](bool) { stop_counting(*permit); });
  }
}

void TaskLimiter::stop_counting(Permit& permit) {
  permit.overdue = true;
  --running_;
  grant();
}

std::shared_ptr<TaskLimiter> OwnerLimiter::limiter_of(const std::string& owner) {
  std::erase_if(limiters_, [](const auto& each) { return each.second.use_count() == 1; });
  auto& limiter = limiters_[owner];
  if (!limiter) limiter = std::make_shared<TaskLimiter>(loop_, running_max_);
  return limiter;
}

}  // namespace shoal
