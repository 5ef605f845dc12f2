#pragma once
// Converts Cap'n Proto's CodeGeneratorRequest to the model. If the schema contains something that
// descriptors do not support, the error names the field and says what to do. Pure.

#include <capnp/schema.capnp.h>

#include "schema/base/result.hpp"
#include "schema/compiler/model.hpp"

namespace shoal::schema::compiler {

Result<std::vector<FileModel>> read_request(capnp::schema::CodeGeneratorRequest::Reader request);

}  // namespace shoal::schema::compiler
