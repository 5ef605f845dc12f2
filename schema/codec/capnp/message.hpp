#pragma once
// Converts values to and from Cap'n Proto messages, using the slots in their Struct. Objects are
// stored, replicated and sent in this form. A message begins with a segment table, like a Cap'n
// Proto stream; messages that are written here have one segment. Fields that an older message lacks
// get their defaults, and unknown fields of a newer one are ignored. Encoding is deterministic:
// equal values give equal bytes. Pure. Decoding accepts any bytes.

#include "schema/base/bytes.hpp"
#include "schema/base/result.hpp"
#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::schema {

// Limits for decoding. They prevent a small message from becoming very large through pointers that
// share content, and limit the nesting.
struct MessageLimits {
  uint64_t traversal_max_words = 16u << 20;
  int nesting_max = 256;
  size_t unpacked_max_bytes = 64u << 20;
};

Bytes encode_message(const Struct& type, const void* value);
// Uses Cap'n Proto's packing, which shortens runs of zero bytes. Objects become about half as
// large.
Bytes encode_packed_message(const Struct& type, const void* value);

// `value` should be zero. Code::bad_request: the message is malformed; `value` may then contain
// some of the fields.
Status decode_message(const Struct& type, const Bytes& message, void* value,
                      const MessageLimits& limits = {});
Status decode_packed_message(const Struct& type, const Bytes& packed, void* value,
                             const MessageLimits& limits = {});

}  // namespace shoal::schema
