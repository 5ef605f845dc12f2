#pragma once
// CheckTimer calls a function of an actor periodically. It uses the short interval while the actor
// waits for something that sends no notification, and the long one otherwise. Notifications do not
// depend on it. At most one timer is active. Only its own actor may use it.

#include <functional>

#include "schema/actor/context.hpp"

namespace shoal::cluster {

class CheckTimer {
 public:
  CheckTimer(Context& context, Duration soon, Duration seldom, std::function<void()> reconcile)
      : context_(context), soon_(soon), seldom_(seldom), reconcile_(std::move(reconcile)) {}

  void begin() { requeue_within(soon_); }
  // Call this in the callback if something is still pending.
  void soon() { requeue_within(soon_); }
  void check(MonoTime when) { requeue_within(std::max(when - context_.now(), Duration{})); }

 private:
  void requeue_within(Duration wait) {
    const MonoTime at = context_.now() + wait;
    if (next_ != MonoTime{} && next_ <= at) return;
    next_ = at;
    context_.later(
        wait,
        [this, number = ++number_] {
          if (number != number_) return;
          next_ = {};
          reconcile_();
          requeue_within(seldom_);
        },
        "look");
  }

  Context& context_;
  const Duration soon_, seldom_;
  const std::function<void()> reconcile_;
  MonoTime next_{};  // when the active timer fires
  uint64_t number_ = 0;
};

}  // namespace shoal::cluster
