#pragma once
// A Reply is a field of a message. The receiver of the message sends its answer through it. All
// copies share one answer, and only the first answer counts. If the last copy is destroyed without
// an answer, because the actor was stopped or the message was quarantined, the caller gets
// `unavailable`. So no caller waits forever for a dead actor. The callback runs on the thread that
// answers, so it must only forward the result: with asio::post to a thread of the HTTP server, or
// with Actor::reply_as to an actor.

#include <atomic>
#include <memory>
#include <type_traits>
#include <utility>

#include "schema/base/result.hpp"

namespace shoal {

struct Done {};  // the answer to a request that returns no value

namespace detail {
// It does not depend on the type of the answer, so that only one kind of shared_ptr is compiled.
struct ReplyState {
  virtual ~ReplyState() = default;
  virtual void call(void* result) = 0;  // moves from a Result<T>
  std::atomic<bool> answered = false;
  bool forwards = false;
};
}  // namespace detail

template <class T>
class Reply {
 public:
  Reply() = default;  // the sender expects no answer
  template <class Callback>
    requires(!std::is_same_v<Callback, Reply> &&
             requires(Callback callback) { callback(std::declval<Result<T>>()); })
  explicit Reply(Callback callback)
      : state_(static_cast<detail::ReplyState*>(new State<Callback>(std::move(callback)))) {}
  // Creates a reply whose callback forwards the answer to another reply. If it is destroyed without
  // an answer, it reports no error, because other copies of the original may still be answered.
  template <class Callback>
  static Reply forwarding(Callback callback) {
    Reply reply(std::move(callback));
    reply.state_->forwards = true;
    return reply;
  }

  void answer(Result<T> result) const {
    if (state_ && !state_->answered.exchange(true)) state_->call(&result);
  }
  explicit operator bool() const { return state_ != nullptr; }

 private:
  template <class Callback>
  struct State final : detail::ReplyState {
    explicit State(Callback&& c) : callback(std::move(c)) {}
    ~State() override {
      if (!forwards && !answered)
        callback(Result<T>(Code::unavailable, "the actor ended before it answered"));
    }
    void call(void* result) override { callback(std::move(*static_cast<Result<T>*>(result))); }
    Callback callback;
  };
  std::shared_ptr<detail::ReplyState> state_;
};

}  // namespace shoal
