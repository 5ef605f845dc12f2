#include "schema/base/json/lookup.hpp"

namespace shoal::json {

const Value& at(const Value& root, Keys keys) {
  const Value* value = &root;
  for (const std::string_view key : keys) value = &at(*value, key);
  return *value;
}

std::string text_at(const Value& root, Keys keys) {
  return std::string(at(root, keys).text_or_empty());
}

int64_t integer_at(const Value& root, Keys keys) {
  const Value& value = at(root, keys);
  return value.is_integer() ? value.integer() : 0;
}

double number_at(const Value& root, Keys keys) {
  const Value& value = at(root, keys);
  if (value.is_integer()) return static_cast<double>(value.integer());
  return value.kind() == Kind::number ? value.number() : 0;
}

bool is_true_at(const Value& root, Keys keys) {
  return at(root, keys) == Value(true);
}

const Array& list_at(const Value& root, Keys keys) {
  static const Array empty;
  const Value& value = at(root, keys);
  return value.is_array() ? value.elements() : empty;
}

std::vector<std::string> texts_at(const Value& root, Keys keys) {
  std::vector<std::string> texts;
  for (const Value& element : list_at(root, keys))
    if (element.is_text()) texts.push_back(element.text());
  return texts;
}

}  // namespace shoal::json
