// The messages of the package openapi.v2.

#include "actors/api/openapi/message_table.hpp"

namespace shoal::api {
namespace openapi_v2 {

using enum FieldForm;

extern const Message schema_message;

const MessageField external_docs_fields[] = {{"description", 1, text}, {"url", 2, text}};
const Message external_docs{external_docs_fields, 3};

const MessageField schema_fields[] = {
    {"$ref", 1, text},
    {"format", 2, text},
    {"title", 3, text},
    {"description", 4, text},
    {"default", 5, any},
    {"multipleOf", 6, number},
    {"maximum", 7, number},
    {"exclusiveMaximum", 8, boolean},
    {"minimum", 9, number},
    {"exclusiveMinimum", 10, boolean},
    {"maxLength", 11, integer},
    {"minLength", 12, integer},
    {"pattern", 13, text},
    {"maxItems", 14, integer},
    {"minItems", 15, integer},
    {"uniqueItems", 16, boolean},
    {"maxProperties", 17, integer},
    {"minProperties", 18, integer},
    {.key = "required", .number = 19, .form = list, .element = text},
    {.key = "enum", .number = 20, .form = list, .element = any},
    {"additionalProperties", 21, additional, &schema_message},
    {"type", 22, type},
    {"items", 23, message, &schema_message, 1},
    {"properties", 25, map, &schema_message},
    {"externalDocs", 29, message, &external_docs},
    {"example", 30, any},
};
const Message schema_message{schema_fields, 31};

const MessageField body_parameter_fields[] = {{"description", 1, text},
                                              {"name", 2, text},
                                              {"in", 3, text},
                                              {"required", 4, boolean},
                                              {"schema", 5, message, &schema_message}};

const MessageField query_parameter_fields[] = {
    {"required", 1, boolean}, {"in", 2, text},     {"description", 3, text},    {"name", 4, text},
    {"type", 6, text},        {"format", 7, text}, {"uniqueItems", 20, boolean}};

const MessageField path_parameter_fields[] = {
    {"required", 1, boolean}, {"in", 2, text},     {"description", 3, text},    {"name", 4, text},
    {"type", 5, text},        {"format", 6, text}, {"uniqueItems", 19, boolean}};

const MessageField response_fields[] = {{"description", 1, text},
                                        {"schema", 2, message, &schema_message, 1}};
const Message response_message{response_fields, 5};

const MessageField operation_fields[] = {
    {.key = "tags", .number = 1, .form = list, .element = text},
    {"description", 3, text},
    {"operationId", 5, text},
    {.key = "produces", .number = 6, .form = list, .element = text},
    {.key = "consumes", .number = 7, .form = list, .element = text},
    {.key = "parameters", .number = 8, .form = list, .element = parameter},
    {"responses", 9, map, &response_message, 1},
    {.key = "schemes", .number = 10, .form = list, .element = text},
};
const Message operation_message{operation_fields, 13};

const MessageField path_fields[] = {
    {"get", 2, message, &operation_message},
    {"put", 3, message, &operation_message},
    {"post", 4, message, &operation_message},
    {"delete", 5, message, &operation_message},
    {"patch", 8, message, &operation_message},
    {.key = "parameters", .number = 9, .form = list, .element = parameter},
};
const Message path_message{path_fields, 10};

const MessageField info_fields[] = {{"title", 1, text}, {"version", 2, text}};
const Message info_message{info_fields, 7};

const MessageField api_key_fields[] = {
    {"type", 1, text}, {"name", 2, text}, {"in", 3, text}, {"description", 4, text}};
const Message api_key_message{api_key_fields, 5};

const MessageField document_fields[] = {
    {"swagger", 1, text},
    {"info", 2, message, &info_message},
    {.key = "paths", .number = 8, .form = map, .type = &path_message, .entry = 2},
    {"definitions", 9, map, &schema_message},
    {.key = "security", .number = 12, .form = list, .type = &api_key_message, .element = map},
    {"securityDefinitions", 13, map, &api_key_message, 2},
};

}  // namespace openapi_v2

const Message body_parameter_message{openapi_v2::body_parameter_fields, 6};
const Message query_parameter_message{openapi_v2::query_parameter_fields, 23};
const Message path_parameter_message{openapi_v2::path_parameter_fields, 22};
const Message swagger_document{openapi_v2::document_fields, 16};

}  // namespace shoal::api
