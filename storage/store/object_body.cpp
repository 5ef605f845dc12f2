#include "storage/store/object_body.hpp"

#include <string>

#include "storage/store/difference.hpp"

namespace shoal::store {
namespace {

// Smaller bodies are not worth the time. Larger ones would delay the other entries of the log.
constexpr size_t body_bytes_min = 512, body_bytes_max = delta_text_bytes_max;

const DeltaObject* as_delta(const Object& object) {
  return object.raw_encoding == delta_encoding ? static_cast<const DeltaObject*>(&object) : nullptr;
}

// The body against which the delta is computed. Objects that use the same base keep it in memory
// only once.
Bytes base_of(const Object& similar) {
  const auto* delta = as_delta(similar);
  return delta                                      ? delta->base
         : similar.raw_encoding == Encoding::packed ? similar.raw_body
                                                    : Bytes();
}

bool is_fit(size_t size) {
  return size >= body_bytes_min && size <= body_bytes_max;
}

}  // namespace

void set_body(DeltaObject& object, Encoding encoding, std::string_view body,
              const Object* similar) {
  object.raw_encoding = encoding;
  if (similar && encoding == Encoding::packed && is_fit(body.size())) {
    Bytes base = base_of(*similar);
    const auto found =
        is_fit(base.size()) ? make_delta(base.view(), body, body.size() / 2) : std::string();
    if (!found.empty()) {
      object.raw_encoding = delta_encoding;
      object.raw_body = Bytes::copy(found);
      object.base = std::move(base);
      object.whole = static_cast<uint32_t>(body.size());
      return;
    }
  }
  object.raw_body = Bytes::copy(body);
}

Bytes body_of(const Object& object) {
  const auto* delta = as_delta(object);
  if (!delta) return object.raw_body;
  auto whole = Bytes::allocate(delta->whole);
  apply_delta(delta->base.view(), object.raw_body.view(), {whole.data, delta->whole});
  return std::move(whole.bytes);
}

size_t body_size(const Object& object) {
  const auto* delta = as_delta(object);
  return delta ? delta->whole : object.raw_body.size();
}

Encoding encoding_of(const Object& object) {
  return as_delta(object) ? Encoding::packed : object.raw_encoding;
}

}  // namespace shoal::store
