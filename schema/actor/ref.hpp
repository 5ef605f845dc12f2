#pragma once
// Ref: sends messages to an actor, from any thread. It can be created before the actor, stays valid
// when the actor is restarted, and is cheap to copy. Within a process, messages are C++ values that
// are moved to the receiver; large data should be a shared_ptr to an immutable value. They are
// encoded only when they leave the process. In an encoded message, a Ref is its actor's path.

#include <memory>
#include <utility>
#include <variant>

#include "schema/actor/mailbox.hpp"
#include "schema/actor/trace.hpp"

namespace shoal {

namespace detail {
template <class Arm>
inline constexpr std::string_view name_of_arm = type_name<Arm>();
template <class Arm>
inline constexpr std::string_view name_of_arm<std::shared_ptr<const Arm>> = type_name<Arm>();

template <class... Arms>
std::string_view arm_name(const std::variant<Arms...>& mail) {
  static constexpr std::string_view names[] = {name_of_arm<Arms>...};
  return names[mail.index()];
}

template <class Mail>
std::unique_ptr<Letter> letter_of(Mail mail) {
  // make_unique would compile one more kind of unique_ptr for each mailbox.
  auto* made = new MailLetter<Mail>(std::move(mail));
  made->name = arm_name(made->mail);
  return std::unique_ptr<Letter>(made);
}
}  // namespace detail

// Mail is a mailbox of schema/messages: a std::variant of all messages that the actor handles. Each
// of these types converts to it.
template <class Mail>
class Ref {
 public:
  Ref() = default;
  explicit Ref(std::shared_ptr<Mailbox> mailbox) : mailbox_(std::move(mailbox)) {}
  explicit operator bool() const { return mailbox_ != nullptr; }

  Delivery send(Mail mail) const {
    if (!mailbox_) return Delivery::refused_closed;
    return mailbox_->post(detail::letter_of(std::move(mail)));
  }
  // For messages that must not be refused and whose number is limited elsewhere, for example an
  // answer to a request.
  void send_unbounded(Mail mail) const {
    if (mailbox_) mailbox_->post_unbounded(detail::letter_of(std::move(mail)));
  }
  const std::shared_ptr<Mailbox>& mailbox() const { return mailbox_; }

 private:
  std::shared_ptr<Mailbox> mailbox_;
};

// Creates a Ref for an actor that is not running yet, for example make_ref<RaftActor>().
template <class ActorClass>
Ref<typename ActorClass::Mail> make_ref(size_t letters_max = mailbox_letters_max) {
  return Ref<typename ActorClass::Mail>(std::make_shared<Mailbox>(letters_max));
}

}  // namespace shoal
