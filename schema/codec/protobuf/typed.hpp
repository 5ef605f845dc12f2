#pragma once
// The functions of protobuf.hpp for a generated struct whose type is known. Pure.

#include "schema/codec/protobuf/protobuf.hpp"

namespace shoal::protobuf {

template <class T>
std::string print(const T& value) {
  std::string out;
  print_message(T::descriptor(), &value, out);
  return out;
}

// Accepts any bytes. Code::bad_request: they are malformed.
template <class T>
Result<T> parse(std::string_view bytes) {
  T value;
  SHOAL_TRY(parse_message(bytes, T::descriptor(), &value));
  return value;
}

}  // namespace shoal::protobuf
