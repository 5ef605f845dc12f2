#pragma once
// Converts Cap'n Proto's CodeGeneratorRequest to the model. If the schema contains something that
// descriptors do not support, the error names the field and says what to do. Pure.

#include <capnp/schema.capnp.h>

#include "schema/base/result.hpp"
#include "schema/compiler/index.hpp"
#include "schema/compiler/message_model.hpp"
#include "schema/compiler/model.hpp"

namespace shoal::schema::compiler {

Result<std::vector<FileModel>> read_request(capnp::schema::CodeGeneratorRequest::Reader request);

// The same for the files of schema/messages.
Result<std::vector<MessageFile>> read_messages(capnp::schema::CodeGeneratorRequest::Reader request);

// Reads the $Api.kind annotation of a struct.
Result<KindModel> read_kind(const Annotations& annotations, const PackageModel& package,
                            const StructModel& structure);

// Reads a field's type, slot and annotations. `position` is the field's position in the request,
// which is sorted by ordinal.
Result<FieldModel> read_field(const Index& index, capnp::schema::Node::Reader owner,
                              uint32_t position);

}  // namespace shoal::schema::compiler
