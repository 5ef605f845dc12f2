#pragma once
// Reads the members of a JSON schema. A member of the wrong type counts as missing. Internal to
// this module.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/json/value.hpp"

namespace shoal::custom {

inline bool is_true(const json::Value& schema, std::string_view key) {
  const json::Value* value = schema.find(key);
  return value && value->kind() == json::Kind::boolean && value->boolean();
}

inline std::string_view text_of(const json::Value& schema, std::string_view key) {
  const json::Value* value = schema.find(key);
  return value ? value->text_or_empty() : std::string_view();
}

inline std::optional<double> number_of(const json::Value& schema, std::string_view key) {
  const json::Value* value = schema.find(key);
  if (value && value->is_integer()) return static_cast<double>(value->integer());
  if (value && value->kind() == json::Kind::number) return value->number();
  return {};
}

inline std::optional<int64_t> integer_of(const json::Value& schema, std::string_view key) {
  const json::Value* value = schema.find(key);
  return value && value->is_integer() ? std::optional(value->integer()) : std::nullopt;
}

// Returns the elements of a list, or none.
inline const json::Array& list_of(const json::Value& schema, std::string_view key) {
  static const json::Array none;
  const json::Value* value = schema.find(key);
  return value && value->is_array() ? value->elements() : none;
}

inline std::vector<std::string> texts_of(const json::Value& schema, std::string_view key) {
  std::vector<std::string> texts;
  for (const json::Value& element : list_of(schema, key))
    texts.emplace_back(element.text_or_empty());
  return texts;
}

// Returns the members of an object, or none.
inline const json::Members& members_of(const json::Value& schema, std::string_view key) {
  static const json::Members none;
  const json::Value* value = schema.find(key);
  return value && value->is_object() ? value->members() : none;
}

// Returns a nested schema, or nullptr.
inline const json::Value* schema_of(const json::Value& schema, std::string_view key) {
  const json::Value* value = schema.find(key);
  return value && value->is_object() ? value : nullptr;
}

}  // namespace shoal::custom
