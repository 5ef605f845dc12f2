#pragma once
// Actor: the base class of everything that runs under a supervisor. Actors contain little logic:
// they read data, call a pure function that decides what to do, and carry out its result.
//
//   class CounterActor final : public Actor<CounterActor, CounterMail> {
//    public:
//     using Actor::Actor;
//     void on(const Add& m) { sum_ += m.amount; }
//     void on(const Get& m) { m.reply.answer(sum_); }
//    private:
//     int sum_ = 0;
//   };
//
//   auto counter = make_ref<CounterActor>();                    // may be created before the actor
//   ActorSpec spec = worker<CounterActor>("counter", counter);  // for a supervisor
//   if (counter.send(Add{1}) != Delivery::accepted) ...         // from any thread
//
// The schema compiler generates CounterMail, Add and Get from a file in schema/messages; see
// docs/how-to/adding-an-actor.md.
//
// Each message type needs an on() function; otherwise the code does not compile. Handlers run one
// at a time. They must not block, use locks, or read any clock other than context().now(). If a
// handler throws an exception or calls context().die(), this incarnation ends. The supervisor then
// constructs a new one, which continues with the same mailbox.

#include <memory>
#include <utility>
#include <variant>

#include "schema/actor/context.hpp"
#include "schema/actor/incarnation_ref.hpp"
#include "schema/actor/ref.hpp"
#include "schema/actor/reply.hpp"

namespace shoal {

// For tests: if this environment variable is 1 when the process handles its first message, each
// message and each answer is encoded and decoded before its actor gets it.
inline constexpr const char* encode_messages_variable = "SHOAL_ENCODE_MESSAGES";
bool encodes_messages();

namespace detail {
void encode_and_decode(const mail::Type& type, const void* message, void* copy);
}  // namespace detail

// Creates a reply that calls `then` with its result, inside the actor of `context`. `then` is
// called exactly once, unless the incarnation ends: with the answer, or with `timeout` after
// `deadline`.
template <class T>
Reply<T> reply_here(Context& context, Duration deadline, std::function<void(Result<T>)> then) {
  auto once = std::make_shared<std::function<void(Result<T>)>>(std::move(then));
  auto call = [once](Result<T> result) {
    auto run = std::exchange(*once, nullptr);
    if (run) run(std::move(result));
  };
  TimerId timer = context.later(
      deadline, [call] { call(Status(Code::timeout, "no answer in time")); }, "deadline");
  return Reply<T>([back = context.reentry(), call, timer, &context](Result<T> result) {
    back.post(
        [call, timer, &context, result = std::move(result)]() mutable {
          context.cancel(timer);
          call(std::move(result));
        },
        "answer");
  });
}

class ActorBase {
 public:
  virtual ~ActorBase() = default;
  // Called after construction and before the first message. An error means that the start has
  // failed.
  virtual Status start() { return {}; }
  virtual void receive(const Letter& letter) = 0;
  // Called only when the actor ends normally or is shut down, not when it dies or is killed. Must
  // not block.
  virtual void stopped() {}
};

template <class Self, mail::GeneratedMailbox Messages>
class Actor : public ActorBase {
 public:
  using Mail = Messages;
  explicit Actor(Context& context) : context_(context) {}

  void receive(const Letter& letter) final {
    if (letter.deadline) context_.cancel(*letter.deadline);
    call_handler(static_cast<const MailLetter<Mail>&>(letter).mail);
  }

 protected:
  Context& context() { return context_; }
  const Context& context() const { return context_; }
  Ref<Mail> self() const { return Ref<Mail>(context_.mailbox()); }

  // These are for the actor's own messages; see incarnation_ref.hpp.
  IncarnationRef<Mail> incarnation() const { return IncarnationRef<Mail>(context_); }
  TimerId send_later(Duration delay, Mail message) {
    return incarnation().send_later(delay, std::move(message));
  }
  template <class Message>
  Reply<AnswerOf<Message>> reply_as(Message message) {
    return incarnation().reply_as(std::move(message));
  }
  template <class Message>
  Reply<AnswerOf<Message>> reply_as(Message message, Duration deadline) {
    return incarnation().reply_as(std::move(message), deadline);
  }

  template <class T>
  Reply<T> reply_here(Duration deadline, std::function<void(Result<T>)> then) {
    return shoal::reply_here<T>(context_, deadline, std::move(then));
  }

 private:
  void call_handler(const Mail& message) {
    const auto on = [this](const auto& arm) { static_cast<Self*>(this)->on(arm); };
    if (!encodes_messages()) return std::visit(on, message);
    Mail copy;
    detail::encode_and_decode(mail::Described<Mail>::type, &message, &copy);
    std::visit(on, std::as_const(copy));
  }

  Context& context_;
};

}  // namespace shoal
