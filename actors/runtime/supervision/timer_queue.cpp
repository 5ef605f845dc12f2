#include "actors/runtime/supervision/timer_queue.hpp"

#include <pthread.h>

#include <vector>

#include "actors/runtime/services/skewed_clock.hpp"

namespace shoal {

TimerId TimerQueue::schedule(MonoTime at, std::function<void()> fire) {
  Lock lock(mutex_);
  TimerId id{at, ++sequence_};
  auto place = pending_.emplace(id, std::move(fire)).first;
  if (place == pending_.begin()) earlier_.notify_one();
  return id;
}

// Destroying a timer's function may call back into this queue, so it happens after the lock is
// released.
void TimerQueue::cancel(TimerId id) {
  decltype(pending_)::node_type gone;
  Lock lock(mutex_);
  gone = pending_.extract(id);
}

std::optional<MonoTime> TimerQueue::next() const {
  Lock lock(mutex_);
  if (pending_.empty()) return std::nullopt;
  return pending_.begin()->first.first;
}

size_t TimerQueue::fire_due(MonoTime now) {
  std::vector<std::function<void()>> due;
  {
    Lock lock(mutex_);
    while (!pending_.empty() && pending_.begin()->first.first <= now) {
      due.push_back(std::move(pending_.begin()->second));
      pending_.erase(pending_.begin());
    }
  }
  for (auto& fire : due) fire();
  return due.size();
}

void TimerQueue::clear() {
  decltype(pending_) gone;
  Lock lock(mutex_);
  gone.swap(pending_);
}

TimerThread::TimerThread(const Clock& clock) : clock_(clock), thread_([this] { run(); }) {
  pthread_setname_np(thread_.native_handle(), "timers");
}

TimerThread::~TimerThread() {
  {
    Lock lock(mutex_);
    ending_ = true;
    earlier_.notify_one();
  }
  thread_.join();
}

void TimerThread::run() {
  const auto* skewed = dynamic_cast<const SkewedClock*>(&clock_);
  for (;;) {
    fire_due(clock_.mono());
    Lock lock(mutex_);
    if (ending_) return;
    if (pending_.empty()) {
      earlier_.wait(lock);
      continue;
    }
    Duration wait = pending_.begin()->first.first - clock_.mono();
    if (skewed) wait = skewed->true_span(wait);
    if (wait > Duration::zero()) earlier_.wait_for(lock, wait);
  }
}

}  // namespace shoal
