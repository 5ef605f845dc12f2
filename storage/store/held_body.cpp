#include "storage/store/held_body.hpp"

#include <string>

#include "storage/store/difference.hpp"

namespace shoal::store {
namespace {

// Smaller bodies are not worth the time. Larger ones would delay the other entries of the log.
constexpr size_t body_bytes_min = 512, body_bytes_max = difference_text_bytes_max;

const HeldObject* held_as(const Object& object) {
  return object.held_encoding == held_as_difference ? static_cast<const HeldObject*>(&object)
                                                    : nullptr;
}

// The body to which the difference is computed. Objects that use the same base keep it in memory
// only once.
Bytes base_of(const Object& similar) {
  const auto* held = held_as(similar);
  return held                                        ? held->base
         : similar.held_encoding == Encoding::packed ? similar.held_body
                                                     : Bytes();
}

bool is_fit(size_t size) {
  return size >= body_bytes_min && size <= body_bytes_max;
}

}  // namespace

void hold_body(HeldObject& object, Encoding encoding, std::string_view body,
               const Object* similar) {
  object.held_encoding = encoding;
  if (similar && encoding == Encoding::packed && is_fit(body.size())) {
    Bytes base = base_of(*similar);
    const auto found =
        is_fit(base.size()) ? difference(base.view(), body, body.size() / 2) : std::string();
    if (!found.empty()) {
      object.held_encoding = held_as_difference;
      object.held_body = Bytes::copy(found);
      object.base = std::move(base);
      object.whole = static_cast<uint32_t>(body.size());
      return;
    }
  }
  object.held_body = Bytes::copy(body);
}

Bytes body_of(const Object& object) {
  const auto* held = held_as(object);
  if (!held) return object.held_body;
  auto whole = Bytes::allocate(held->whole);
  restore(held->base.view(), object.held_body.view(), {whole.data, held->whole});
  return std::move(whole.bytes);
}

size_t body_size(const Object& object) {
  const auto* held = held_as(object);
  return held ? held->whole : object.held_body.size();
}

Encoding encoding_of(const Object& object) {
  return held_as(object) ? Encoding::packed : object.held_encoding;
}

}  // namespace shoal::store
