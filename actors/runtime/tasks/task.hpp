#pragma once
// Task<T> is a coroutine that runs on an IoLoop. It reads like blocking code, but occupies no
// thread while it waits:
//
//   Task<Status> Pods::stop(ContainerKey key) {
//     SHOAL_CO_ASSIGN(const std::string id, co_await find(key));
//     co_return co_await send_stop(id);
//   }
//
// A task begins when another one awaits it, or when a TaskGroup starts it. So it must take its
// arguments by value, unless it is always awaited at once. Destroying a task that waits cancels it:
// the destructors of its local variables close its sockets and timers.
//
// g++ 12 miscompiles co_await in conditions, and next to lambdas and braced initializers. Give such
// values a name first; tools/tidy checks this.

#include <coroutine>
#include <exception>
#include <functional>
#include <optional>
#include <utility>

#include "schema/base/result.hpp"

namespace shoal {
namespace detail {

template <class T>
struct TaskValue {
  void return_value(T returned) { value.emplace(std::move(returned)); }
  T take() { return std::move(*value); }
  std::optional<T> value;
};

template <>
struct TaskValue<void> {
  void return_void() {}
  void take() {}
};

}  // namespace detail

template <class T = void>
class [[nodiscard]] Task {
 public:
  struct promise_type;
  using Handle = std::coroutine_handle<promise_type>;

  struct ResumeCaller : std::suspend_always {
    std::coroutine_handle<> await_suspend(Handle ended) noexcept {
      if (ended.promise().caller) return ended.promise().caller;
      ended.promise().on_end();
      return std::noop_coroutine();
    }
  };
  struct promise_type : detail::TaskValue<T> {
    Task get_return_object() { return Task(Handle::from_promise(*this)); }
    std::suspend_always initial_suspend() { return {}; }
    ResumeCaller final_suspend() noexcept { return {}; }
    void unhandled_exception() { exception = std::current_exception(); }
    std::coroutine_handle<> caller;
    std::function<void()> on_end;  // if there is no caller
    std::exception_ptr exception;
  };

  Task(Task&& other) noexcept : handle_(std::exchange(other.handle_, nullptr)) {}
  ~Task() {
    if (handle_) handle_.destroy();
  }

  bool await_ready() const { return false; }
  std::coroutine_handle<> await_suspend(std::coroutine_handle<> caller) {
    handle_.promise().caller = caller;
    return handle_;
  }
  T await_resume() {
    if (handle_.promise().exception) std::rethrow_exception(handle_.promise().exception);
    return handle_.promise().take();
  }

 private:
  friend class TaskGroup;
  explicit Task(Handle handle) : handle_(handle) {}

  Handle handle_;
};

}  // namespace shoal

// SHOAL_TRY and SHOAL_ASSIGN for tasks.
#define SHOAL_CO_TRY(expression)                                              \
  do {                                                                        \
    const auto shoal_tried = (expression);                                    \
    if (!shoal_tried.ok()) co_return ::shoal::detail::status_of(shoal_tried); \
  } while (false)
#define SHOAL_CO_ASSIGN(variable, expression) \
  SHOAL_CO_ASSIGN_(variable, expression, SHOAL_JOIN(shoal_result_, __LINE__))
#define SHOAL_CO_ASSIGN_(variable, expression, temporary) \
  auto temporary = (expression);                          \
  if (!temporary.ok()) co_return temporary.status();      \
  variable = std::move(temporary).value()
