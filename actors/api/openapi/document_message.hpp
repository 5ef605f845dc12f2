#pragma once
// Encodes OpenAPI documents in protobuf, in the messages of the package openapi.v2 and openapi.v3
// (gnostic), which kubectl and client-go read. Pure.

#include <string>

#include "schema/base/json/value.hpp"

namespace shoal::api {

// `document` may be a part of a document. Concatenated parts form one message.
std::string swagger_message(const json::Value& document);  // OpenAPI 2
std::string openapi_message(const json::Value& document);  // OpenAPI 3

}  // namespace shoal::api
