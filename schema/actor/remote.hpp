#pragma once
// Prepares a message for another process, and reads one that has come from there. Such a message
// may contain one Reply, whose answer the transport carries back, and no other handle. Its Refs
// travel as paths.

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

// Accepts any bytes. On an error, the caller must pass the error to the message's reply.
// `reachable` lists the actors that the message may refer to; by default, there are none.
template <mail::GeneratedMailbox Mail>
Result<Mail> from_remote(RemoteMessage message,
                         std::shared_ptr<const mail::Directory> reachable = nullptr) {
  mail::Encoded encoded = detail::from_remote(std::move(message));
  encoded.actors = std::move(reachable);
  return mail::decode<Mail>(encoded);
}

template <class Value>
Value answer_type(const Reply<Value>&);
// The type of the answer to a message that has the member `reply`.
template <class Request>
using AnswerTo = decltype(answer_type(std::declval<Request>().reply));

}  // namespace shoal
