#pragma once
// Converts the values that schema/messages describes to and from JSON, for programs and files that
// cannot use Cap'n Proto's encoding (docs/internals/messages.md#as-json). Unlike that encoding, it
// treats a missing field as an error. Pure. Decoding accepts any input.
//
// A type must not contain Data, API objects, handles, replies or Refs.

#include <string>
#include <string_view>

#include "schema/base/json/parse.hpp"
#include "schema/codec/mail/described.hpp"

namespace shoal::node {

json::Value message_to_json(const mail::Type& type, const void* message);
// The error is bad_request. It names the field, and never quotes a value.
Status message_from_json(const mail::Type& type, const json::Value& json, void* message);
// Returns one line, without a line break.
std::string print_message(const mail::Type& type, const void* message);

template <class T>
json::Value message_to_json(const T& message) {
  return message_to_json(mail::Described<T>::type, &message);
}

template <class T>
Result<T> message_from_json(const json::Value& json) {
  T message{};
  SHOAL_TRY(message_from_json(mail::Described<T>::type, json, &message));
  return message;
}

template <class T>
std::string print_message(const T& message) {
  return print_message(mail::Described<T>::type, &message);
}

template <class T>
Result<T> parse_message(std::string_view text) {
  SHOAL_ASSIGN(const json::Value json, json::parse(text));
  return message_from_json<T>(json);
}

}  // namespace shoal::node
