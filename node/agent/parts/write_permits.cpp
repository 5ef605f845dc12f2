#include "node/agent/parts/write_permits.hpp"

#include <utility>

namespace shoal::agent {

WritePermits::Permit WritePermits::take(AgentRef agent) {
  Lock lock(mutex_);
  if (free_ > 0 && waiting_.empty()) return issue();
  waiting_.push_back(std::move(agent));
  return nullptr;
}

WritePermits::Permit WritePermits::issue() {
  --free_;
  return std::make_shared<const WritePermit>(shared_from_this());
}

void WritePermits::give_back() {
  Lock lock(mutex_);
  ++free_;
  if (granting_) return;
  granting_ = true;
  while (free_ > 0 && !waiting_.empty()) {
    auto next = std::move(waiting_.front());
    waiting_.pop_front();
    auto permit = issue();
    lock.unlock();
    std::exchange(next, {}).send_unbounded(PermitGranted{std::move(permit)});
    lock.lock();
  }
  granting_ = false;
}

}  // namespace shoal::agent
