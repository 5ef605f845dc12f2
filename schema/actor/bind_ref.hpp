#pragma once
// Binds Ref<M> to Mail.Ref(M). Only generated code includes this file.

#include "schema/actor/ref.hpp"
#include "schema/codec/mail/bind.hpp"

namespace shoal::mail::as {

template <class Mail>
struct RefTo {
  template <class T>
  static constexpr bool takes = std::is_same_v<T, Ref<Mail>>;

  static std::optional<std::string> path(const void* value) {
    const auto& ref = cast<Ref<Mail>>(value);
    return ref ? std::optional(ref.mailbox()->path()) : std::nullopt;
  }
  static bool same(const std::any& held, const void* value) {
    const auto* ref = std::any_cast<Ref<Mail>>(&held);
    return ref && ref->mailbox() == cast<Ref<Mail>>(value).mailbox();
  }

  static constexpr RefAccess access{Handle<Ref<Mail>>::access, path, same};
  template <class T>
  static constexpr Type type{
      .form = Form::reference, .size = sizeof(T), .layout = {0, 1}, .ref = &access};
};

}  // namespace shoal::mail::as
