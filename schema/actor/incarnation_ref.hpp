#pragma once
// IncarnationRef sends an actor's *own messages*: its timers, the results of its blocking work, and
// the answers to its requests. They are declared in its mailbox like all others, but they reach
// only the incarnation that created this reference, and a full mailbox does not refuse them. A
// fault can hold them back, but never loses or repeats one, and those of one type keep their order.
//
//   send_later(1s, Relist{});                                         // a timer
//   pool.post([self = incarnation()] { self.send(Measured{f()}); });  // a result
//   runtime.send(ListImages{reply_as(ImagesListed{}, 30s)});          // an answer
//
// A message for an answer has the field `status` and, unless the answer is Done, the field `value`.
// Its other fields say which request was answered.

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "schema/actor/context.hpp"
#include "schema/actor/ref.hpp"
#include "schema/actor/reply.hpp"

namespace shoal {

namespace detail {
template <class Message>
concept HasValue = requires(Message message) { message.value; };

template <class Message>
struct AnswerType : std::type_identity<Done> {};
template <HasValue Message>
struct AnswerType<Message> : std::type_identity<decltype(Message::value)> {};

template <class T>
using LetterMaker = std::function<std::unique_ptr<Letter>(Result<T>)>;

template <class T>
Reply<T> reply_with_letter(const Reentry& back, LetterMaker<T> make) {
  return Reply<T>(
      [back, make = std::move(make)](Result<T> result) { back.send(make(std::move(result))); });
}

template <class T>
Reply<T> reply_with_letter(Context& context, Duration deadline, LetterMaker<T> make) {
  struct Request {
    Reentry back;
    LetterMaker<T> make;
    std::atomic<bool> answered = false;

    void answer(Result<T> result, std::optional<TimerId> timer) {
      if (answered.exchange(true)) return;
      auto letter = make(std::move(result));
      letter->deadline = timer;
      back.send(std::move(letter));
    }
  };
  const auto request = std::make_shared<Request>();
  request->back = context.reentry();
  request->make = std::move(make);
  const TimerId timer = context.start_timer(deadline, [request] {
    request->answer(Status(Code::timeout, "no answer in time"), std::nullopt);
  });
  return Reply<T>(
      [request, timer](Result<T> result) { request->answer(std::move(result), timer); });
}
}  // namespace detail

template <class Message>
using AnswerOf = typename detail::AnswerType<Message>::type;

// Returns the fields `status` and `value` of a message as one result.
template <class Message>
Result<AnswerOf<Message>> answer_in(const Message& message) {
  if (!message.status.ok()) return message.status;
  return message.value;
}

template <class Mail>
class IncarnationRef {
 public:
  // `Mail` must be the mailbox of the actor of `context`.
  explicit IncarnationRef(Context& context) : context_(&context), back_(context.reentry()) {}

  // Any thread may call these two, also after the end of the incarnation.
  void send(Mail message) const { back_.send(detail::letter_of(std::move(message))); }
  // Returns a reply that sends `message` once, with the answer in it. Use it only if the receiver
  // always answers, for example because it has a timeout of its own.
  template <class Message>
  Reply<AnswerOf<Message>> reply_as(Message message) const {
    return detail::reply_with_letter<AnswerOf<Message>>(back_, filling(std::move(message)));
  }

  // Only the actor may call these two.
  TimerId send_later(Duration delay, Mail message) const {
    return context_->send_later(delay, detail::letter_of(std::move(message)));
  }
  // The status is `timeout` if there is no answer within `deadline`.
  template <class Message>
  Reply<AnswerOf<Message>> reply_as(Message message, Duration deadline) const {
    return detail::reply_with_letter<AnswerOf<Message>>(*context_, deadline,
                                                        filling(std::move(message)));
  }

 private:
  template <class Message>
  static detail::LetterMaker<AnswerOf<Message>> filling(Message message) {
    return [message = std::move(message)](Result<AnswerOf<Message>> result) mutable {
      message.status = result.status();
      if constexpr (detail::HasValue<Message>) {
        if (result.ok()) message.value = std::move(*result);
      }
      return detail::letter_of(Mail(std::move(message)));
    };
  }

  Context* context_;
  Reentry back_;
};

}  // namespace shoal
