#pragma once
// Binds Reply<T> to Mail.Reply(T). Only generated code includes this file. In an encoded message,
// the reply is a handle of the type Reply<Encoded>. It takes the receiver's encoded answer and
// decodes it for the sender.

#include "schema/actor/reply.hpp"
#include "schema/codec/mail/bind.hpp"

namespace shoal::mail::as {

template <class As>
struct ReplyOf {
  template <class T>
  static constexpr bool takes = requires { &T::answer; };

  template <class Value>
  static std::any put(const Reply<Value>& sender) {
    if (!sender) return {};
    return Reply<Encoded>::forwarding([sender](Result<Encoded> answer) {
      if (!answer.ok()) return sender.answer(answer.status());
      Value value{};
      if (Status read = decode(*type_of<As, Value>(), *answer, &value); !read.ok())
        return sender.answer(std::move(read));
      sender.answer(std::move(value));
    });
  }

  template <class Value>
  static bool get(const std::any& held, Reply<Value>& receiver) {
    const auto* back = std::any_cast<Reply<Encoded>>(&held);
    if (!back) return false;
    receiver = Reply<Value>::forwarding([back = *back](Result<Value> answer) {
      if (!answer.ok()) return back.answer(answer.status());
      back.answer(encode(*type_of<As, Value>(), &*answer));
    });
    return true;
  }

  template <class T>
  static constexpr HandleAccess access{
      [](const void* value) { return put(cast<T>(value)); },
      [](const std::any& held, void* value) { return get(held, cast<T>(value)); }};
  template <class T>
  static constexpr Type type{
      .form = Form::handle, .size = sizeof(T), .layout = {1, 0}, .handle = &access<T>};
};

}  // namespace shoal::mail::as
