#include "schema/actor/remote.hpp"

namespace shoal::detail {

RemoteMessage to_remote(mail::Encoded message) {
  if (message.handles.empty()) return {std::move(message.bytes)};
  const auto* back = std::any_cast<Reply<mail::Encoded>>(&message.handles.front());
  SHOAL_CHECK(back && message.handles.size() == 1, "only one reply can leave the process");
  return {std::move(message.bytes), Reply<Bytes>::forwarding([back = *back](Result<Bytes> answer) {
            if (!answer.ok()) return back.answer(answer.status());
            back.answer(mail::Encoded{std::move(*answer)});
          })};
}

mail::Encoded from_remote(RemoteMessage message) {
  mail::Encoded encoded{std::move(message.bytes)};
  if (!message.reply) return encoded;
  const auto send_back = [back = std::move(message.reply)](Result<mail::Encoded> answer) {
    if (!answer.ok()) return back.answer(answer.status());
    SHOAL_CHECK(answer->handles.empty(), "an answer with a handle cannot leave the process");
    back.answer(std::move(answer->bytes));
  };
  encoded.handles.emplace_back(Reply<mail::Encoded>::forwarding(send_back));
  return encoded;
}

}  // namespace shoal::detail
