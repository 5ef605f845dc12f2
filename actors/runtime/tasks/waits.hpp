#pragma once
// The things that a task can wait for: a descriptor, a time, a callback, or a blocking job.

#include <memory>

#include "actors/runtime/services/io_loop.hpp"
#include "actors/runtime/tasks/task.hpp"
#include "schema/actor/blocking.hpp"

namespace shoal {

enum class Readiness : uint8_t { readable, writable, either };

// Wait calls `then` once on the loop: with true when the descriptor may be ready, or with false at
// the deadline. Destroying or replacing it cancels the call. Used only on the loop.
class Wait {
 public:
  Wait() = default;
  // The descriptor may be closed at any time; -1 is never ready. MonoTime::max() is no deadline.
  Wait(IoLoop& loop, int fd, Readiness readiness, MonoTime deadline,
       std::function<void(bool ready)> then);

 private:
  struct State;
  struct Cancel {
    void operator()(State*);
    std::shared_ptr<State> kept;
  };
  std::unique_ptr<State, Cancel> state_;
};

// Completion lets a task await a callback.
template <class T>
class Completion {
 public:
  explicit Completion(std::shared_ptr<IoLoop> loop) : loop_(std::move(loop)) {}
  ~Completion() { state_->waiting = nullptr; }
  Completion(const Completion&) = delete;

  // Returns a function that completes the wait. Only its first call counts. Any thread may call it,
  // also after the task's end.
  std::function<void(T)> callback() const {
    return [loop = loop_, state = state_](T value) {
      loop->post([state, value = std::move(value)]() mutable {
        if (state->value) return;
        state->value.emplace(std::move(value));
        if (state->waiting) std::exchange(state->waiting, nullptr).resume();
      });
    };
  }

  auto operator co_await() const { return Awaiter{state_.get()}; }

 private:
  struct State {
    std::optional<T> value;
    std::coroutine_handle<> waiting;
  };
  struct Awaiter {
    bool await_ready() const { return state->value.has_value(); }
    void await_suspend(std::coroutine_handle<> task) { state->waiting = task; }
    T await_resume() { return std::move(*state->value); }
    State* state;
  };
  const std::shared_ptr<IoLoop> loop_;
  const std::shared_ptr<State> state_ = std::make_shared<State>();
};

// Returns false if the deadline has come first.
Task<bool> until_ready(std::shared_ptr<IoLoop> loop, int fd, Readiness readiness,
                       MonoTime deadline);
Task<> pause_for(std::shared_ptr<IoLoop> loop, Duration duration);

// Returns the result of `work`, which runs in the pool. A job that has been posted cannot be
// cancelled, so `work` must own what it uses.
template <class Work>
Task<std::invoke_result_t<Work&>> in_pool(std::shared_ptr<IoLoop> loop, BlockingPool& pool,
                                          BlockingCall call, Work work) {
  Completion<std::invoke_result_t<Work&>> result(loop);
  const std::function<void()> job = [work, done = result.callback()]() mutable { done(work()); };
  while (!pool.post(call, job).ok()) {
    co_await pause_for(loop, blocking_retry);
  }
  co_return co_await result;
}

}  // namespace shoal
