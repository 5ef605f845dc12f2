#include <algorithm>

#include "schema/custom/definition.hpp"
#include "schema/custom/json_schema.hpp"
#include "schema/custom/limits.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::custom {
namespace {

constexpr size_t warnings_max = 100;

void warn_once(std::string warning, std::vector<std::string>& warnings) {
  if (warnings.size() < warnings_max && std::ranges::find(warnings, warning) == warnings.end())
    warnings.push_back(std::move(warning));
}

bool is_checked(std::string_view format, std::string_view type) {
  if (type.empty() || type == "string") return text_format(format) != nullptr;
  if (type == "integer") return format == "int32" || format == "int64";
  return type == "number" && (format == "float" || format == "double");
}

void warn_of_keywords(const json::Value& schema, std::vector<std::string>& warnings) {
  const std::string_view format = text_of(schema, "format");
  if (!format.empty() && !is_checked(format, text_of(schema, "type")))
    warn_once("unrecognized format " + schema::quoted(format), warnings);
  const json::Value* items = schema_of(schema, "items");
  if (text_of(schema, "x-kubernetes-list-type") == "set" && items) {
    const std::string_view type = text_of(*items, "type");
    if (type == "object" || type == "array")
      warn_once("x-kubernetes-list-type: set for items of type " + schema::quoted(type) +
                    " is not supported by server-side apply or CEL validation rules",
                warnings);
  }
}

}  // namespace

void warn(const json::Value& schema, std::vector<std::string>& warnings) {
  warn_of_keywords(schema, warnings);
  for (const char* key : {"items", "additionalProperties", "not"})
    if (const json::Value* nested = schema_of(schema, key)) warn(*nested, warnings);
  for (const char* key : {"allOf", "anyOf", "oneOf"})
    for (const json::Value& nested : list_of(schema, key)) warn(nested, warnings);
  for (const json::Member& property : members_of(schema, "properties"))
    warn(property.value, warnings);
}

}  // namespace shoal::custom
