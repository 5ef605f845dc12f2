#pragma once
// Type: a constant table that relates a C++ type to its layout in a Cap'n Proto message. bind.hpp
// creates these tables, and the encoder, the decoder and the printer walk them.

#include <any>
#include <cstdint>
#include <cstring>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "schema/base/bytes.hpp"
#include "schema/base/status.hpp"

namespace shoal::mail {

enum class Form : uint8_t {
  // In the data section of a struct.
  none,  // Void
  boolean,
  signed_number,
  unsigned_number,
  real,
  enumeration,
  // Behind a pointer.
  text,      // std::string
  data,      // std::string
  bytes,     // Bytes
  list,      // of `element`
  nullable,  // `element`, or a null pointer
  // Structs, which are behind a pointer or in a list.
  structure,
  choice,     // a union: `fields` are the alternatives of a std::variant
  converted,  // converted to and from the struct `element`
  embedded,   // has its own codec
  handle,     // stays in the process; the struct contains its id
  reference,  // a Ref; the struct contains the path of its actor
};

struct Type;

struct Field {
  std::string_view name;
  const Type* type = nullptr;
  size_t member = 0;  // the offset in the C++ struct, in bytes
  uint32_t slot = 0;  // the offset in the data section in bits, or the number of the pointer
  uint32_t max = 0;   // the elements or bytes that the decoder accepts; 0: no limit of its own
  bool secret = false;
};

// A reference to a function that takes one element.
template <class Element>
class Visit {
 public:
  template <class F>
  Visit(const F& f)
      : f_(&f), call_([](const void* f, Element* at) { (*static_cast<const F*>(f))(at); }) {}
  void operator()(Element* element) const { call_(f_, element); }

 private:
  const void* f_;
  void (*call_)(const void*, Element*);
};

// Accesses the elements of the forms list, nullable, choice and converted.
struct Elements {
  // For a choice, the count is the index of the active alternative, also in write().
  size_t (*count)(const void* value) = nullptr;
  void (*read)(const void* value, Visit<const void> visit) = nullptr;
  // Replaces the content by `count` new elements, which `fill` completes.
  Status (*write)(void* value, size_t count, Visit<void> fill) = nullptr;
};

struct OwnCodec {
  Bytes (*encode)(const void* value);
  Status (*decode)(const Bytes& message, void* value);
  std::string (*describe)(const void* value);  // for traces
};

struct HandleAccess {
  std::any (*put)(const void* value);              // empty if there is nothing to refer to
  bool (*get)(const std::any& held, void* value);  // false if `held` has another type
};

struct RefAccess {
  HandleAccess entry;  // converts the Ref to and from its entry in a Directory
  // Nothing for a null Ref; empty if its actor was never started.
  std::optional<std::string> (*path)(const void* value);
  bool (*same)(const std::any& entry, const void* value);
};

struct Layout {
  uint16_t data_words = 0, pointers = 0;
  uint32_t discriminant = 0;  // of a choice with several alternatives: the offset in bits
};

struct Type {
  Form form = Form::none;
  uint32_t size = 0;  // of the C++ type, in bytes
  uint8_t bits = 0;   // of a number in the message
  Layout layout = {};
  std::span<const Field> fields = {};
  std::span<const std::string_view> enumerants = {};
  const Type* element = nullptr;
  Elements elements = {};
  const OwnCodec* codec = nullptr;
  const HandleAccess* handle = nullptr;
  const RefAccess* ref = nullptr;
  Status (*check)(const void* value) = nullptr;  // called for a decoded struct; may be null

  bool is_number() const { return form <= Form::enumeration; }
  bool is_struct() const { return form >= Form::structure; }
  // The type that determines the layout in the message.
  const Type& stored() const {
    return form == Form::nullable || form == Form::converted ? element->stored() : *this;
  }
};

// Read and write a little-endian number of 1, 2, 4 or 8 bytes.
inline uint64_t load_number(const void* at, size_t size) {
  uint64_t number = 0;
  if (size == sizeof number) {
    std::memcpy(&number, at, sizeof number);
    return number;
  }
  for (size_t i = 0; i < size; ++i) number |= uint64_t{static_cast<const uint8_t*>(at)[i]} << 8 * i;
  return number;
}
inline void store_number(void* at, size_t size, uint64_t number) {
  if (size == sizeof number) {
    std::memcpy(at, &number, sizeof number);
    return;
  }
  for (size_t i = 0; i < size; ++i) static_cast<uint8_t*>(at)[i] = uint8_t(number >> 8 * i);
}

// The content of a value of the form text, data or bytes.
inline std::string_view content_of(const Type& type, const void* value) {
  if (type.form == Form::bytes) return static_cast<const Bytes*>(value)->view();
  return *static_cast<const std::string*>(value);
}

}  // namespace shoal::mail
