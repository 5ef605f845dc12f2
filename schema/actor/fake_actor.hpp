#pragma once
// For tests: a Ref whose messages go to a function instead of an actor. The function handles one
// message at a time, on the thread of a sender. Unless it is busy, it runs before send() returns.

#include "schema/actor/ref.hpp"

namespace shoal {

template <class Mail>
Ref<Mail> fake_actor(std::function<void(Mail)> handle) {
  const auto mailbox = std::make_shared<Mailbox>();
  const auto drain = [own = mailbox.get(), handle = std::move(handle)] {
    while (const auto letter = own->take())
      handle(std::move(static_cast<MailLetter<Mail>&>(*letter).mail));
  };
  mailbox->attach(drain, system_clock());
  drain();  // a mailbox wakes only a reader that has found it empty
  return Ref<Mail>(mailbox);
}

}  // namespace shoal
