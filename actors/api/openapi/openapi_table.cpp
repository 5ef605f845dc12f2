// The messages of the package openapi.v3.

#include "actors/api/openapi/message_table.hpp"

namespace shoal::api {
namespace openapi_v3 {

using enum FieldForm;

extern const Message schema_message;

const MessageField external_docs_fields[] = {{"description", 1, text}, {"url", 2, text}};
const Message external_docs{external_docs_fields, 3};

// A schema is in field 1 and a reference in field 2 of the message SchemaOrReference.
const MessageField schema_fields[] = {
    {"nullable", 1, boolean},
    {"externalDocs", 6, message, &external_docs},
    {"example", 7, any},
    {"title", 9, text},
    {"multipleOf", 10, number},
    {"maximum", 11, number},
    {"exclusiveMaximum", 12, boolean},
    {"minimum", 13, number},
    {"exclusiveMinimum", 14, boolean},
    {"maxLength", 15, integer},
    {"minLength", 16, integer},
    {"pattern", 17, text},
    {"maxItems", 18, integer},
    {"minItems", 19, integer},
    {"uniqueItems", 20, boolean},
    {"maxProperties", 21, integer},
    {"minProperties", 22, integer},
    {.key = "required", .number = 23, .form = list, .element = text},
    {.key = "enum", .number = 24, .form = list, .element = any},
    {"type", 25, text},
    {"allOf", 26, list, &schema_message, 1, 2, 1, message},
    {"oneOf", 27, list, &schema_message, 1, 2, 1, message},
    {"anyOf", 28, list, &schema_message, 1, 2, 1, message},
    {"not", 29, message, &schema_message},
    {"items", 30, additional, &schema_message, 1, 2},
    {"properties", 31, map, &schema_message, 1, 2},
    {"additionalProperties", 32, additional, &schema_message, 1, 2},
    {"default", 33, default_value},
    {"description", 34, text},
    {"format", 35, text},
};
const Message schema_message{schema_fields, 36};

const MessageField media_type_fields[] = {{"schema", 1, message, &schema_message, 1, 2}};
const Message media_type_message{media_type_fields, 5};

const MessageField parameter_fields[] = {{"name", 1, text},
                                         {"in", 2, text},
                                         {"description", 3, text},
                                         {"required", 4, boolean},
                                         {"schema", 10, message, &schema_message, 1, 2}};
const Message parameter_message{parameter_fields, 14};

const MessageField request_body_fields[] = {
    {"description", 1, text}, {"content", 2, map, &media_type_message}, {"required", 3, boolean}};
const Message request_body_message{request_body_fields, 4};

const MessageField response_fields[] = {{"description", 1, text},
                                        {"content", 3, map, &media_type_message}};
const Message response_message{response_fields, 5};

const MessageField operation_fields[] = {
    {.key = "tags", .number = 1, .form = list, .element = text},
    {"description", 3, text},
    {"operationId", 5, text},
    {"parameters", 6, list, &parameter_message, 1, 2, 1, message},
    {"requestBody", 7, message, &request_body_message, 1, 2},
    {"responses", 8, map, &response_message, 1, 2, 2},
};
const Message operation_message{operation_fields, 13};

const MessageField path_fields[] = {
    {"get", 4, message, &operation_message},
    {"put", 5, message, &operation_message},
    {"post", 6, message, &operation_message},
    {"delete", 7, message, &operation_message},
    {"patch", 10, message, &operation_message},
    {"parameters", 13, list, &parameter_message, 1, 2, 1, message},
};
const Message path_message{path_fields, 14};

const MessageField info_fields[] = {{"title", 1, text}, {"version", 6, text}};
const Message info_message{info_fields, 7};

const MessageField components_fields[] = {{"schemas", 1, map, &schema_message, 1, 2}};
const Message components_message{components_fields, 10};

const MessageField document_fields[] = {{"openapi", 1, text},
                                        {"info", 2, message, &info_message},
                                        {"paths", 4, map, &path_message},
                                        {"components", 5, message, &components_message}};

const MessageField reference_fields[] = {{"$ref", 1, text}, {"description", 3, text}};

}  // namespace openapi_v3

const Message reference_message{openapi_v3::reference_fields};
const Message openapi_document{openapi_v3::document_fields, 9};

}  // namespace shoal::api
