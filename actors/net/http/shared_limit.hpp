#pragma once
// SharedLimit is a limit that one user cannot use up: a user gets more only while it holds no more
// than is still free. The first user can therefore take about half, the next one a quarter, and so
// on. Thread safe.

#include <map>
#include <string>

#include "schema/base/mutex.hpp"

namespace shoal::http {

class SharedLimit {
 public:
  explicit SharedLimit(size_t total) : free_(total) {}

  [[nodiscard]] bool take(const std::string& user, size_t amount) {
    const Lock lock(mutex_);
    const auto held = held_.find(user);
    if (amount > free_ || (held != held_.end() && held->second > free_)) return false;
    held_[user] += amount;
    free_ -= amount;
    return true;
  }

  void give_back(const std::string& user, size_t amount) {
    const Lock lock(mutex_);
    free_ += amount;
    held_[user] -= amount;
    if (held_[user] == 0) held_.erase(user);
  }

 private:
  Mutex mutex_;
  size_t free_ GUARDED_BY(mutex_);
  std::map<std::string, size_t> held_ GUARDED_BY(mutex_);
};

}  // namespace shoal::http
