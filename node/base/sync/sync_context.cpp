// SyncContext, and the thread that waits for the descriptors of a Sync.

#include <sys/epoll.h>
#include <sys/eventfd.h>

#include "actors/runtime/services/thread.hpp"
#include "node/base/sync/sync.capnp.hpp"
#include "node/base/sync/sync.hpp"
#include "schema/base/fd.hpp"

namespace shoal::node {

// Wakes a Sync once for each call of watch(), when that descriptor is readable.
class DescriptorWatch {
 public:
  // Returns null if the process has no descriptors left.
  static std::unique_ptr<DescriptorWatch> start(SyncWaker wake) {
    auto result = std::make_unique<DescriptorWatch>();
    if (!result->watch(result->stop_.get())) return nullptr;
    result->thread_ = Thread("sync-watch", [self = result.get(), wake] { self->run(wake); });
    return result;
  }
  ~DescriptorWatch() { eventfd_write(stop_.get(), 1); }

  bool watch(int descriptor) const {
    epoll_event event{.events = EPOLLIN | EPOLLONESHOT, .data = {.fd = descriptor}};
    // A descriptor stays registered after its event, until it is closed.
    if (epoll_ctl(events_.get(), EPOLL_CTL_MOD, descriptor, &event) == 0) return true;
    return epoll_ctl(events_.get(), EPOLL_CTL_ADD, descriptor, &event) == 0;
  }

 private:
  void run(const SyncWaker& wake) const {
    for (;;) {
      epoll_event event{};
      const int count = epoll_wait(events_.get(), &event, 1, /*timeout=*/-1);
      if (count != 1) continue;
      if (event.data.fd == stop_.get()) return;
      wake();
    }
  }

  const Fd events_{epoll_create1(EPOLL_CLOEXEC)};
  const Fd stop_{eventfd(0, EFD_CLOEXEC)};  // becomes readable when the thread must end
  Thread thread_;                           // is joined before the descriptors are closed
};

SyncContext::SyncContext() = default;
SyncContext::~SyncContext() = default;

void SyncContext::wake_at(MonoTime time) {
  wake_time_ = std::min(wake_time_.value_or(time), time);
}

// If the descriptor cannot be watched, the next regular run finds the result.
void SyncContext::wake_when_readable(int descriptor) {
  if (!descriptors_) descriptors_ = DescriptorWatch::start(waker_);
  if (descriptors_) descriptors_->watch(descriptor);
}

// A full mailbox refuses these three messages. That only leaves a gap in a trace.

void SyncContext::trace_decided(std::string object, std::string step, std::string reason) const {
  (void)waker_.actor().send(StepDecided{std::move(object), std::move(step), std::move(reason)});
}

void SyncContext::trace_started(std::string object, std::string step) const {
  (void)waker_.actor().send(StepStarted{std::move(object), std::move(step)});
}

void SyncContext::trace_finished(std::string object, std::string step, Status result) const {
  (void)waker_.actor().send(StepFinished{std::move(object), std::move(step), std::move(result)});
}

}  // namespace shoal::node
