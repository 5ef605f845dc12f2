#pragma once
// Generates the two C++ files of a file of schema/messages. Pure.

#include <string>

#include "schema/compiler/message_model.hpp"

namespace shoal::schema::compiler {

// Plain structs and variants. They have no code, so the header is cheap to include.
std::string emit_message_header(const MessageFile& file);
// The constant tables of schema/codec/mail, and checks that bound types match their schema.
std::string emit_message_tables(const MessageFile& file);

}  // namespace shoal::schema::compiler
