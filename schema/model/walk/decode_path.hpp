#pragma once
// The position of a decoder in an object. It is kept on the stack and converted to text only for
// error messages. Private to schema/model/walk.

#include <cstddef>
#include <string>
#include <string_view>

#include "schema/model/descriptor/descriptor.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal::schema {

struct DecodePath {
  static constexpr size_t no_index = static_cast<size_t>(-1);

  DecodePath() = default;  // the object itself
  // A field of the struct `owner`, or a map's key if `owner` is null.
  DecodePath(const DecodePath& parent, std::string_view name, const Struct* owner)
      : parent(&parent), name(name), owner(owner) {}
  // The items of a list, beginning with index 0.
  static DecodePath items_of(const DecodePath& list) {
    DecodePath items;
    items.parent = &list;
    items.index = 0;
    return items;
  }

  // The path in reports, for example spec.containers[0].image.
  std::string path() const;
  std::string child(std::string_view name) const;
  // The path in Go's messages, for example Container.spec.containers.image: it begins with the
  // innermost struct and omits indexes and map keys.
  std::string go_path() const;

  const DecodePath* parent = nullptr;
  std::string_view name;
  const Struct* owner = nullptr;
  size_t index = no_index;
};

// Go's name of a struct (v1.Container) or of a whole field ([]v1.Container).
std::string go_name(const Struct& type);
std::string go_name(const Field& field);

// Returns the errors from number `first` on, separated by commas.
std::string join_errors(const FieldReport& report, size_t first);

}  // namespace shoal::schema
