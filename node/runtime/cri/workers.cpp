#include "node/runtime/cri/workers.hpp"

#include <pthread.h>

#include <thread>

namespace shoal::runtime::cri {

Workers::~Workers() {
  std::unique_lock lock(mutex_);
  thread_ended_.wait(lock, [this] { return threads_ == 0; });
}

bool Workers::post(std::string key, std::function<void()> job, Priority priority) {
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
  waiting_.push_back({std::move(key), std::move(job), priority});
  return true;
}

std::list<Workers::Job>::iterator Workers::next_job() {
  auto first_low = waiting_.end();
  std::set<std::string_view> passed_keys;
  for (auto job = waiting_.begin(); job != waiting_.end(); ++job) {
    if (running_keys_.contains(job->key) || passed_keys.contains(job->key)) continue;
    if (job->priority == Priority::normal) return job;
    if (first_low == waiting_.end()) first_low = job;
    if (!job->key.empty()) passed_keys.insert(job->key);
  }
  return first_low;
}

void Workers::work() {
  pthread_setname_np(pthread_self(), "shoal-cri");
  std::unique_lock lock(mutex_);
  for (;;) {
    const auto next = next_job();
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
