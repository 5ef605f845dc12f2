#pragma once
// Reads JSON whose shape is not guaranteed. A missing member, or one of another type, counts as
// empty. References point into the argument. Pure.

#include <initializer_list>

#include "schema/base/json/parse.hpp"

namespace shoal::json {

inline const Value& at(const Value& object, std::string_view key) {
  static const Value null;
  const auto* found = object.find(key);
  return found ? *found : null;
}

inline std::string text_at(const Value& object, std::string_view key,
                           std::string_view otherwise = "") {
  const auto& value = at(object, key);
  return value.is_text() ? value.text() : std::string(otherwise);
}

inline int64_t integer_at(const Value& object, std::string_view key, int64_t otherwise = 0) {
  const auto& value = at(object, key);
  return value.is_integer() ? value.integer() : otherwise;
}

inline const Array& list_at(const Value& object, std::string_view key) {
  static const Array empty;
  const auto& value = at(object, key);
  return value.is_array() ? value.elements() : empty;
}

// The names of nested members, such as {"status", "phase"}.
using Keys = std::initializer_list<std::string_view>;

const Value& at(const Value& root, Keys keys);
std::string text_at(const Value& root, Keys keys);
int64_t integer_at(const Value& root, Keys keys);
double number_at(const Value& root, Keys keys);  // also accepts an integer
bool is_true_at(const Value& root, Keys keys);
const Array& list_at(const Value& root, Keys keys);
std::vector<std::string> texts_at(const Value& root, Keys keys);  // the texts of a list

inline Value parse_or_null(std::string_view text) {
  auto parsed = parse(text);
  return parsed.ok() ? std::move(*parsed) : Value();
}

}  // namespace shoal::json
