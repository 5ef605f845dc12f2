#pragma once
// Generates the two C++ files of a schema file. Pure.

#include <string>

#include "schema/compiler/message_model.hpp"
#include "schema/compiler/model.hpp"

namespace shoal::schema::compiler {

std::string emit_header(const FileModel& file);
// Generates only constant tables. Code for each type comes from templates.
std::string emit_tables(const FileModel& file);

// The next two functions generate the C++ files for a file of schema/messages.

// Plain structs and variants. They have no code, so the header is cheap to include.
std::string emit_message_header(const MessageFile& file);
// The constant tables of schema/codec/mail, and checks that bound types match their schema.
std::string emit_message_tables(const MessageFile& file);

}  // namespace shoal::schema::compiler
