#include "storage/store/shared_bases.hpp"

#include <xxhash.h>

namespace shoal::store {
namespace {

constexpr size_t shared_bytes_min = 1024, shared_bytes_max = 16 * 1024, size_step_bytes = 256;

bool is_held_well(const DeltaObject& object) {
  return object.raw_body.size() <= body_size(object) / 6;
}

}  // namespace

void SharedBases::hold(DeltaObject& object, log::Encoding encoding, std::string_view body,
                       const Object* similar) {
  if (encoding != log::Encoding::packed || body.size() < shared_bytes_min ||
      body.size() > shared_bytes_max)
    return set_body(object, encoding, body, similar);
  const auto stem = std::string_view(object.key).substr(0, object.key.find_last_of("-/"));
  const uint64_t hash =
      XXH3_64bits_withSeed(stem.data(), stem.size(), body.size() / size_step_bytes);
  Group& group = groups_[hash % groups_.size()];
  const auto hold_beside = [&](const Object* other) {
    object.base = {};
    set_body(object, encoding, body, other);
    return is_held_well(object);
  };
  if (group.hash == hash) {
    const Object member{.raw_encoding = encoding, .raw_body = group.base};
    if (!hold_beside(&member)) hold_beside(similar);
  } else if (!hold_beside(similar)) {
    hold_beside(nullptr);
  }
  if (object.base.empty()) group = {hash, object.raw_body};
}

}  // namespace shoal::store
