#include "schema/custom/rule_costs.hpp"

#include <algorithm>

#include "schema/custom/limits.hpp"

namespace shoal::custom {
namespace {

constexpr uint64_t text_max = cel::request_max_bytes - 2;  // without its quotes
constexpr uint64_t bytes_per_character = 4;                // at most

uint64_t limit_or(const std::optional<int64_t>& limit, uint64_t otherwise) {
  return limit ? static_cast<uint64_t>(std::max<int64_t>(*limit, 0)) : otherwise;
}

struct TextSize {
  std::string_view format;
  uint64_t max, min;  // bytes in JSON
};
constexpr TextSize text_sizes[] = {{"duration", 32, 3}, {"date", 12, 12}, {"date-time", 32, 21}};

void size_text(const Limits& limits, Node& node) {
  node.min_bytes = 2;
  const auto known = std::ranges::find(text_sizes, limits.format, &TextSize::format);
  if (known != std::end(text_sizes)) {
    node.min_bytes = known->min;
    node.max_elements = known->max;
  } else if (limits.length_max) {
    node.max_elements =
        limit_or(limits.length_max, 0) * (limits.format == "byte" ? 1 : bytes_per_character);
  } else if (!limits.allowed.empty() && limits.format != "byte") {
    for (const json::Value& value : limits.allowed)
      node.max_elements = std::max<uint64_t>(node.max_elements, value.text_or_empty().size());
  } else {
    node.max_elements = text_max;
  }
}

// The smallest object has all required fields that have no default.
uint64_t min_object(const Limits& limits, const Node& node) {
  constexpr uint64_t punctuation = 4;  // quotes, colon and comma
  uint64_t size = 2;
  for (const std::string& name : limits.required) {
    const Node* field = node.field(name);
    if (field && !field->default_value) size += name.size() + field->min_bytes + punctuation;
  }
  return size;
}

}  // namespace

void estimate_sizes(Node& node) {
  static const Limits none;
  const Limits& limits = node.limits ? *node.limits : none;
  switch (node.type) {
    case Node::Type::array:
      node.min_bytes = 2;
      node.max_elements =
          limit_or(limits.items_max, text_max / ((node.items ? node.items->min_bytes : 0) + 1));
      return;
    case Node::Type::object:
      node.min_bytes = node.additional ? 2 : min_object(limits, node);
      if (node.additional)
        node.max_elements =
            limit_or(limits.fields_max, text_max / (node.additional->min_bytes + 6));
      return;
    case Node::Type::string:
      return size_text(limits, node);
    case Node::Type::int_or_string:
      node.min_bytes = 1;
      node.max_elements =
          limits.length_max ? limit_or(limits.length_max, 0) * bytes_per_character : text_max;
      return;
    case Node::Type::boolean:
      node.min_bytes = 4;
      return;
    default:
      node.min_bytes = 1;
  }
}

}  // namespace shoal::custom
