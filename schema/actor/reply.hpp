#pragma once
// A Reply is a field of a message. The receiver of the message sends its answer through it. All
// copies share one answer, and only the first answer counts. If the last copy is destroyed without
// an answer, because the actor was stopped or the message was quarantined, the caller gets
// `unavailable`. So no caller waits forever for a dead actor. The callback runs on the thread that
// answers, so it must only forward the result: with asio::post to a thread of the HTTP server, or
// with Actor::reply_as to an actor.

#include <atomic>
#include <functional>
#include <memory>
#include <utility>

#include "schema/base/result.hpp"

namespace shoal {

struct Done {};  // the answer to a request that returns no value

template <class T>
class Reply {
 public:
  using Callback = std::function<void(Result<T>)>;
  Reply() = default;  // the sender expects no answer
  explicit Reply(Callback callback) : state_(std::make_shared<State>(std::move(callback))) {}
  // Creates a reply whose callback forwards the answer to another reply. If it is destroyed without
  // an answer, it reports no error, because other copies of the original may still be answered.
  static Reply forwarding(Callback callback) {
    Reply reply(std::move(callback));
    reply.state_->forwards = true;
    return reply;
  }

  void answer(Result<T> result) const {
    if (state_) state_->answer(std::move(result));
  }
  explicit operator bool() const { return state_ != nullptr; }

 private:
  struct State {
    explicit State(Callback c) : callback(std::move(c)) {}
    ~State() {
      if (!forwards && !answered)
        answer(Status(Code::unavailable, "the actor ended before it answered"));
    }
    void answer(Result<T> result) {
      if (!answered.exchange(true)) callback(std::move(result));
    }
    Callback callback;
    std::atomic<bool> answered = false;
    bool forwards = false;
  };
  std::shared_ptr<State> state_;
};

}  // namespace shoal
