#pragma once
// Prepares a message for another process, and reads one that has come from there. Such a message
// may contain one Reply, whose answer the transport carries back, and no other handle.

#include "schema/actor/reply.hpp"
#include "schema/codec/mail/mail.hpp"

namespace shoal {

struct RemoteMessage {
  Bytes bytes;
  // Takes the encoded answer, or the error of the transport. Empty if no answer is expected.
  Reply<Bytes> reply = {};
};

namespace detail {
RemoteMessage to_remote(mail::Encoded message);
mail::Encoded from_remote(RemoteMessage message);
}  // namespace detail

template <mail::GeneratedMailbox Mail>
RemoteMessage to_remote(const Mail& message) {
  return detail::to_remote(mail::encode(message));
}

// Accepts any bytes. Errors are only returned, so the caller must answer the reply with them.
template <mail::GeneratedMailbox Mail>
Result<Mail> from_remote(RemoteMessage message) {
  return mail::decode<Mail>(detail::from_remote(std::move(message)));
}

template <class Value>
Value answer_type(const Reply<Value>&);
// The type of the answer to a message that has the member `reply`.
template <class Request>
using AnswerTo = decltype(answer_type(std::declval<Request>().reply));

}  // namespace shoal
