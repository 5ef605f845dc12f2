#pragma once
// The document /openapi/v2: a fixed part for the built-in kinds, and one for each version of a
// custom group. Immutable and thread safe. Pure.

#include <set>
#include <string>
#include <vector>

#include "schema/base/json/value.hpp"

namespace shoal::api {

// Derives documents of OpenAPI 2 (Swagger) from those of OpenAPI 3. Older clients read them.

// The paths and the type definitions of a document.
struct SwaggerPart {
  json::Value paths = json::Value::object();
  json::Value definitions = json::Value::object();
};

// Converts an OpenAPI 3 document. Constraints that version 2 cannot express are left out, so its
// types accept more values. As in Kubernetes, an object that preserves unknown fields has no
// properties: older versions of kubectl would refuse the fields that are not listed.
SwaggerPart swagger_part(json::Value document);

class SwaggerDocument {
 public:
  // `document` describes the built-in kinds in OpenAPI 3.
  SwaggerDocument(json::Value document, std::string_view version);

  // Both functions add the parts of custom kinds.
  std::string text(const std::vector<SwaggerPart>& custom) const;
  std::string message(const std::vector<SwaggerPart>& custom) const;  // in protobuf

  // Removes the types that the fixed part contains.
  void drop_known(SwaggerPart& part) const;

 private:
  std::string head_;                 // the members before "paths"
  std::string paths_, definitions_;  // the members of these objects
  std::string message_;
  std::set<std::string, std::less<>> names_;  // of the types
};

}  // namespace shoal::api
