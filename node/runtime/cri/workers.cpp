#include "node/runtime/cri/workers.hpp"

#include <pthread.h>

#include <algorithm>
#include <thread>

namespace shoal::runtime::cri {

Workers::~Workers() {
  std::unique_lock lock(mutex_);
  thread_ended_.wait(lock, [this] { return threads_ == 0; });
}

bool Workers::post(std::string key, std::function<void()> job) {
  std::lock_guard lock(mutex_);
  if (waiting_.size() >= waiting_jobs_max) return false;
  if (threads_ < threads_max_ && !running_keys_.contains(key)) {
    try {
      std::thread([this] { work(); }).detach();
      ++threads_;
    } catch (const std::system_error&) {
      if (threads_ == 0) return false;
    }
  }
  waiting_.push_back({std::move(key), std::move(job)});
  return true;
}

void Workers::work() {
  pthread_setname_np(pthread_self(), "shoal-cri");
  std::unique_lock lock(mutex_);
  for (;;) {
    auto next = std::find_if(waiting_.begin(), waiting_.end(),
                             [this](const Job& job) { return !running_keys_.contains(job.key); });
    if (next == waiting_.end()) break;
    Job job = std::move(*next);
    waiting_.erase(next);
    if (!job.key.empty()) running_keys_.insert(job.key);
    lock.unlock();
    std::exchange(job.run, nullptr)();
    lock.lock();
    running_keys_.erase(job.key);
  }
  --threads_;
  thread_ended_.notify_all();
}

}  // namespace shoal::runtime::cri
