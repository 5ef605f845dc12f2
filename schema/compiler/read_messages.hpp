#pragma once
// Converts the requested files of schema/messages to their model. If a file contains something that
// messages do not support, the error names the place and says what to do. Pure.

#include <capnp/schema.capnp.h>

#include "schema/base/result.hpp"
#include "schema/compiler/message_model.hpp"

namespace shoal::schema::compiler {

Result<std::vector<MessageFile>> read_messages(capnp::schema::CodeGeneratorRequest::Reader request);

}  // namespace shoal::schema::compiler
