#pragma once
// Converts the messages of control.capnp to and from bytes.

#include <capnp/message.h>
#include <capnp/serialize.h>

#include <algorithm>
#include <string>

#include "node/network/dns/server/control.capnp.h"

namespace shoal::dns {

inline std::string bytes_of(capnp::MessageBuilder& message) {
  const auto words = capnp::messageToFlatArray(message);
  return {words.asChars().begin(), words.asChars().size()};
}

// Calls `use` with the root of a message. Throws kj::Exception if the message is malformed.
template <class Root>
void read_control_message(std::string_view bytes, const auto& use) {
  auto words = kj::heapArray<capnp::word>(bytes.size() / sizeof(capnp::word));
  std::copy_n(bytes.data(), words.asChars().size(), words.asChars().begin());
  capnp::FlatArrayMessageReader reader(words, {.traversalLimitInWords = 4 * words.size()});
  use(reader.getRoot<Root>());
}

}  // namespace shoal::dns
