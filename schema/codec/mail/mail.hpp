#pragma once
// Encodes, decodes and prints the values that schema/messages describes
// (docs/internals/messages.md). Pure. Decoding accepts any bytes: its time and memory are
// proportional to their size. Fields that an older message lacks are zero, and unknown fields of a
// newer one are ignored. Unknown enumerants and unknown members of unions are errors.

#include <any>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/bytes.hpp"
#include "schema/base/result.hpp"
#include "schema/codec/mail/described.hpp"

namespace shoal::mail {

// The actors that a message may name, by their paths. Each value is a Ref.
using Directory = std::map<std::string, std::any, std::less<>>;

struct Encoded {
  Bytes bytes;  // a Cap'n Proto message, with its segment table
  // The values that cannot be copied into bytes. The message refers to them by position, counted
  // from 1. A Reply<T> is stored as a Reply<Encoded>, which takes the encoded answer.
  std::vector<std::any> handles = {};
  // The decoder refuses a Ref whose path is not listed here with the same type of mailbox. The
  // encoder lists the Refs of its message. Null: there are none.
  std::shared_ptr<const Directory> actors = {};
};

Encoded encode(const Type& type, const void* value);
// Members of the type Bytes become slices of the message. The errors are Code::bad_request,
// Code::too_large and, for a Ref, Code::forbidden; `value` may then contain some of the fields.
Status decode(const Type& type, const Encoded& message, void* value);

// Prints a value in Cap'n Proto's notation, for traces. It omits secret fields and the content of
// Data, and shortens long texts and lists. The result is cut after `bytes_max`.
inline constexpr size_t rendered_bytes_max = 2048;
std::string render(const Type& type, const void* value, size_t bytes_max = rendered_bytes_max);

// Returns the active member of a union or mailbox, by its name in the schema.
std::string_view member_name(const Type& type, const void* value);

template <class T>
Encoded encode(const T& value) {
  return encode(Described<T>::type, &value);
}

template <class T>
Result<T> decode(const Encoded& message) {
  T value{};
  SHOAL_TRY(decode(Described<T>::type, message, &value));
  return value;
}

template <class T>
Result<T> decode(const Bytes& bytes) {
  return decode<T>(Encoded{bytes});
}

template <class T>
std::string render(const T& value) {
  return render(Described<T>::type, &value);
}

template <class T>
std::string_view member_name(const T& value) {
  return member_name(Described<T>::type, &value);
}

}  // namespace shoal::mail
