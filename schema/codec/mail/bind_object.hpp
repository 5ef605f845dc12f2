#pragma once
// Binds the structs of schema/kinds, which have the codec of stored objects. Only generated code
// includes this file; its module must link `message`.

#include "schema/codec/capnp/message.hpp"
#include "schema/codec/mail/bind.hpp"

namespace shoal::mail::as {

template <class Cpp, uint16_t data_words, uint16_t pointers>
struct Object {
  template <class T>
  static constexpr bool takes = std::is_same_v<T, Cpp>;
  static constexpr OwnCodec codec{
      [](const void* value) { return schema::encode_message(Cpp::descriptor(), value); },
      [](const Bytes& message, void* value) {
        return schema::decode_message(Cpp::descriptor(), message, value);
      },
      // Any object may contain secrets, for example in the environment of a container.
      [](const void*) { return std::string(Cpp::descriptor().name); }};
  template <class T>
  static constexpr Type type{
      .form = Form::embedded, .size = sizeof(T), .layout = {data_words, pointers}, .codec = &codec};
};

}  // namespace shoal::mail::as
