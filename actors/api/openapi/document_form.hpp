#pragma once
// The forms of an OpenAPI document, JSON and protobuf, and the choice between them. Pure.

#include <cstdint>
#include <string>
#include <string_view>

#include "schema/base/json/value.hpp"

namespace shoal::api {

enum class DocumentForm : uint8_t { json, protobuf, none };

// `accept` is the Accept header, and `version` is the OpenAPI version: v2 or v3. Returns `none` if
// the client accepts neither form.
DocumentForm document_form(std::string_view accept, std::string_view version);

// Returns the content type of a document in this form.
std::string_view document_type(DocumentForm form, std::string_view version);

// These encode an OpenAPI document in protobuf, in the messages of the package openapi.v2 and
// openapi.v3 (gnostic), which kubectl and client-go read. `document` may be a part of a document.
// Concatenated parts form one message.
std::string swagger_message(const json::Value& document);  // OpenAPI 2
std::string openapi_message(const json::Value& document);  // OpenAPI 3

}  // namespace shoal::api
