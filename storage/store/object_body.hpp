#pragma once
// How the store holds the bodies of objects in memory. Many bodies are nearly equal, such as those
// of the pods of one Deployment, or of two versions of an object. Such a body is held as a
// delta against another one, which takes a twentieth of its size. The delta is never sent or
// written to disk. Pure.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "storage/store/object.hpp"

namespace shoal::store {

// The only type of object that can have a delta as its body. The store creates its objects
// with this type.
struct DeltaObject : Object {
  Bytes base;          // the base of the delta in `raw_body`; empty: the body is whole
  uint32_t whole = 0;  // the size of the whole body, if there is a base
};

// Object::raw_encoding of a body that is held as a delta. The body itself has the encoding
// Encoding::packed.
inline constexpr log::Encoding delta_encoding{0xff};

// Sets the body and its encoding. `similar` is another object that may have a similar body, or
// null.
void set_body(DeltaObject& object, log::Encoding encoding, std::string_view body,
              const Object* similar);

// Return the body of an object as it was written.
Bytes body_of(const Object& object);
size_t body_size(const Object& object);
log::Encoding encoding_of(const Object& object);

// A delta describes a text relative to a base: a sequence of steps, each of which adds some new
// bytes and then a part of the base. Every replica does this for every write, so speed matters more
// than size. Deltas exist only in memory, and their format may change. Pure.
inline constexpr size_t delta_text_bytes_max = 64 * 1024;  // of the text and of the base

// Returns an empty string if the delta would be larger than `bytes_max`.
std::string make_delta(std::string_view base, std::string_view text, size_t bytes_max);

// `steps` must be a result of make_delta() for this base, and `text` must have the original size.
void apply_delta(std::string_view base, std::string_view steps, std::span<char> text);

}  // namespace shoal::store
