#pragma once
// Derives documents of OpenAPI 2 (Swagger) from those of OpenAPI 3. Older clients read them. Pure.

#include "schema/base/json/value.hpp"

namespace shoal::api {

// The paths and the type definitions of a document.
struct SwaggerPart {
  json::Value paths = json::Value::object();
  json::Value definitions = json::Value::object();
};

// Converts an OpenAPI 3 document. Constraints that version 2 cannot express are left out, so its
// types accept more values. As in Kubernetes, an object that preserves unknown fields has no
// properties: older versions of kubectl would refuse the fields that are not listed.
SwaggerPart swagger_part(json::Value document);

}  // namespace shoal::api
