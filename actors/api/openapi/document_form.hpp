#pragma once
// Chooses the form in which a client gets an OpenAPI document. Pure.

#include <cstdint>
#include <string_view>

namespace shoal::api {

enum class DocumentForm : uint8_t { json, protobuf, none };

// `accept` is the Accept header, and `version` is the OpenAPI version: v2 or v3. Returns `none` if
// the client accepts neither form.
DocumentForm document_form(std::string_view accept, std::string_view version);

// Returns the content type of a document in this form.
std::string_view document_type(DocumentForm form, std::string_view version);

}  // namespace shoal::api
