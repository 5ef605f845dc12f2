#include "schema/base/json/extent.hpp"

#include <algorithm>

namespace shoal::json {

Extent extent_of(std::string_view text) {
  Extent extent;
  size_t depth = 0;
  bool first = true;  // the next token begins the document, or the content of a list or object
  for (size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == ' ' || c == '\n' || c == '\t' || c == '\r') continue;
    const bool closes = c == ']' || c == '}';
    extent.values += c == ',' || (first && !closes);
    first = c == '[' || c == '{';
    if (first) extent.depth = std::max(extent.depth, ++depth);
    if (closes && depth > 0) --depth;
    if (c != '"') continue;
    for (++i; i < text.size() && text[i] != '"'; ++i) i += text[i] == '\\';
  }
  return extent;
}

Status check_values(std::string_view text) {
  if (text.size() <= values_max || extent_of(text).values <= values_max) return {};
  return {Code::too_large, "Request entity too large: the body has more than " +
                               std::to_string(values_max) + " values"};
}

size_t weight_of(const Value& value) {
  size_t weight = 16 + value.text_or_empty().size();
  if (value.is_array())
    for (const Value& element : value.elements()) weight += weight_of(element);
  if (value.is_object())
    for (const Member& member : value.members())
      weight += member.key.size() + weight_of(member.value);
  return weight;
}

}  // namespace shoal::json
