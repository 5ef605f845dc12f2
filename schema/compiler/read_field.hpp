#pragma once
// Reads a field of a struct: its type, its position in the message, and its annotations. Pure.

#include "schema/base/result.hpp"
#include "schema/compiler/index.hpp"

namespace shoal::schema::compiler {

// `position` is the field's position in the request, which is sorted by ordinal.
Result<FieldModel> read_field(const Index& index, capnp::schema::Node::Reader owner,
                              uint32_t position);

}  // namespace shoal::schema::compiler
