#pragma once
// JSON with only the fields that are set. Server-side apply makes a controller the owner of each
// field that it sends, so it must not send the zero values that the API prints. A field is set if
// it differs from its value in a new struct. Pure.

#include <string>
#include <string_view>

#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::sdk {

std::string set_fields(const schema::Struct& type, const void* value);
// Also prints the apiVersion and the kind.
std::string set_fields(const schema::Kind& kind, const void* object);

// Adds to `text` the fields of `source` that the type does not know. Both are JSON of one object.
std::string with_unknown_fields(const schema::Struct& type, std::string_view text,
                                std::string_view source);

// Reads JSON into a new struct, and ignores unknown fields. Throws std::runtime_error.
void read_fields(std::string_view text, const schema::Struct& type, void* value);

}  // namespace shoal::sdk
