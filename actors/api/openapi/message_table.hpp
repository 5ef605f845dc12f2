#pragma once
// The messages of OpenAPI documents in protobuf, as tables: which member of the JSON form has which
// field number. Only members that Kubernetes' documents have are listed. Private to this module.

#include <cstdint>
#include <span>
#include <string_view>

namespace shoal::api {

enum class FieldForm : uint8_t {
  text,
  boolean,
  integer,
  number,
  any,      // any value, as YAML
  message,  // of the field's type
  map,      // from names to messages of the field's type
  list,     // each element has the form `element`
  // Special cases:
  parameter,      // the message depends on the member `in`
  default_value,  // a scalar
  additional,     // a schema or a boolean
  type,           // a list with one text
};

struct Message;

struct MessageField {
  std::string_view key;
  uint32_t number;
  FieldForm form;
  const Message* type = nullptr;
  uint32_t inner = 0;      // if not 0: the value is wrapped in this field of another message
  uint32_t reference = 0;  // like `inner`, for a value that is a reference
  uint32_t entry = 1;      // the field number of a map's entries
  FieldForm element = FieldForm::text;
};

struct Message {
  std::span<const MessageField> fields;
  uint32_t extensions = 0;  // the field of members whose names begin with x-
};

extern const Message swagger_document, openapi_document;
extern const Message reference_message, body_parameter_message, query_parameter_message,
    path_parameter_message;

}  // namespace shoal::api
