#pragma once
// How the store holds the bodies of objects in memory. Many bodies are nearly equal, such as those
// of the pods of one Deployment, or of two versions of an object. Such a body is held as a
// delta against another one, which takes a twentieth of its size. The delta is never sent or
// written to disk. Pure.

#include <cstdint>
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
inline constexpr Encoding delta_encoding{0xff};

// Sets the body and its encoding. `similar` is another object that may have a similar body, or
// null.
void set_body(DeltaObject& object, Encoding encoding, std::string_view body, const Object* similar);

// Return the body of an object as it was written.
Bytes body_of(const Object& object);
size_t body_size(const Object& object);
Encoding encoding_of(const Object& object);

}  // namespace shoal::store
