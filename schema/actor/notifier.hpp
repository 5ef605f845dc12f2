#pragma once
// Notifier: a Ref that can send only one message, which has no fields. The sender need not know the
// receiver's mailbox, so it may belong to a lower layer. Thread safe.

#include "schema/actor/ref.hpp"

namespace shoal {

class Notifier {
 public:
  template <class Mail, class Message>
  Notifier(const Ref<Mail>& ref, Message)
      : mailbox_(ref.mailbox()), send_([](const std::shared_ptr<Mailbox>& mailbox) {
          (void)Ref<Mail>(mailbox).send(Message{});
        }) {
    static_assert(std::is_empty_v<Message>, "a notification carries no data");
  }
  // A full mailbox drops the message.
  void notify() const { send_(mailbox_); }

 private:
  std::shared_ptr<Mailbox> mailbox_;
  void (*send_)(const std::shared_ptr<Mailbox>&);
};

}  // namespace shoal
